/**
 * The seat map has an address of its own, which a browser cannot reach if only the shop's port is forwarded to it. The
 * shop therefore serves the map too. The page keeps using whichever of the two addresses works.
 */
let mapUrl: string | null = null;
let prefersShop = false;

const isLoopback = (hostname: string): boolean => ['localhost', '127.0.0.1', '[::1]'].includes(hostname);

/** Names the address of the seat map. Only pages that the shop has served may call this. */
export function enableMapFallback(url: string): void {
  const { origin, hostname } = new URL(url);
  if (url === mapUrl || origin === location.origin) return;
  mapUrl = url;
  // On a page from another machine, loopback is the visitor's own, and a browser may ask for permission to contact it.
  prefersShop = isLoopback(hostname) && !isLoopback(location.hostname);
}

/** Like `fetch`, but a request for the seat map that gets no response is sent to the other address. */
export async function fetchWithFallback(url: string, init: RequestInit & { signal: AbortSignal }): Promise<Response> {
  if (mapUrl === null || !url.startsWith(`${mapUrl}/halls`)) return fetch(url, init);
  const path = url.slice(mapUrl.length);
  for (const isShop of [prefersShop, !prefersShop]) {
    const response = await fetch(isShop ? path : url, init).catch(() => null);
    // Without this header, the response is the shop's refusal to forward the request.
    if (response !== null && (!isShop || response.headers.has('x-seatlog-forwarded'))) return response;
    const isCancelled = (init.signal.reason as Error | undefined)?.name === 'AbortError';
    if (!isCancelled) prefersShop = !isShop;
    init.signal.throwIfAborted();
  }
  throw new Error('The seat map cannot be reached');
}
