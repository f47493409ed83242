/**
 * Real clients, and what they may see:
 *
 * - Idempotent producers with acks=all. Their acknowledged records are committed, in the order in which they were sent.
 * - In some seeds, a producer with acks=1, whose records let the logs diverge.
 * - A consumer group whose members come and go. It reads only committed records, and commits only what it has read. In
 *   the end it has read and committed all of them, and has one owner for each partition. A new member continues there.
 */
import assert from 'node:assert/strict';
import type { Consumer, Producer } from '@seatlog/kafka-client';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { type ClientProcess, spawnClient } from '../../transactions/testing/client-process.ts';
import type { TransactionCluster } from '../../transactions/testing/transaction-cluster.ts';
import type { ClusterChecker } from './cluster-checker.ts';
import { listenForWatches } from './liveness-port.ts';
import type { PartitionChecker } from './partition-checker.ts';
import { PARTITIONS, pick, type Profile, TOPIC } from './profile.ts';

export const GROUP = 'readers';
const LIMITS = { deliveryTimeoutMs: 6000, maxBlockMs: 2000 };
const REJOIN_MS = 500;
const FIRST_LIVENESS_PORT = 7000;
/** The number of keys in a compacted topic. */
const KEYS = 12;

interface Writer {
  readonly producer: Producer;
  readonly isIdempotent: boolean;
  /** By partition: the acknowledged record that was sent last. */
  readonly latest: Map<number, { readonly number: number; readonly offset: number }>;
}

export class Clients {
  acknowledged = 0;
  isWriting = true;
  writesInFlight = 0;
  /** By partition: no member may read below this offset. */
  #resumeOffsets: readonly number[] = [];
  readonly #cluster: TransactionCluster;
  readonly #checker: ClusterChecker;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;
  readonly #writers: readonly Writer[];
  readonly #readValues = new Set<string>();
  readonly #hasKeys: boolean;
  readonly #groupProtocol: 'classic' | 'consumer';
  readonly #members = new Map<Consumer, { readonly process: ClientProcess; readonly closePort: () => void }>();
  #nextLivenessPort = FIRST_LIVENESS_PORT;
  #sent = 0;

