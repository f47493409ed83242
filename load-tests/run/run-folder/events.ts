/** The lines of `events.jsonl`, the only source of live updates for the terminal and the console. */
import type { PlannedAttempt } from '../plan/plan.ts';
import type { Attempt, SeriesPoint } from './attempt.ts';

export type LabEventBody =
  /** The first event of a run, and of each `resume`. SIGINT to `pid` interrupts the run. */
  | {
      readonly type: 'planned';
      readonly run: string;
      readonly pid: number;
      readonly rounds: number;
      readonly attempts: number;
    }
  /** `attempts` grows when noisy attempts are repeated. */
  | ({
      readonly type: 'attempt-began';
      readonly number: number;
      readonly attempts: number;
      readonly etaSeconds: number;
    } & PlannedAttempt)
  | ({ readonly type: 'second'; readonly number: number } & SeriesPoint)
  | { readonly type: 'fault'; readonly number: number; readonly message: string }
  /** Anything else that takes time: the start of processes, a capacity step, a step of a replay. */
  | { readonly type: 'progress'; readonly message: string; readonly phase?: SalePhase }
  | ({
      readonly type: 'attempt-ended';
      readonly ratePerSecond: number;
      readonly p99Ms: number | null;
    } & Pick<Attempt, 'number' | 'round' | 'cell' | 'twin' | 'status' | 'why' | 'verdict' | 'violations'>)
  /** The reports are up to date when this event or `ended` is written. */
  | { readonly type: 'round-ended'; readonly round: number }
  | { readonly type: 'ended'; readonly state: 'finished' | 'interrupted' | 'failed'; readonly exitCode: number };

/** `seq` counts from 1, and `at` is an ISO 8601 time. */
export type LabEvent = { readonly seq: number; readonly at: string } & LabEventBody;

/** The part of a sale that begins with a message, for programs that follow the test. */
export type SalePhase = 'selling' | 'checking';
