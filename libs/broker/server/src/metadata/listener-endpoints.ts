import { type MetadataImage, unfencedBrokers } from '@seatlog/metadata-quorum';

export interface ReachableBroker {
  readonly id: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

/** Returns the live brokers, by id. Like Kafka, omits brokers without this listener. */
export function reachableBrokers(image: MetadataImage, listenerName: string): readonly ReachableBroker[] {
  return unfencedBrokers(image).flatMap(({ id, rack, endpoints }) =>
    endpoints.filter(({ name }) => name === listenerName).map(({ host, port }) => ({ id, host, port, rack })),
  );
}

/**
 * Returns the broker that clients treat as the controller: this one if they can reach it, because each broker forwards
 * admin requests to the active controller; -1 if they can reach none.
 */
export function controllerFor(nodeId: number, brokers: readonly ReachableBroker[]): number {
  return brokers.some(({ id }) => id === nodeId) ? nodeId : (brokers[0]?.id ?? -1);
}
