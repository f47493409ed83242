import type { Absence, BatchCopy } from '@seatlog/view-contracts';
import { expect, it } from 'vitest';
import { findingOf } from './offset-texts.ts';

/** The first byte of the batch is the value of the record. */
const has = (bytes: string, more = {}) => ({
  batch: { bytes: btoa(bytes), fields: [{ name: 'value', from: 0, to: 1 }], leaderEpoch: 0, unpacked: null, ...more },
});
const lacks = (absence?: Absence) => ({ batch: null, absence });

it.each([
  [[lacks('compacted'), lacks('compacted')], 'Compaction has removed record 5'],
  [[lacks('compacted'), has('a')], 'Compaction has removed record 5 from broker 1'],
  [[has('a'), lacks('compacted')], 'Compaction has removed record 5 from broker 2 so far'],
  [[has('abc'), has('ac')], 'The checksum of record 5 is right'],
  [[has('a'), has('b')], 'The disks disagree about record 5'],
  [[has('a'), has('a', { leaderEpoch: 1 })], 'The disks disagree about record 5'],
  [[has('a', { isMarker: true })], 'Offset 5 is the marker of a transaction, which consumers skip'],
  [[lacks('deleted'), lacks('deleted')], 'Record 5 has been deleted'],
  [[lacks('unwritten')], 'Offset 5 has no committed record yet'],
  [[lacks(), has('a')], "Record 5 can't be read from broker 1"],
  [[has('a'), lacks()], 'Record 5 can be read only from broker 1'],
])('tells a gap in a healthy log from disks that disagree: %#', (contents, finding) => {
  const copies = contents.map((content, index) => ({ brokerId: index + 1, ...content }) as BatchCopy);
  expect(findingOf(copies[0]!, copies, 5)).toBe(finding);
});
