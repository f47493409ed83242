/** Refuses new partitions that their brokers could not open or write to (F10). */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '../image/metadata-image.ts';
import { ApiError } from './controller-result.ts';

/** What a broker has reported with its last heartbeat. */
export interface BrokerCapacity {
  /** Number of replicas that its limit of open files allows; -1 if it has no limit. */
  readonly maxReplicas: number;
  readonly isDiskFull: boolean;
}

/** By broker id. A broker without an entry is assumed to have room. */
export type BrokerCapacities = ReadonlyMap<number, BrokerCapacity>;

/** Checks the new partitions of one request. Those that it has admitted count against the later ones. */
export class CapacityCheck {
  readonly #image: MetadataImage;
  readonly #capacities: BrokerCapacities;
  #replicaCounts: Map<number, number> | null = null;

  constructor(image: MetadataImage, capacities: BrokerCapacities = new Map()) {
    this.#image = image;
    this.#capacities = capacities;
  }

  /** `placement` has the brokers of each new partition. Throws `ApiError` if they do not fit. */
  admit(topic: string, placement: readonly (readonly number[])[]): void {
    // One replica with space is enough, because the others catch up later.
    const full = placement.find((replicas) => replicas.every((id) => this.#capacities.get(id)?.isDiskFull));
    if (full !== undefined) {
      const disks = full.length === 1 ? `disk of broker ${full[0]} is` : `disks of brokers ${full.join(', ')} are`;
      throw refusal(`Topic ${topic} does not fit: the ${disks} full. Free some space, or delete a topic.`);
    }
    const added = countByBroker(placement);
    for (const [brokerId, count] of added) {
      const maxReplicas = this.#capacities.get(brokerId)?.maxReplicas ?? -1;
      if (maxReplicas < 0) continue;
      const room = Math.max(0, maxReplicas - (this.#counts.get(brokerId) ?? 0));
      if (count <= room) continue;
      throw refusal(
        `Topic ${topic} does not fit: broker ${brokerId} would get ${count} more replicas, but its limit of open files leaves room for ${room}. Raise that limit, or delete a topic.`,
      );
    }
    if (this.#capacities.size > 0) countByBroker(placement, this.#counts);
  }

  get #counts(): Map<number, number> {
    if (this.#replicaCounts !== null) return this.#replicaCounts;
    const counts = new Map<number, number>();
    for (const { partitions } of this.#image.topics.values()) {
      countByBroker(
        partitions.map(({ replicas }) => replicas),
        counts,
      );
    }
    this.#replicaCounts = counts;
    return counts;
  }
}

function countByBroker(
  placement: readonly (readonly number[])[],
  counts = new Map<number, number>(),
): Map<number, number> {
  for (const replicas of placement) for (const id of replicas) counts.set(id, (counts.get(id) ?? 0) + 1);
  return counts;
}

/** Clients do not retry this error, so they show its message at once. */
function refusal(message: string): ApiError {
  return new ApiError(ErrorCode.POLICY_VIOLATION, message);
}
