import { batchesIn, batchLastOffset, isBatchCrcValid } from '@seatlog/kafka-protocol';
import { isReplicaOffline, NO_LEADER } from '@seatlog/metadata-quorum';
import type { SeededRandom } from '@seatlog/runtime/testing';
import type { ClusterChecker } from './cluster-checker.ts';
import type { Machine } from './machine.ts';
import { flipBit } from './peer-network.ts';
import { pick, TOPIC } from './profile.ts';

const PARTITION = 0;
const NAME = `${TOPIC}-${PARTITION}`;

/** Damages one stored batch at a time, of which all other replicas have a copy. The broker must repair it. */
export class Corruption {
  readonly #checker: ClusterChecker;
  readonly #random: SeededRandom;
  #victim: Machine | null = null;

  constructor(checker: ClusterChecker, random: SeededRandom) {
    this.#checker = checker;
    this.#random = random;
  }

  inject(machine: Machine): void {
    const { id, files } = machine.node;
    const partition = this.#checker.partitions.get(NAME);
    if (partition === undefined || !partition.image.replicas.includes(id) || !this.verifyRepair()) return;
    const ends = partition.image.replicas.map(
      (each) => this.#checker.replica(each, TOPIC, PARTITION)?.highWatermark ?? 0,
    );
    const end = Math.min(...ends);
    if (end === 0 || partition.mayHaveLostRecords) return;
    files.editFile(pick(this.#random, segmentsOf(machine)), (contents) => {
      const batch = pick(this.#random, [...batchesIn(contents)]) as Uint8Array | undefined;
      if (batch === undefined || batchLastOffset(batch) >= end) return contents;
      flipBit(batch, this.#random);
      partition.damagedEnd = batchLastOffset(batch) + 1;
      this.#victim = machine;
      this.#checker.lossyBrokers.add(id);
      machine.hasHadDiskFault = true;
      return contents;
    });
  }

  /**
   * A replica stays offline until the operator removes it, if a start has found the damage, or if no other replica may
   * lead while it exists.
   */
  replaceOfflineDisk(): void {
    const victim = this.#victim;
    if (victim?.isHealthy !== true) return;
    const { id } = victim.node;
    const image = this.#checker.partitions.get(NAME)?.image;
    const isAwaited = image?.leader === NO_LEADER && (image.elr.includes(id) || isReplicaOffline(image, id));
    if (isAwaited || this.#checker.replica(id, TOPIC, PARTITION) === undefined) victim.wipe(0);
  }

  /** Returns whether the damage is gone. From then on, the checks read the whole logs again. */
  verifyRepair(): boolean {
    const victim = this.#victim;
    if (victim === null) return true;
    if (this.#checker.replica(victim.node.id, TOPIC, PARTITION) === undefined) return false;
    // A repair begins by cutting the log. The damaged batch is gone then, but the replica still lacks its records.
    const image = this.#checker.partitions.get(NAME)?.image;
    if (image !== undefined && isReplicaOffline(image, victim.node.id)) return false;
    const batches = segmentsOf(victim).flatMap((path) => [...batchesIn(victim.node.files.readFile(path))]);
    if (!batches.every((batch) => isBatchCrcValid(batch))) return false;
    Object.assign(this.#checker.partitions.get(NAME) ?? {}, { damagedEnd: 0 });
    this.#victim = null;
    return true;
  }
}

function segmentsOf({ node }: Machine): string[] {
  const folder = `/logs/${NAME}`;
  return node.files.readDirectory(folder).flatMap(({ name }) => (name.endsWith('.log') ? `${folder}/${name}` : []));
}
