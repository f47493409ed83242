/** The processes of one service. Behind a shared address, a request reaches only one of them, which then asks the others. */
import { lookup } from 'node:dns/promises';
import { formatAddress } from '@seatlog/runtime';

export interface PeerResponse {
  /** `host:port` */
  readonly address: string;
  /** A process that is `down` does not listen. One that has `failed` may still run, for example after a pause. */
  readonly outcome: 'ok' | 'down' | 'failed';
  /** Empty unless the outcome is `ok`. */
  readonly body: string;
}

/** Returns one URL for each address of the hosts. A name without an address has no running process. */
export async function findPeers(urls: readonly string[] = []): Promise<URL[]> {
  const found = urls.map(async (url) => {
    const { hostname, port } = new URL(url);
    const addresses = await lookup(hostname.replace(/^\[(.*)\]$/, '$1'), { all: true }).catch(() => []);
    // A process with IPv4 and IPv6 must count once.
    const family = Math.min(...addresses.map((one) => one.family));
    return addresses
      .filter((one) => one.family === family)
      .map(({ address }) => new URL(`http://${formatAddress({ host: address, port: Number(port || 80) })}`));
  });
  return (await Promise.all(found)).flat();
}

/** Sends the request to all peers at once. Never rejects. */
export function askPeers(
  peers: readonly URL[],
  path: string,
  request: RequestInit & { readonly signal: AbortSignal },
): Promise<PeerResponse[]> {
  const ask = async (peer: URL): Promise<PeerResponse> => {
    const address = peer.host;
    try {
      const response = await fetch(new URL(path, peer), request);
      const body = await response.text();
      return response.ok ? { address, outcome: 'ok', body } : { address, outcome: 'failed', body: '' };
    } catch (error) {
      const isRefused = (error as { cause?: NodeJS.ErrnoException }).cause?.code === 'ECONNREFUSED';
      return { address, outcome: isRefused ? 'down' : 'failed', body: '' };
    }
  };
  return Promise.all(peers.map(ask));
}
