import type { PartitionName, TimelineEntry, TimelineEvent } from '@seatlog/view-contracts';

const MAX_ENTRIES = 200;
const ALL_PARTITIONS = '';

export const keyOf = ({ topic, partition }: PartitionName): string => `${topic}/${partition}`;

/** The latest events of each partition. */
export class Timeline {
  readonly #entries = new Map<string, Map<number, TimelineEntry>>();
  #lastId = 0;

  /** An event without a partition concerns all of them. Returns a function that replaces the event. */
  add(name: PartitionName | null, at: number, event: TimelineEvent): (updated: TimelineEvent) => void {
    const key = name === null ? ALL_PARTITIONS : keyOf(name);
    const entries = this.#entries.getOrInsertComputed(key, () => new Map());
    const id = ++this.#lastId;
    entries.set(id, { ...event, id, at });
    if (entries.size > MAX_ENTRIES) entries.delete(Math.min(...entries.keys()));
    return (updated) => {
      if (entries.has(id)) entries.set(id, { ...updated, id, at });
    };
  }

  of(name: PartitionName): readonly TimelineEntry[] {
    const entries = [ALL_PARTITIONS, keyOf(name)].flatMap((key) => [...(this.#entries.get(key)?.values() ?? [])]);
    return entries.sort((a, b) => a.at - b.at || a.id - b.id);
  }

  remove(name: PartitionName): void {
    this.#entries.delete(keyOf(name));
  }
}
