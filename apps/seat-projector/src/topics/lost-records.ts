/** The start of a partition of `reservation-events`, and the committed offset of the workers. */
export interface WorkerPosition {
  readonly start: number;
  readonly committed: number | null;
}

/**
 * Whether retention has deleted records before the workers committed them. The seat map may show their seats as sold
 * although the database does not have them. It is true again at the next commit, because a worker may have had the records
 * in memory.
 */
export function hasLostRecords(before: WorkerPosition, now: WorkerPosition): boolean {
  if ((before.committed ?? 0) >= now.start) return false;
  return now.start > before.start || (before.committed !== null && now.committed !== before.committed);
}
