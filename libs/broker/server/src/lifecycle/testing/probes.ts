/**
 * Requests that the real clients send seldom or never, such as those of a reader or a member that has missed a change.
 * Their responses are compared with the state of the broker, unless that has changed meanwhile.
 */
import assert from 'node:assert/strict';
import { type Api, apis, ErrorCode } from '@seatlog/kafka-protocol';
import { GROUP_OFFSETS_TOPIC } from '@seatlog/metadata-quorum';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { silentLogger } from '../../logger.ts';
import type { PeerChannel } from '../../network/peer-channel.ts';
import { peerChannel } from '../../network/peer-connections.ts';
import type { ReadablePartition } from '../../replicas/readable-partition.ts';
import { clientPort, controllerPort, type MemoryCluster } from '../../testing/memory-cluster.ts';
import { fetchRequest } from '../../testing/requests.ts';
import { type Clients, GROUP } from './clients.ts';
import type { ClusterChecker } from './cluster-checker.ts';
import { PARTITIONS, pick, TOPIC } from './profile.ts';

const OWN_GROUP = 'probes';
const FUTURE_EPOCH = 1_000_000;
const [LATEST, EARLIEST] = [-1, -2];

export class Probes {
  /** Not that of the operator, whose requests would wait behind a commit. */
  readonly #channel: PeerChannel;
  readonly #checker: ClusterChecker;
  readonly #clients: Clients;
  readonly #cluster: MemoryCluster;
  readonly #random: SeededRandom;
  readonly #producerIds = new Set<number>();
  /** The offsets of `OWN_GROUP`, which only grow. */
  readonly #offsets = { sent: 0, acknowledged: -1 };
  #isBusy = false;

