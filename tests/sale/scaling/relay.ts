import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';

export interface Relay extends Disposable {
  /** `host:port` */
  readonly address: string;
}

/** Forwards TCP connections to the targets in turn. `onData` sees what the clients send. */
export async function startRelay(
  host: string,
  targetUrls: readonly string[],
  onData: (data: Buffer) => void = () => {},
): Promise<Relay> {
  const clients = new Set<Socket>();
  let turn = 0;
  const server = createServer({ noDelay: true }, (client) => {
    turn += 1;
    const { hostname, port } = new URL(targetUrls[turn % targetUrls.length] ?? '');
    clients.add(client.on('data', onData));
    pipeline(client, connect({ host: hostname, port: Number(port), noDelay: true }), client, () =>
      clients.delete(client),
    );
  });
  await once(server.listen(0, host), 'listening');
  return {
    address: `${host}:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]() {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}
