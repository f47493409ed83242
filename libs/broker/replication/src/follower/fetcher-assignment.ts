import { javaStringHash } from '@seatlog/kafka-protocol';

/** R1: returns the id of the fetcher that serves a partition, as Kafka does. */
export function fetcherIdOf(topic: string, partition: number, numReplicaFetchers: number): number {
  return abs((Math.imul(31, javaStringHash(topic)) + partition) | 0) % numReplicaFetchers;
}

export function fetcherName(fetcherId: number, leaderId: number): string {
  return `ReplicaFetcherThread-${fetcherId}-${leaderId}`;
}

/** Kafka's `Utils.abs`: returns 0 for the smallest 32-bit integer, which has no positive counterpart. */
function abs(value: number): number {
  return value === -(2 ** 31) ? 0 : Math.abs(value);
}
