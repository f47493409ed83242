import type { RequestOf, apis } from '@seatlog/kafka-protocol';
import { QUORUM_STATE_FILE } from '@seatlog/metadata-quorum';
import { describe, expect, it } from 'vitest';
import { QuorumHarness } from './testing/quorum-harness.ts';

type VoteRequest = RequestOf<typeof apis.vote>;

const CLUSTER_ID = 'wlRg8jBZQhqo0Y-qbWmJZA';
const ZERO = 'AAAAAAAAAAAAAAAAAAAAAA';

/** A vote request of node 2 or 3, whose log is ahead of all others. */
function voteRequest(replicaId: number, replicaEpoch: number): VoteRequest {
  const partition = {
    partitionIndex: 0,
    replicaEpoch,
    replicaId,
    replicaDirectoryId: ZERO,
    voterDirectoryId: ZERO,
    lastOffsetEpoch: replicaEpoch - 1,
    lastOffset: 1000,
    preVote: false,
  };
  return {
    clusterId: CLUSTER_ID,
    voterId: 1,
    topics: [{ topicName: '__cluster_metadata', partitions: [partition] }],
  };
}

/** Returns whether the vote was granted. `then` is called when the response arrives. */
function ask(harness: QuorumHarness, request: VoteRequest, then: () => void = () => {}): boolean | undefined {
  const run = harness.open();
  run.node.start();
  harness.settle();
  let granted: boolean | undefined;
  run.node.requests.request('vote', request, (response) => {
    granted = response.topics?.[0]?.partitions[0]?.voteGranted;
    then();
  });
  harness.settle();
  return granted;
}

describe('a voter of three', () => {
  it('has its vote on disk, safe from a power failure, before it responds', () => {
    const harness = new QuorumHarness(1, { voters: [1, 2, 3] });
    expect(ask(harness, voteRequest(2, 5), () => harness.losePower())).toBe(true);
    expect(JSON.parse(harness.fileText(QUORUM_STATE_FILE))).toMatchObject({ leaderEpoch: 5, votedId: 2 });
  });

  it('votes once per epoch, even after a restart', () => {
    const harness = new QuorumHarness(1, { voters: [1, 2, 3] });
    expect(ask(harness, voteRequest(2, 5), () => harness.losePower())).toBe(true);
    expect(ask(harness, voteRequest(3, 5), () => harness.losePower())).toBe(false);
    expect(ask(harness, voteRequest(2, 5), () => harness.losePower())).toBe(true);
    expect(ask(harness, voteRequest(3, 6))).toBe(true);
  });
});
