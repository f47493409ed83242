/**
 * Observes the running nodes. It checks each change of a partition in the metadata, and passes each step of a replica to
 * the checker of its partition. Broken invariants are collected, because a node would catch an exception.
 */
import assert from 'node:assert/strict';
import {
  ELR_FEATURE,
  emptyImage,
  isActive,
  isReplicaOffline,
  type MetadataImage,
  NO_LEADER,
  type PartitionImage,
} from '@seatlog/metadata-quorum';
import type { RunningBroker } from '../../broker.ts';
import { CRASH_MESSAGE } from '../../controller/active-controller-service.ts';
import type { RunningNode } from '../../node-options.ts';
import type { ReadablePartition } from '../../replicas/readable-partition.ts';
import type { MemoryCluster } from '../../testing/memory-cluster.ts';
import { FenceChecker } from './fence-checker.ts';
import { describe, type ObservedBrokers, PartitionChecker } from './partition-checker.ts';
import type { Profile } from './profile.ts';
import { QuorumChecker } from './quorum-checker.ts';

type Durability = Pick<Profile, 'syncs' | 'allowsUncleanElections'>;

export class ClusterChecker implements ObservedBrokers {
  readonly errors: unknown[] = [];
  readonly partitions = new Map<string, PartitionChecker>();
  readonly startingNodes = new Set<number>();
  /** Brokers whose disks may have lost records. */
  readonly lossyBrokers = new Set<number>();
  /** Processes that have begun to close their listeners. */
  readonly stopping = new Set<RunningNode | null>();
  readonly networkFaults = new Set<'reset' | 'cut'>();
  readonly quorum: QuorumChecker;
  readonly fences: FenceChecker;
  checks = 0;
  /** The latest image that any node has committed. */
  image: MetadataImage = emptyImage;
  readonly #cluster: MemoryCluster;
  readonly #profile: Durability;
  readonly #trace: (line: string) => void;
  readonly #observed = new Map<number, RunningNode>();
  /** No record from this offset on can be on the disk of the replica. */
  readonly #syncedOffsets = new WeakMap<ReadablePartition, number>();

  constructor(cluster: MemoryCluster, profile: Durability, trace: (line: string) => void) {
    this.#profile = profile;
    this.#cluster = cluster;
    this.#trace = trace;
    this.quorum = new QuorumChecker(cluster);
    this.fences = new FenceChecker(cluster);
  }

  get isAnyStarting(): boolean {
    return this.startingNodes.size > 0;
  }

  replica(broker: number, topic: string, index: number): ReadablePartition | undefined {
    const replica = this.#observed.has(broker)
      ? this.#cluster.services(broker)?.replicas.partition(topic, index)
      : undefined;
    // A broker that shuts down stops its replicas before it closes their logs.
    return replica?.describeReplication().role === 'idle' ? undefined : replica;
  }

  /** Observes a node that has started, until `forget`. */
  observe(id: number): void {
    const { running } = this.#cluster.node(id);
    assert(running !== null);
    this.#observed.set(id, running);
    const { quorum } = running;
    const replicas = this.#cluster.services(id)?.replicas;
    const whileObserved = (check: () => void): void => {
      if (this.#observed.get(id) === running) this.attempt(check);
    };
    const checkReplica = (replica: ReadablePartition): void => {
      // The log of a removed replica is closed.
      if (this.replica(id, replica.topic, replica.index) !== replica) return;
      if (this.#profile.syncs) this.#checkSynced(id, replica);
      this.partitions.get(`${replica.topic}-${replica.index}`)?.check(id, replica);
    };
    const checkNode = (): void => {
      this.quorum.check(quorum);
      this.#checkImage(quorum.image);
      for (const replica of replicas?.partitions() ?? []) checkReplica(replica);
    };
    quorum.subscribe(() => whileObserved(checkNode));
    quorum.onLeaderChange(() => whileObserved(() => this.quorum.check(quorum)));
    quorum.onTerm({ termBegan: () => whileObserved(() => this.quorum.check(quorum)), termEnded: () => {} });
    replicas?.observe({ onEffects: (replica) => whileObserved(() => checkReplica(replica)), onRefused: () => {} });
    whileObserved(checkNode);
  }

  /** Called when the disk of a node syncs a file. */
  onSync(id: number, path: string): void {
    const [, topic = '', index] = /([^/]+)-(\d+)\/\d+\.log$/.exec(path) ?? [];
    const replica = this.replica(id, topic, Number(index));
    if (replica !== undefined) this.#syncedOffsets.set(replica, replica.log.nextAppendOffset);
  }

  forget(id: number): void {
    for (const partition of this.partitions.values()) this.attempt(() => partition.onBrokerEnd(id));
    this.#observed.delete(id);
    const broker = this.image.brokers.get(id);
    if (broker !== undefined) this.fences.onDeath(id, broker.epoch);
  }

  /**
   * Checks a partition before the time advances, unless it may have lost records. A leader that has just started is
   * observed by then.
   */
  checkSoon(name: string, check: (checker: PartitionChecker) => void): void {
    this.#cluster.clock.schedule(0, () => {
      const checker = this.partitions.get(name);
      if (checker?.mayHaveLostRecords === false) this.attempt(() => check(checker));
    });
  }

