import type { BrokerStatus, PartitionSummary } from '@seatlog/view-contracts';
import { expect, it } from 'vitest';
import { findingOf } from './cluster-texts.ts';

it.each<[BrokerStatus[], string]>([
  [['serving', 'serving', 'serving'], '3 brokers are running, and every replica is in sync'],
  [['silent', 'silent', 'serving'], 'Brokers 1 and 2 are not responding'],
  [['serving', 'fenced', 'fenced'], 'Brokers 2 and 3 are fenced, but every partition has a leader'],
  [['down', 'silent', 'serving'], 'Broker 1 is down, broker 2 is not responding, and 1 partition needs a new leader'],
])('says only what is known of the brokers %j', (states, finding) => {
  const brokers = states.map((status, index) => ({ brokerId: index + 1, status, lastSeenAt: null, address: '' }));
  const partitions = [{ leader: 1, isr: [1, 2, 3], replicas: [1, 2, 3] } as unknown as PartitionSummary];
  expect(findingOf({ brokers, partitions })).toBe(finding);
});
