/**
 * Keeps a stopping voter in the quorum while other brokers wait for their controlled shutdown. When the whole cluster
 * stops, each shutdown still needs a decision that a majority of voters commits. The wait is limited.
 */
import type { Timers } from '@seatlog/runtime';
import type { MetadataImage } from '@seatlog/metadata-quorum';
import { waitUntilVisible } from '../controller/metadata-visibility.ts';
import type { MetadataQuorum } from '../raft/metadata-quorum.ts';

/** Long enough for several heartbeats, which brokers in a controlled shutdown send more often. */
const MAX_WAIT_MS = 3000;

export function waitForControlledShutdowns(quorum: MetadataQuorum, timers: Timers): Promise<void> {
  const hasPendingShutdown = ({ brokers }: MetadataImage): boolean =>
    [...brokers.values()].some(
      ({ id, inControlledShutdown, fenced }) => id !== quorum.nodeId && inControlledShutdown && !fenced,
    );
  if (!quorum.voters.some(({ id }) => id === quorum.nodeId)) return Promise.resolve();
  return new Promise((resolve) =>
    waitUntilVisible(quorum, timers, (image) => !hasPendingShutdown(image), MAX_WAIT_MS, resolve),
  );
}