  constructor(cluster: MemoryCluster, checker: ClusterChecker, clients: Clients, random: SeededRandom) {
    const { network, clock } = cluster;
    this.#cluster = cluster;
    this.#channel = peerChannel({
      name: 'probes',
      clientId: 'probes',
      network,
      clock,
      timers: clock,
      log: silentLogger,
    });
    this.#checker = checker;
    this.#clients = clients;
    this.#random = random;
  }

  /** Sends the probes one after another, unless the previous ones are still in flight. */
  send(broker: number): void {
    if (this.#isBusy) return;
    this.#isBusy = true;
    this.#probeReplica(broker)
      .then(() => this.#probeAsFollower())
      .then(() => this.#probeController(broker))
      .then(() => this.#probeProducerId(broker))
      .then(() => this.#probeCoordinator())
      .catch((error: unknown) => this.#checker.errors.push(error))
      .finally(() => (this.#isBusy = false));
  }

  /** Returns the offsets that the members have committed, by partition. Returns undefined if the coordinator has failed. */
  async committedOffsets(): Promise<readonly number[] | undefined> {
    const coordinator = this.#checker.partitions.get(`${GROUP_OFFSETS_TOPIC}-0`)?.image.leader ?? -1;
    const topics = [{ name: TOPIC, partitionIndexes: PARTITIONS }];
    const found = (await this.#ask(coordinator, apis.offsetFetch, 7, { groupId: GROUP, topics }))?.topics[0]
      ?.partitions;
    const isValid = found?.every(({ errorCode }) => errorCode === ErrorCode.NONE) === true;
    return isValid ? found.map(({ committedOffset }) => committedOffset) : undefined;
  }

  async #probeReplica(broker: number): Promise<void> {
    const partition = pick(this.#random, PARTITIONS);
    const replica = this.#checker.replica(broker, TOPIC, partition);
    if (replica === undefined || replica.log.failure !== null) return;
    const before = stateOf(replica);
    const { isLeader, logStartOffset, highWatermark, logEndOffset } = replica;
    const currentLeaderEpoch = Math.max(0, replica.leaderEpoch + pick(this.#random, [-1, 0, 0, 1]));
    const leaderEpoch = this.#random.below(replica.leaderEpoch + 1);
    const timestamp = pick(this.#random, [LATEST, EARLIEST]);
    const asked = { partition, partitionIndex: partition, currentLeaderEpoch, leaderEpoch, timestamp };
    const topics = [
      { topic: TOPIC, name: TOPIC, partitions: [{ ...asked, fetchOffset: highWatermark, partitionMaxBytes: 1 }] },
    ];
    const ended = (await this.#ask(broker, apis.offsetForLeaderEpoch, 4, { topics }))?.topics[0]?.partitions[0];
    const listed = (await this.#ask(broker, apis.listOffsets, 7, { replicaId: -1, topics }))?.topics[0]?.partitions[0];
    const fetched = (await this.#ask(broker, apis.fetch, 12, { maxWaitMs: 0, minBytes: 0, topics }))?.responses[0]
      ?.partitions[0];
    if (this.#checker.replica(broker, TOPIC, partition) !== replica || stateOf(replica) !== before) return;
    const expect = (
      result: { errorCode: number } | undefined,
      actual: unknown,
      expected: unknown,
      what: string,
    ): void => {
      if (result?.errorCode !== ErrorCode.NONE) return;
      const where = `${TOPIC}-${partition} on broker ${broker}`;
      assert(
        isLeader && currentLeaderEpoch === replica.leaderEpoch,
        `only the leader of the epoch reports ${what}: ${where}`,
      );
      assert.deepEqual(actual, expected, `a leader reports ${what} correctly: ${where}`);
    };
    const epochs = replica.log.leaderEpochs;
    const end = [
      epochs.findLast(({ epoch }) => epoch <= leaderEpoch)?.epoch ?? leaderEpoch,
      epochs.find(({ epoch }) => epoch > leaderEpoch)?.startOffset ?? logEndOffset,
    ];
    expect(ended, [ended?.leaderEpoch, ended?.endOffset], end, 'the end of an epoch');
    expect(listed, listed?.offset, timestamp === LATEST ? highWatermark : logStartOffset, 'its first and last offset');
    expect(
      fetched,
      [fetched?.logStartOffset, fetched?.highWatermark],
      [logStartOffset, highWatermark],
      'its offsets in a fetch',
    );
  }

  /** R25: acts as a follower that has missed an election. Its fetch would let the leader commit records that it lacks. */
  async #probeAsFollower(): Promise<void> {
    const partition = pick(this.#random, PARTITIONS);
    const leader = this.#checker.partitions.get(`${TOPIC}-${partition}`)?.image.leader ?? -1;
    const replica = this.#checker.replica(leader, TOPIC, partition);
    const followers = replica?.replicas.filter((id) => id !== leader) ?? [];
    if (replica === undefined || replica.leaderEpoch <= 0 || followers.length === 0) return;
    const currentLeaderEpoch = this.#random.oneIn(2)
      ? replica.leaderEpoch - 1
      : this.#random.below(replica.leaderEpoch);
    const request = fetchRequest(
      TOPIC,
      { partition, currentLeaderEpoch, fetchOffset: replica.logEndOffset },
      { replicaId: pick(this.#random, followers) },
    );
    const fetched = (await this.#ask(leader, apis.fetch, 12, request))?.responses[0]?.partitions[0];
    assert(
      fetched?.errorCode !== ErrorCode.NONE,
      `a follower with an old leader epoch is fenced: epoch ${currentLeaderEpoch} of ${TOPIC}-${partition} on broker ${leader}`,
    );
  }

  /** Acts as an earlier process of a broker, and as a leader that has missed a change. */
  async #probeController(brokerId: number): Promise<void> {
    const controller = this.#cluster.running.find(({ id }) => this.#cluster.quorum(id).term !== null)?.id;
    const { brokers, topics } = this.#checker.image;
    const topic = topics.get(TOPIC);
    const partition = topic?.partitions[pick(this.#random, PARTITIONS)];
    if (controller === undefined || topic === undefined || partition === undefined) return;
    const port = controllerPort(controller);
    const epochOf = (id: number): number => brokers.get(id)?.epoch ?? 0;
    const heartbeat = { brokerId, brokerEpoch: epochOf(brokerId) - 1, currentMetadataOffset: 2 ** 31 };
    const request = { ...heartbeat, wantFence: true, wantShutDown: false };
    const fenced = await this.#ask(controller, apis.brokerHeartbeat, 1, request, port);
    assert(fenced?.errorCode !== ErrorCode.NONE, `a heartbeat with an outdated epoch is rejected: broker ${brokerId}`);

    const { index, leader, leaderEpoch, partitionEpoch } = partition;
    const epochs = { brokerEpoch: epochOf(leader), leaderEpoch, partitionEpoch };
    const outdated = pick(this.#random, ['brokerEpoch', 'leaderEpoch', 'partitionEpoch'] as const);
    epochs[outdated] -= 1;
    const partitions = [{ ...epochs, partitionIndex: index, newIsr: [leader], leaderRecoveryState: 0 }];
    const proposal = { ...epochs, brokerId: leader, topics: [{ topicId: topic.id, partitions }] };
    const altered = await this.#ask(controller, apis.alterPartition, 2, proposal, port);
    assert(
      altered?.topics[0]?.partitions[0]?.errorCode !== ErrorCode.NONE,
      `a proposal with an outdated epoch is rejected: ${outdated} of ${TOPIC}-${index}`,
    );
  }

  async #probeProducerId(broker: number): Promise<void> {
    const response = await this.#ask(broker, apis.initProducerId, 4, {
      transactionalId: null,
      transactionTimeoutMs: 0,
    });
    if (response?.errorCode !== ErrorCode.NONE) return;
    assert(!this.#producerIds.has(response.producerId), `producer ids are unique: ${response.producerId}`);
    this.#producerIds.add(response.producerId);
  }

  async #probeCoordinator(): Promise<void> {
    const partition = this.#checker.partitions.get(`${GROUP_OFFSETS_TOPIC}-0`);
    if (partition === undefined) return;
    const { leader, leaderEpoch } = partition.image;
    // A coordinator that has been replaced may not know that yet.
    if (this.#checker.replica(leader, GROUP_OFFSETS_TOPIC, 0)?.leaderEpoch !== leaderEpoch) return;
    const offsets = this.#offsets;
    const topics = [{ name: TOPIC, partitionIndexes: [0] }];
    const fetched = await this.#ask(leader, apis.offsetFetch, 7, { groupId: OWN_GROUP, topics });
    const found = fetched?.topics[0]?.partitions[0];
    if (found?.errorCode === ErrorCode.NONE && !partition.mayHaveLostRecords) {
      const { committedOffset } = found;
      assert(
        committedOffset >= offsets.acknowledged && committedOffset <= offsets.sent,
        `a group keeps its offsets: ${committedOffset} instead of ${offsets.acknowledged}`,
      );
    }
    offsets.sent += 1;
    if (await this.#commit(leader, OWN_GROUP, '', -1)) offsets.acknowledged = offsets.sent;
    await this.#probeGenerations(leader);
    await this.#probeMembers(leader);
  }

  /** Checks the offsets of the real members, and commits in the name of one with an epoch that it has never had. */
  async #probeMembers(broker: number): Promise<void> {
    for (const [index, offset] of ((await this.committedOffsets()) ?? []).entries()) {
      this.#checker.checkSoon(`${TOPIC}-${index}`, (partition) =>
        assert(
          offset <= partition.lastCommittedOffset + 1 && this.#clients.hasGroupRead(partition, offset),
          `a group commits only what it has read: offset ${offset} of ${partition.name}`,
        ),
      );
    }
    const { memberIds } = this.#clients;
    if (memberIds.length === 0) return;
    const epoch = pick(this.#random, [0, FUTURE_EPOCH]);
    const isAccepted = await this.#commit(broker, GROUP, pick(this.#random, memberIds), epoch);
    assert(!isAccepted, `a member commits only with its own epoch: ${epoch}`);
  }

  /** Acts as a member that has been removed, or as a current member in a former generation. */
  async #probeGenerations(broker: number): Promise<void> {
    const group = (await this.#ask(broker, apis.describeGroups, 5, { groups: [GROUP] }))?.groups[0];
    const current = group?.groupState === 'Stable' && this.#random.oneIn(2) ? group.members[0]?.memberId : undefined;
    const generationId = current === undefined ? 1 + this.#random.below(5) : 0;
    const member = { groupId: GROUP, memberId: current ?? 'former-member', generationId };
    const isAccepted =
      (await this.#commit(broker, GROUP, member.memberId, generationId)) ||
      (await this.#ask(broker, apis.syncGroup, 4, { ...member, assignments: [] }))?.errorCode === ErrorCode.NONE;
    assert(!isAccepted, `a group accepts only the members of its generation: ${JSON.stringify(member)}`);
  }

  async #commit(
    broker: number,
    groupId: string,
    memberId: string,
    generationIdOrMemberEpoch: number,
  ): Promise<boolean> {
    const topics = [
      { name: TOPIC, partitions: [{ partitionIndex: 0, committedOffset: this.#offsets.sent, committedMetadata: '' }] },
    ];
    const response = await this.#ask(broker, apis.offsetCommit, 9, {
      groupId,
      memberId,
      generationIdOrMemberEpoch,
      topics,
    });
    return response?.topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE;
  }

  /** Returns undefined if there is no response. */
  #ask<Response, Request>(
    broker: number,
    api: Api<unknown, Response, Request, never>,
    version: number,
    body: NoInfer<Request>,
    port = clientPort(broker),
  ): Promise<Response | undefined> {
    const peer = { id: port, host: 'memory', port };
    return new Promise((resolve) =>
      this.#channel.send(peer, api, version, body, { timeoutMs: 30_000 }, (outcome) =>
        resolve(outcome.type === 'response' ? outcome.response : undefined),
      ),
    );
  }
}

function stateOf({
  isLeader,
  leaderEpoch,
  logStartOffset,
  highWatermark,
  logEndOffset,
  log,
}: ReadablePartition): string {
  return [isLeader, leaderEpoch, logStartOffset, highWatermark, logEndOffset, log.failure].join();
}
