import type { Admin } from '@seatlog/kafka-client';
import { expect, it } from 'vitest';
import { obstacleToCommits } from './missing-records.ts';

/** Broker 1 leads. A broker without a size does not respond. */
function adminOf(isr: number[], sizes: Record<number, number>): Admin {
  const partitions = [{ partition: 0, leader: 1, isr, replicas: [1, 2, 3] }];
  return {
    describeTopics: async () => [{ name: 'seats', partitions }],
    describeConfigs: async () => [{ entries: [{ name: 'min.insync.replicas', value: '2' }] }],
    async describeLogDirs([brokerId = 0]: number[]) {
      if (sizes[brokerId] === undefined) throw new Error('no response');
      return [{ brokerId, replicas: [{ topic: 'seats', partition: 0, sizeBytes: sizes[brokerId] }] }];
    },
  } as unknown as Admin;
}

it.each<[number[], Record<number, number>, RegExp | null]>([
  [[1], { 1: 90 }, /min.insync.replicas is 2/],
  [[1, 2, 3], { 1: 90, 2: 90, 3: 40 }, /^broker 3/],
  [[1, 2, 3], { 1: 90, 3: 90 }, /^broker 2/],
  [[1, 2], { 1: 90, 2: 90, 3: 40 }, null],
  [[1, 2, 3], {}, null],
])('with the ISR %j and the sizes %j, records wait because of %s', async (isr, sizes, text) => {
  expect(await obstacleToCommits(adminOf(isr, sizes), 'seats')).toEqual(text && expect.stringMatching(text));
});
