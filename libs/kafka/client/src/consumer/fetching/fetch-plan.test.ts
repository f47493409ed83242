import { expect, it } from 'vitest';
import { MetadataCache } from '../../cluster/metadata-cache.ts';
import { planFetches } from './fetch-plan.ts';
import { PartitionReader } from './partition-reader.ts';

it('plans the next fetch for the end of the shortest backoff', () => {
  const readers = [300, 200, 400].map((nextFetchAt, partition) => {
    const source = { topic: 't', partition, declaration: null };
    const start = { type: 'offset', offset: 0, leaderEpoch: -1 } as const;
    const reader = new PartitionReader(source, start, 1000, { checkCrcs: true, readCommitted: false });
    reader.nextFetchAt = nextFetchAt;
    return reader;
  });
  expect(planFetches(readers, new MetadataCache(), 100)).toEqual({
    byBroker: new Map(),
    hasMissingLeader: false,
    backoffEndsAt: 200,
  });
});
