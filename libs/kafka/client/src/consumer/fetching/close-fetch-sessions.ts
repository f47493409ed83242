import { apis, FINAL_FETCH_EPOCH, NO_FETCH_SESSION } from '@seatlog/kafka-protocol';
import type { Cluster } from '../../cluster/cluster.ts';
import type { FetchChannel } from './fetch-channel.ts';

/**
 * Ends the fetch sessions of a consumer at one broker, so that their slots in its cache are free for others (KIP-227). If
 * all channels have a fetch in flight, it opens a connection for `sparePurpose`, because a request would wait behind those.
 */
export async function closeFetchSessions(
  cluster: Cluster,
  broker: number,
  channels: readonly FetchChannel[],
  sparePurpose: string,
): Promise<void> {
  const sessionIds = channels.map(({ session }) => session.id).filter((id) => id !== NO_FETCH_SESSION);
  const connections = channels.flatMap(({ purpose }) => cluster.managedConnection(purpose, broker).connection ?? []);
  // A broker without a connection is probably down.
  if (sessionIds.length === 0 || connections.length === 0) return;
  const idle = connections.find(({ inFlightCount }) => inFlightCount === 0);
  const connection = idle ?? (await cluster.managedConnection(sparePurpose, broker).open());
  const request = { maxWaitMs: 0, minBytes: 0, sessionEpoch: FINAL_FETCH_EPOCH, topics: [] };
  await Promise.all(sessionIds.map((sessionId) => connection.request(apis.fetch, { ...request, sessionId })));
}
