import type { ListenEvents, StreamListener } from '@seatlog/runtime';

/** The errors of a machine without IPv6. */
const NO_IPV6 = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EPROTONOSUPPORT']);

/**
 * Listens on both addresses of `localhost`. A client may choose either, and some, such as kcat, give up if their choice
 * is refused. Only the IPv4 address is required.
 */
export async function listenOnLocalhost(
  port: number,
  events: Pick<ListenEvents, 'failed'>,
  listen: (host: string, port: number) => Promise<StreamListener>,
): Promise<StreamListener> {
  const ipv4 = await listen('127.0.0.1', port);
  const ipv6 = await listen('::1', ipv4.port).catch((error: NodeJS.ErrnoException) => {
    if (!NO_IPV6.has(error.code ?? '')) events.failed(error);
    return null;
  });
  const close = (): void => {
    ipv4.close();
    ipv6?.close();
  };
  return { host: ipv4.host, port: ipv4.port, close };
}
