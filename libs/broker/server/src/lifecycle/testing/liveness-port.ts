/** A port on which the process of a simulated member listens, so that its coordinator can watch it. */
import type { IncomingStream, Network } from '@seatlog/runtime';

/** Returns a function that closes the port and its connections, as the end of the process does. */
export function listenForWatches(network: Network, port: number): () => void {
  const streams: IncomingStream[] = [];
  const events = { accepted: (stream: IncomingStream): void => void streams.push(stream), failed: (): void => {} };
  const listening = network.listen({ host: '127.0.0.1', port, backlog: 1 }, events);
  return () =>
    void listening.then((listener) => {
      listener.close();
      for (const stream of streams) stream.destroy();
    });
}