  constructor(
    cluster: TransactionCluster,
    checker: ClusterChecker,
    { oldRecords }: Profile,
    random: SeededRandom,
    trace: (line: string) => void,
  ) {
    this.#cluster = cluster;
    this.#checker = checker;
    this.#random = random;
    this.#trace = trace;
    this.#hasKeys = oldRecords === 'compacted';
    this.#groupProtocol = pick(random, ['classic', 'consumer'] as const);
    this.#writers = [true, random.oneIn(2)].map((isIdempotent, index) => {
      const { client } = spawnClient(cluster, random, `producer-${index}`);
      const producer = client.producer({ ...LIMITS, acks: isIdempotent ? 'all' : 1, enableIdempotence: isIdempotent });
      return { producer, isIdempotent, latest: new Map() };
    });
    for (const writer of this.#writers) this.#keepWriting(writer, 50 + random.below(300));
    for (let count = 0; count < 2; count += 1) this.#addMember();
  }

  get hasEachPartitionOneOwner(): boolean {
    const owned = [...this.#members.keys()].flatMap((member) => member.assignment.map(({ partition }) => partition));
    return owned.sort((one, other) => one - other).join() === PARTITIONS.join();
  }

  /** The ids of the members that use the consumer protocol. */
  get memberIds(): readonly string[] {
    if (this.#groupProtocol !== 'consumer') return [];
    return [...this.#members.keys()].flatMap((member) => member.health().memberId ?? []);
  }

  /** All members leave, and a new one must continue at the offsets that they have committed. */
  async replaceGroup(committedOffsets: readonly number[]): Promise<void> {
    const members = [...this.#members.keys()];
    this.#members.clear();
    await Promise.allSettled(members.map((member) => member.close()));
    this.#resumeOffsets = committedOffsets;
    this.#addMember();
  }

  /** The oldest member leaves or dies. */
  replaceMember(): void {
    const [oldest] = this.#members;
    if (oldest === undefined) return;
    const [member, { process, closePort }] = oldest;
    this.#members.delete(member);
    if (this.#random.oneIn(2)) {
      process.kill();
      closePort();
      // Without this, the connections stay open, as if the member hung.
      if (this.#random.oneIn(2)) process.disconnect();
    } else member.close().catch((error: unknown) => this.#trace(`a member that leaves gets ${String(error)}`));
    this.#addMember();
  }

  /** Returns whether an idempotent producer gets an acknowledgement from each partition. */
  async writeToAll(): Promise<boolean> {
    const writer = this.#writers[0] as Writer;
    return (await Promise.all(PARTITIONS.map((partition) => this.#write(writer, partition)))).every(Boolean);
  }

  hasGroupRead(partition: PartitionChecker, endOffset = Infinity): boolean {
    const { history } = partition;
    const startOffset = Math.max(partition.startOffset, partition.deletedEnd);
    return history
      .entries()
      .filter(([offset]) => offset < endOffset)
      .every(
        ([offset, { value }]) => this.#readValues.has(value) || offset < startOffset || partition.isObsolete(offset),
      );
  }

  #keepWriting(writer: Writer, maxPauseMs: number): void {
    if (!this.isWriting) return;
    const partition = pick(this.#random, PARTITIONS);
    for (let count = this.#random.below(3); count >= 0; count -= 1) void this.#write(writer, partition);
    this.#cluster.clock.schedule(this.#random.below(maxPauseMs), () => this.#keepWriting(writer, maxPauseMs));
  }

  async #write({ producer, isIdempotent, latest }: Writer, partition: number): Promise<boolean> {
    const number = this.#sent++;
    const value = `record ${number}`;
    this.writesInFlight += 1;
    const written = await producer
      .send({ topic: TOPIC, partition, value, ...(this.#hasKeys && { key: String(this.#random.below(KEYS)) }) })
      .catch((error: unknown) => this.#trace(`${value} gets ${String(error)}`));
    this.writesInFlight -= 1;
    if (written === undefined || !isIdempotent) return false;
    const { offset } = written;
    this.acknowledged += 1;
    this.#trace(`${value} is in ${TOPIC}-${partition} at ${offset}`);
    this.#checker.checkSoon(`${TOPIC}-${partition}`, ({ history, mayHaveDuplicates }) => {
      assert(history.get(offset)?.value === value, `acknowledged records are committed: ${value} at ${offset}`);
      const other = latest.get(partition) ?? { number: -1, offset: -1 };
      assert(
        mayHaveDuplicates || number > other.number === offset > other.offset,
        `records keep their order: ${value}`,
      );
      if (number > other.number) latest.set(partition, { number, offset });
    });
    return true;
  }

  /** A member that fails is replaced, like a service that is restarted. */
  #addMember(): void {
    const process = spawnClient(this.#cluster, this.#random, 'member');
    const groupProtocol = this.#groupProtocol;
    const livenessPort = this.#nextLivenessPort++;
    const closePort = listenForWatches(this.#cluster.network, livenessPort);
    const member = process.client.consumer({
      groupId: GROUP,
      topics: [TOPIC],
      groupProtocol,
      isolationLevel: pick(this.#random, ['read_committed', 'read_uncommitted'] as const),
      ...(groupProtocol === 'classic' && {
        sessionTimeoutMs: 2000,
        heartbeatIntervalMs: 300,
        maxPollIntervalMs: 5000,
        livenessPort,
      }),
    });
    this.#members.set(member, { process, closePort });
    member
      .run({
        handler: ({ partition, offset, value: bytes }) => {
          const value = Buffer.from(bytes ?? []).toString();
          this.#readValues.add(value);
          const resumeOffset = this.#resumeOffsets[partition] ?? 0;
          this.#checker.attempt(() =>
            assert(offset >= resumeOffset, `a new member continues at the committed offset: ${offset} of ${partition}`),
          );
          this.#checker.checkSoon(`${TOPIC}-${partition}`, ({ history }) =>
            assert(
              history.get(offset)?.value === value,
              `consumers read only committed records: ${value} at ${offset}`,
            ),
          );
        },
      })
      .catch((error: unknown) => {
        this.#trace(`a member gets ${String(error)}`);
        if (this.#members.delete(member)) this.#cluster.clock.schedule(REJOIN_MS, () => this.#addMember());
      });
  }
}
