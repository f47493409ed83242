import { once } from 'node:events';
import { type AddressInfo, createServer, type OnReadOpts, Socket, type SocketConstructorOpts } from 'node:net';

/**
 * Accepts connections that read into memory of their own choice, as those of the broker do. Prints the port for
 * `startChild`, and returns it. `readerOf` gets a function that returns the socket, because that is created later.
 */
export async function listen(readerOf: (socket: () => Socket) => OnReadOpts): Promise<number> {
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (accepted) => {
    const { _handle: handle } = accepted as unknown as { readonly _handle: unknown };
    const socket: Socket = new Socket({ handle, onread: readerOf(() => socket) } as SocketConstructorOpts);
    socket
      .setNoDelay(true)
      .on('error', () => socket.destroy())
      .resume();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  console.log(JSON.stringify({ port }));
  return port;
}
