import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { SeededRandom } from '@seatlog/runtime/testing';
import { clientPort } from '../../testing/memory-cluster.ts';
import { BROKERS, type TransactionCluster } from './transaction-cluster.ts';

export const REQUEST_TIMEOUT_MS = 600;

export interface ClientProcess {
  readonly name: string;
  readonly client: KafkaClient;
  sleep(milliseconds: number): Promise<void>;
  /** Nothing of the client runs afterwards, and it sends nothing. */
  kill(): void;
  /** Closes the connections, as the kernel does for a process that has ended. */
  disconnect(): void;
}

/** Starts a real client with the virtual time and the network of the cluster. */
export function spawnClient(
  cluster: TransactionCluster,
  random: SeededRandom,
  clientId: string,
  name = clientId,
): ClientProcess {
  const { clock, turns, network } = cluster;
  let isAlive = true;
  const links: { destroy(): void }[] = [];
  const whileAlive =
    <Arguments extends unknown[]>(action: (...values: Arguments) => void) =>
    (...values: Arguments) => {
      if (isAlive) action(...values);
    };
  const client = createClient({
    brokers: BROKERS.map((id) => `127.0.0.1:${clientPort(id)}`),
    clientId,
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    connectTimeoutMs: REQUEST_TIMEOUT_MS,
    retryBackoffMaxMs: 300,
    // Brokers are unreachable on purpose.
    onWarning: () => {},
    ports: {
      clock,
      random: new SeededRandom(random.uint32()),
      timers: { schedule: (delayMs, action) => clock.schedule(delayMs, whileAlive(action)) },
      turns: { defer: (action) => turns.defer(whileAlive(action)) },
      connector: {
        open: (host, port, events) => {
          const link = network.open(host, port, events);
          links.push(link);
          return { pendingBytes: 0, write: whileAlive((parts) => link.write(parts)), destroy: () => link.destroy() };
        },
      },
    },
  });
  return {
    name,
    client,
    sleep: (milliseconds) =>
      new Promise(
        (resolve) =>
          void clock.schedule(
            milliseconds,
            whileAlive(() => resolve()),
          ),
      ),
    kill: () => {
      isAlive = false;
    },
    disconnect: () => {
      for (const link of links) link.destroy();
    },
  };
}
