/**
 * Decides when a consumer that cannot reach its stores leaves its group, and when it joins again. It leaves only if all of
 * these hold, so a store that is down or slow for all members causes no series of rebalances:
 *
 * - Its handler waits. An idle consumer holds up nobody.
 * - The check of its stores keeps failing. A store that is only slow passes it.
 * - Another member is not stuck, according to the offsets on the brokers.
 */
import type { Admin, TopicPartition } from '@seatlog/kafka-client';
import { abortable, errorMessage } from '@seatlog/runtime';
import type { ClientTime } from './client-time.ts';

const CHECK_INTERVAL_MS = 1000;
/** The stores are not checked until the handler has waited for this long. */
const MIN_WAIT_MS = 2000;
/** For this long, all checks must fail. The progress of the other members is measured in the same time. */
const OUTAGE_MS = 5000;
/** The absence doubles with each hand-over, so that a link that comes and goes causes few rebalances. */
const MIN_ABSENCE_MS = 5000;
const MAX_ABSENCE_MS = 60_000;
const FORGET_AFTER_MS = 10 * 60_000;
const REQUEST = { timeoutMs: 3000 };

export interface HandOverOptions {
  readonly admin: Admin;
  readonly time: ClientTime;
  readonly groupId: string;
  readonly checkStores: () => Promise<void>;
}

export interface WatchedMember {
  readonly memberId: () => string | null;
  readonly waitingMs: () => number;
}

/** The partitions of another member, at the start of a measurement. */
type Backlog = readonly (TopicPartition & { readonly committed: number | null; readonly hasRecords: boolean })[];

export class HandOver {
  readonly #options: HandOverOptions;
  #leftAt = -Infinity;
  #absenceMs = MIN_ABSENCE_MS;

  constructor(options: HandOverOptions) {
    this.#options = options;
  }

  /** Resolves with the reason when the member should leave. Rejects only if `signal` aborts. */
  async whenDue(member: WatchedMember, signal: AbortSignal): Promise<string> {
    const { time } = this.#options;
    for (;;) {
      await time.sleep(CHECK_INTERVAL_MS, signal);
      if (member.waitingMs() < MIN_WAIT_MS) continue;
      // Without the brokers, nobody can take over.
      const reason = await this.#findReason(member, signal).catch(() => null);
      signal.throwIfAborted();
      if (reason === null) continue;
      const isRepeated = time.now() - this.#leftAt < FORGET_AFTER_MS;
      this.#absenceMs = isRepeated ? Math.min(2 * this.#absenceMs, MAX_ABSENCE_MS) : MIN_ABSENCE_MS;
      this.#leftAt = time.now();
      return reason;
    }
  }

  /** Resolves when the stores respond again, or when the group has no member left. Rejects only if `signal` aborts. */
  async whenOver(signal: AbortSignal): Promise<void> {
    const { admin, time, groupId } = this.#options;
    for (;;) {
      await time.sleep(CHECK_INTERVAL_MS, signal);
      if (time.now() - this.#leftAt >= this.#absenceMs && (await this.#findFailure(signal)) === null) return;
      const [group] = await admin.describeGroups([groupId], { ...REQUEST, signal }).catch(() => []);
      if (group?.members.length === 0) return;
    }
  }

  async #findReason(member: WatchedMember, signal: AbortSignal): Promise<string | null> {
    const { time } = this.#options;
    const others = await this.#readOthers(member.memberId());
    if (others.length === 0) return null;
    const until = time.now() + OUTAGE_MS;
    let failure = await this.#findFailure(signal);
    while (time.now() < until) {
      await time.sleep(CHECK_INTERVAL_MS, signal);
      // After a check has passed, the rest of the time is a pause that spares a slow store.
      if (failure !== null && time.now() < until) failure = await this.#findFailure(signal);
    }
    if (failure === null) return null;
    const committed = await this.#readCommitted();
    const isStuck = (backlog: Backlog): boolean =>
      backlog.some(({ hasRecords }) => hasRecords) && backlog.every((each) => each.committed === committed(each));
    return member.waitingMs() < OUTAGE_MS || others.every(isStuck) ? null : failure;
  }

  #findFailure(signal: AbortSignal): Promise<string | null> {
    const checking = Promise.resolve().then(this.#options.checkStores);
    return abortable(
      checking.then(() => null, errorMessage),
      signal,
    );
  }

  /** During a rebalance, members have no partitions. None is stuck then, because they may be waiting for this one. */
  async #readOthers(ownId: string | null): Promise<Backlog[]> {
    const { admin, groupId } = this.#options;
    const [group] = await admin.describeGroups([groupId], REQUEST);
    const others = group?.members.filter(({ memberId }) => memberId !== ownId) ?? [];
    const partitions = others.flatMap(({ assignment }) => assignment ?? []);
    if (group?.state !== 'Stable' || partitions.length === 0) return others.map(() => []);
    const start = toLookup(await admin.listOffsets(partitions, 'earliest', REQUEST));
    const end = toLookup(await admin.listOffsets(partitions, 'latest', REQUEST));
    const committed = await this.#readCommitted();
    return others.map(({ assignment }) =>
      (assignment ?? []).map((each) => {
        const hasRecords = Math.max(committed(each) ?? 0, start(each) ?? 0) < (end(each) ?? 0);
        return { ...each, committed: committed(each), hasRecords };
      }),
    );
  }

  async #readCommitted(): Promise<OffsetLookup> {
    return toLookup(await this.#options.admin.fetchOffsets(this.#options.groupId, REQUEST));
  }
}

type OffsetLookup = (partition: TopicPartition) => number | null;

function toLookup(offsets: readonly (TopicPartition & { readonly offset: number | null })[]): OffsetLookup {
  const byName = new Map(offsets.map(({ topic, partition, offset }) => [`${topic}-${partition}`, offset]));
  return ({ topic, partition }) => byName.get(`${topic}-${partition}`) ?? null;
}
