/** What a worker stores in Redis about its speed, for the pace of the waiting room. */

/** Older batches and reports say little, because the database or the workers may have changed since. */
export const MAX_SPEED_AGE_MS = 120_000;

export interface WorkerReport {
  /** What this worker could confirm if its batches were full. */
  readonly seatsPerSecond: number;
  /** The seats that it had confirmed at the time `at`, in which recent ones count most. */
  readonly recentSeats: number;
  readonly at: number;
}
