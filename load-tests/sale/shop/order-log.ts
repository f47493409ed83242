/** Questions to the brokers about the topic of the orders and its workers, in the shop and in a user's own service. */
import { type KafkaClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { createQuietClient } from '../../faults/quiet-client.ts';

/** So that the test notices at once when a broker is back. */
const MAX_BACKOFF_MS = 100;

export function connectTo(brokers: string): KafkaClient {
  const options = { brokers, clientId: 'seatlog-lab', retryBackoffMaxMs: MAX_BACKOFF_MS };
  return createQuietClient({ ...options, ...securityFromEnvironment() });
}

/** Returns the ids of the groups in which this many workers have their partitions. */
export async function groupsOf(client: KafkaClient, workers: (members: number) => boolean): Promise<string[]> {
  const ids = (await client.admin().listGroups()).map(({ groupId }) => groupId);
  const groups = ids.length === 0 ? [] : await client.admin().describeGroups(ids);
  return groups.flatMap(({ groupId, state, members }) =>
    state === 'Stable' && workers(members.length) ? groupId : [],
  );
}
