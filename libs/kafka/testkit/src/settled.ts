import type { RunningBroker } from '@seatlog/broker-server/embedded';

/**
 * Returns whether a change of the cluster is complete: each running broker knows the same topics, and that exactly these
 * brokers are active. In every partition, those that have a replica are in the ISR, and its leader leads.
 */
export function isSettled(brokers: readonly RunningBroker[]): boolean {
  const running = new Set(brokers.map(({ services }) => services.metadata.nodeId));
  const topicCounts = new Set(brokers.map(({ services }) => services.metadata.image.topics.size));
  return topicCounts.size === 1 && brokers.every((broker) => hasCaughtUp(broker, running));
}

function hasCaughtUp({ services }: RunningBroker, running: ReadonlySet<number>): boolean {
  const { image, nodeId } = services.metadata;
  const active = [...image.brokers].filter(([, { fenced }]) => !fenced);
  if (active.length !== running.size || !active.every(([id]) => running.has(id))) return false;
  return [...image.topics.values()].every(({ name, partitions }) =>
    partitions.every(({ index, leader, isr, replicas }) => {
      const isInSync = replicas.every((id) => !running.has(id) || isr.includes(id));
      return isInSync && (leader !== nodeId || services.replicas.partition(name, index)?.isLeader === true);
    }),
  );
}
