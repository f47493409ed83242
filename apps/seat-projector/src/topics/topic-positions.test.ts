import { expect, it } from 'vitest';
import { TopicPositions } from './topic-positions.ts';

it('T17: commits an empty partition once, because its group may have an offset in a log that was lost', () => {
  const positions = new TopicPositions([{ topic: 'a', partition: 0, start: 0, end: 0 }]);
  positions.addNew([{ topic: 'a', partition: 1 }]);
  const offsets = [0, 1].map((partition) => ({ topic: 'a', partition, offset: 0 }));
  expect(positions.uncommitted).toEqual(offsets);
  positions.markCommitted(offsets);
  expect(positions.uncommitted).toEqual([]);
});
