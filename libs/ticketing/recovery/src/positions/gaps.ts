/**
 * Compares the positions in the database with the log. A consumer stores its position before it commits the same offset
 * to the broker. So a position below the committed offset means that the database has lost records that it once had.
 */
export interface PartitionLog {
  readonly partition: number;
  readonly start: number;
  readonly end: number;
  /** Offset of the consumer's group; null if it has none. */
  readonly committed: number | null;
}

export interface TopicLog {
  readonly topicId: string;
  readonly partitions: readonly PartitionLog[];
  /** Records that positions name, and that the log has lost. */
  readonly lostRecordIds?: readonly string[];
}

export interface Position {
  readonly partition: number;
  /** Null if the offset is only a lower limit, because an earlier release has written the data. */
  readonly topicId: string | null;
  /** The next record to apply. */
  readonly offset: number;
  /** The last record that was applied. Null if there was none, or if an earlier release has applied it. */
  readonly recordId?: string | null;
}

/** Records that the database lacks. */
export interface Gap {
  readonly partition: number;
  readonly from: number;
  /** Exclusive. */
  readonly until: number;
  /** How many of the first records retention has deleted. */
  readonly deleted: number;
}

/** `log` must have been read before `positions`. Otherwise the progress in between looks like a gap. */
export function gapsBetween(positions: readonly Position[], log: TopicLog): Gap[] {
  const offsetIn = offsetLookup(positions, log);
  return log.partitions.flatMap((partitionLog) => {
    const { partition, start, end, committed } = partitionLog;
    const from = offsetIn(partitionLog);
    const until = Math.min(committed ?? (from > 0 ? start : 0), end);
    return from < until ? [{ partition, from, until, deleted: Math.max(0, Math.min(start, until) - from) }] : [];
  });
}

/** The records from the positions to the end of the log, whether or not the group has read them. */
export function gapsToEnd(positions: readonly Position[], log: TopicLog): Gap[] {
  return gapsBetween(positions, {
    ...log,
    partitions: log.partitions.map((each) => ({ ...each, committed: each.end })),
  });
}

/**
 * Whether a consumer can apply a batch that begins at the offsets in `firsts`, by partition. The database must have all
 * earlier records. `known` are records that the consumer has seen in the log: a position that names another one may come
 * from a backup of another history, and moving it would hide that.
 */
export function canContinue(
  positions: readonly Position[],
  log: TopicLog,
  firsts: ReadonlyMap<number, number>,
  known: readonly Pick<Position, 'recordId'>[],
): boolean {
  const storedOf = byPartition(positions);
  const knownIds = new Set(known.map(({ recordId }) => recordId));
  const follows = ([partition, first]: readonly [number, number]): boolean => {
    const stored = storedOf.get(partition);
    if (stored?.topicId !== log.topicId || stored.offset < first || namesLostRecord(stored, log)) return false;
    return !stored.recordId || knownIds.has(stored.recordId);
  };
  return [...firsts].every(follows) && gapsBetween(positions, log).length === 0;
}

/**
 * Returns the positions that must be set without reading a record: those of new partitions, of a new topic and of an
 * earlier release, and those outside of the log. `positions` must have been read before `log`.
 */
export function correctedPositions(positions: readonly Position[], log: TopicLog): Position[] {
  const { topicId } = log;
  const storedOf = byPartition(positions);
  const offsetIn = offsetLookup(positions, log);
  return log.partitions.flatMap((partitionLog) => {
    const { partition, start, end, committed } = partitionLog;
    let offset = offsetIn(partitionLog);
    if (offset > end) offset = start;
    // Retention has deleted records that the group never read, so no database ever had them (T14).
    else if (offset >= (committed ?? (offset > 0 ? start : 0))) offset = Math.max(offset, start);
    const stored = storedOf.get(partition);
    const isCorrect = stored?.topicId === topicId && stored.offset === offset && !namesLostRecord(stored, log);
    return isCorrect ? [] : [{ partition, topicId, offset }];
  });
}

/**
 * Whether the log has lost records that the database has applied, because the topic is a new one or an older copy.
 * `positions` must have been read before `log`.
 */
export function hasLostRecords(positions: readonly Position[], log: TopicLog): boolean {
  const logOf = byPartition(log.partitions);
  const endOf = ({ partition }: Position): number => logOf.get(partition)?.end ?? Infinity;
  return isOfAnotherLog(positions, log) || positions.some((position) => position.offset > endOf(position));
}

export function isOfAnotherLog(positions: readonly Position[], log: TopicLog): boolean {
  return positions.some(
    (each) => (each.topicId !== null && each.topicId !== log.topicId) || namesLostRecord(each, log),
  );
}

function namesLostRecord({ recordId }: Position, { lostRecordIds = [] }: TopicLog): boolean {
  return lostRecordIds.some((id) => id === recordId);
}

export function countRecords(gaps: readonly Gap[]): number {
  return gaps.reduce((sum, { from, until }) => sum + until - from, 0);
}

export function countDeleted(gaps: readonly Gap[]): number {
  return gaps.reduce((sum, { deleted }) => sum + deleted, 0);
}

export function byPartition<Item extends { readonly partition: number }>(items: readonly Item[]): Map<number, Item> {
  return new Map(items.map((item) => [item.partition, item]));
}

/** Returns a function that gives the first offset of a partition that the database has not applied. */
function offsetLookup(positions: readonly Position[], log: TopicLog): (partitionLog: PartitionLog) => number {
  const { topicId } = log;
  const storedOf = byPartition(positions);
  const areAllExact = positions.every((position) => position.topicId === topicId);
  return ({ partition, start, committed }) => {
    const stored = storedOf.get(partition);
    // Nobody knows from which offset on the log has other records, so all of them are read again.
    if (stored?.topicId === topicId) return namesLostRecord(stored, log) ? start : stored.offset;
    // The database is new, or the partition was added after its last change.
    if (stored === undefined && areAllExact) return 0;
    // Without an exact position, records that retention has deleted must count as applied.
    const lowerLimit = stored?.topicId === null ? stored.offset : 0;
    return Math.max(start, Math.min(lowerLimit, committed ?? 0));
  };
}
