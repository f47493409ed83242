/**
 * Checks the metadata quorum:
 *
 * - Each epoch has one controller, which commits earlier records only together with one of its own epoch.
 * - A majority of the voters has the committed metadata, which never changes.
 * - A voter votes once per epoch, and has stored that epoch before another node learns of the vote.
 * - The controller accepts a new ISR only for the state of the partition that the leader has based it on.
 */
import assert from 'node:assert/strict';
import { apis, ErrorCode, type RequestOf, type ResponseOf } from '@seatlog/kafka-protocol';
import { METADATA_TOPIC, NO_LEADER, parseElectionState, QUORUM_STATE_FILE } from '@seatlog/metadata-quorum';
import type { MetadataQuorum } from '../../raft/metadata-quorum.ts';
import type { MemoryCluster } from '../../testing/memory-cluster.ts';
import { describe } from './partition-checker.ts';
import type { PeerNetwork } from './peer-network.ts';

export class QuorumChecker {
  readonly #cluster: MemoryCluster;
  /** By epoch of the quorum. */
  readonly #controllers = new Map<number, number>();
  /** The brokers and partitions of the image at each offset. */
  readonly #images = new Map<number, string>();
  /** The candidate, by voter and epoch. */
  readonly #votes = new Map<string, number>();

  constructor(cluster: MemoryCluster) {
    this.#cluster = cluster;
  }

  check({ nodeId, image, leader, term, voters }: MetadataQuorum): void {
    const { id, epoch } = leader;
    if (id !== NO_LEADER) assert(this.#controllers.getOrInsert(epoch, id) === id, `one controller per epoch: ${epoch}`);
    assert(term === null || image.lastEpoch === term.epoch, `a term begins with a record of its epoch: ${epoch}`);
    const contents = JSON.stringify([
      [...image.brokers.values()].map(({ epoch, fenced }) => `${epoch} ${fenced}`).sort(),
      [...image.topics.keys()].sort().map((name) => image.topics.get(name)?.partitions.map(describe)),
    ]);
    const known = this.#images.getOrInsert(image.lastOffset, contents);
    assert(known === contents, `committed metadata never changes: node ${nodeId} has ${contents} instead of ${known}`);
    const ends = voters.map(({ id }) => this.#cluster.node(id).running?.quorum.description.logEndOffset ?? Infinity);
    assert(
      2 * ends.filter((end) => end > image.lastOffset).length > voters.length,
      `a majority has the committed metadata: offset ${image.lastOffset}, but the logs end at ${ends.join()}`,
    );
  }

  /** `attempt` runs a check. */
  observe({ observers }: PeerNetwork, attempt: (check: () => void) => void): void {
    observers.set(apis.vote, (request, candidate, voter) => {
      const { replicaEpoch = 0, preVote } = (request as RequestOf<typeof apis.vote>).topics[0]?.partitions[0] ?? {};
      if (preVote === true) return () => {};
      attempt(() => this.#checkVote(candidate, candidate, replicaEpoch));
      return (response) => {
        const isGranted = (response as ResponseOf<typeof apis.vote>).topics[0]?.partitions[0]?.voteGranted;
        if (isGranted === true) attempt(() => this.#checkVote(voter, candidate, replicaEpoch));
      };
    });
    observers.set(
      apis.alterPartition,
      (request) => (response) =>
        attempt(() =>
          checkProposals(
            request as RequestOf<typeof apis.alterPartition>,
            response as ResponseOf<typeof apis.alterPartition>,
          ),
        ),
    );
  }

  #checkVote(voter: number, candidate: number, epoch: number): void {
    const where = `node ${voter} in epoch ${epoch}`;
    assert(this.#votes.getOrInsert(where, candidate) === candidate, `a voter votes once per epoch: ${where}`);
    const { files } = this.#cluster.node(voter);
    if (files.isOff) return;
    const path = `/logs/${METADATA_TOPIC}-0/${QUORUM_STATE_FILE}`;
    const stored = files.stat(path) && parseElectionState(Buffer.from(files.readFile(path)).toString());
    assert(
      stored !== null && (stored.leaderEpoch > epoch || (stored.leaderEpoch === epoch && stored.votedId === candidate)),
      `a voter stores its vote before it sends it: ${where}`,
    );
  }
}

function checkProposals(
  request: RequestOf<typeof apis.alterPartition>,
  response: ResponseOf<typeof apis.alterPartition>,
): void {
  for (const { topicId, partitions } of response.topics) {
    const proposals = request.topics.filter((topic) => topic.topicId === topicId).flatMap((topic) => topic.partitions);
    for (const { partitionIndex, errorCode, partitionEpoch } of partitions) {
      const basedOn = proposals.find((proposal) => proposal.partitionIndex === partitionIndex)?.partitionEpoch ?? -1;
      assert(
        errorCode !== ErrorCode.NONE || partitionEpoch <= basedOn + 1,
        `an outdated ISR is rejected: partition epoch ${basedOn} became ${partitionEpoch}`,
      );
    }
  }
}