  attempt(check: () => void): void {
    this.checks += 1;
    try {
      check();
    } catch (error) {
      this.errors.push(error);
    }
  }

  /** F2: a replica reports and acknowledges only the records below its log end. */
  #checkSynced(id: number, replica: ReadablePartition): void {
    const { topic, index, logStartOffset, logEndOffset, log } = replica;
    const synced = Math.max(logStartOffset, this.#syncedOffsets.getOrInsert(replica, log.nextAppendOffset));
    assert(logEndOffset <= synced, `records count only after their sync: ${topic}-${index} on broker ${id}`);
  }

  #checkImage(image: MetadataImage): void {
    if (image.lastOffset <= this.image.lastOffset) return;
    const { brokers } = this.image;
    this.image = image;
    for (const { id, epoch, fenced } of image.brokers.values()) {
      if (fenced && brokers.get(id)?.fenced === false) this.attempt(() => this.#checkFence(id, epoch));
    }
    for (const { name, partitions } of image.topics.values()) {
      for (const partition of partitions) {
        const checker = this.partitions.getOrInsertComputed(
          `${name}-${partition.index}`,
          () => new PartitionChecker(name, partition, this),
        );
        const previous = checker.image;
        checker.image = partition;
        if (describe(partition) !== describe(previous)) this.#checkChange(checker, previous);
        const { leader, isr } = partition;
        // Without ELR, the last member stays in the ISR.
        const members = this.#hasElr || leader !== NO_LEADER || isr.length > 1 ? isr : [];
        const areMembersActive = members.every((member) => isActive(image.brokers.get(member)));
        assert(areMembersActive, `ISR members are active: ${checker.name} ${describe(partition)}`);
        checker.checkMaximalIsr();
      }
    }
  }

  /** R14: only its timeout ends the session of a living broker. A reset and then a cut look exactly like a crash. */
  #checkFence(id: number, epoch: number): void {
    const running: (Partial<RunningBroker> & RunningNode) | undefined = this.#observed.get(id);
    if (running?.brokerEpoch !== epoch || this.stopping.has(running) || this.networkFaults.size === 2) return;
    const isTakenForCrashed = this.#cluster.nodes
      .flatMap(({ logLines }) => logLines)
      .some(({ msg, brokerId, brokerEpoch }) => msg === CRASH_MESSAGE && brokerId === id && brokerEpoch === epoch);
    assert(!isTakenForCrashed, `a living broker is not fenced as crashed: broker ${id}`);
  }

  get #hasElr(): boolean {
    return (this.image.features.get(ELR_FEATURE) ?? 0) > 0;
  }

  #checkChange(checker: PartitionChecker, previous: PartitionImage): void {
    const { image: next, name } = checker;
    const { leader, isr, elr, replicas } = next;
    const expect = (holds: boolean, invariant: string): void =>
      assert(holds, `${invariant}: ${name} from ${describe(previous)} to ${describe(next)}`);
    this.#trace(`LEADS ${name} ${describe(next)}`);
    checker.onChange(previous);
    expect(leader === NO_LEADER || isr.includes(leader), 'the leader is in the ISR');
    const mayHaveNewDisk = replicas.some((id) => this.lossyBrokers.has(id));
    expect(
      this.#hasElr || ((isr.length > 0 || mayHaveNewDisk) && elr.length === 0),
      'without ELR, the last member stays in the ISR',
    );
    expect(leader === previous.leader || !isReplicaOffline(next, leader), 'a new leader is online');
    expect(
      isr.every((id) => replicas.includes(id) && !elr.includes(id)),
      'ISR members are replicas outside the ELR',
    );
    expect(
      isr.every((id) => previous.isr.includes(id) || !isReplicaOffline(next, id)),
      'a new ISR member is online',
    );
    expect(
      next.partitionEpoch > previous.partitionEpoch && next.leaderEpoch >= previous.leaderEpoch,
      'epochs increase',
    );
    expect(leader === previous.leader || next.leaderEpoch > previous.leaderEpoch, 'a new leader has a new epoch');
    if (next.leaderEpoch === previous.leaderEpoch) return;
    // An image can have several changes, and so hide an election.
    const isDirect = next.partitionEpoch === previous.partitionEpoch + 1;
    const isUnclean = leader !== NO_LEADER && next.leaderRecoveryState === 1;
    // The change that completes a reassignment can add a replica to the ISR and elect it.
    const joining = previous.addingReplicas.length + previous.removingReplicas.length > 0 ? replicas : [];
    const eligible = [NO_LEADER, ...previous.isr, ...previous.elr, ...joining];
    expect(
      !isDirect || isUnclean || eligible.includes(leader),
      'an election from outside the ISR and the ELR is marked as unclean',
    );
    const isLossy = isDirect ? this.lossyBrokers.has(leader) : this.lossyBrokers.size > 0;
    // Without ELR, the last member of the ISR leads again on the same disk, whatever it has lost.
    const isLastMember = !this.#hasElr && isLossy && (!isDirect || (!isUnclean && isr.length === 1));
    const isUnproven = isUnclean || !isDirect;
    if (isLastMember || (isUnproven && this.#profile.allowsUncleanElections)) checker.mayHaveLostRecords = true;
    else if (isUnproven) checker.checkRecovery(previous.lastKnownElr[0] ?? previous.leader);
  }
}
