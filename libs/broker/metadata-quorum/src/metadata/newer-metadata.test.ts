import { expect, it } from 'vitest';
import { applyRecords } from '../image/image-draft.ts';
import { emptyImage } from '../image/metadata-image.ts';
import { TestCluster } from '../testing/cluster.ts';
import { parseElectionState } from './election-state.ts';
import { decodeSnapshot, encodeSnapshot, snapshotId } from './snapshot.ts';

const refusal = expect.objectContaining({ code: 'UNKNOWN_RECORD' });
const withLevel = (name: string, featureLevel: number) =>
  applyRecords(emptyImage, [{ type: 'FeatureLevelRecord', name, featureLevel }], 0, 1);

it("refuses feature levels of a newer release, but not Kafka's share groups", () => {
  expect(() => withLevel('metadata.version', 30)).toThrow(refusal);
  expect(() => withLevel('transaction.version', 3)).toThrow('transaction.version=3');
  expect(() => withLevel('future.version', 1)).toThrow(refusal);
  expect(withLevel('future.version', 0).features.size).toBe(0);
  expect(withLevel('share.version', 1).features.size).toBe(1);
});

it('refuses a quorum state of a newer version', () => {
  const state = { leaderId: 1, leaderEpoch: 2, votedId: 3 };
  expect(parseElectionState(JSON.stringify({ ...state, data_version: 1 }))).toEqual(state);
  expect(() => parseElectionState(JSON.stringify({ vote: 3, data_version: 2 }))).toThrow(refusal);
});

it('does not take a snapshot with a newer magic for a corrupt one', () => {
  const { image } = new TestCluster();
  const bytes = Buffer.concat([...encodeSnapshot(image, 0)].map((batch) => batch.with(16, 3)));
  expect(() => decodeSnapshot(bytes, snapshotId(image))).toThrow(refusal);
});
