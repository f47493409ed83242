/** The steps that differ between a broker measurement, a ticket sale, a drill and a replay. */
import { CommandError } from '@seatlog/runtime';
import type { ExternalServices } from '@seatlog/ticketing-stack';
import type { Plan } from '../plan/plan.ts';
import type { Settings } from '../plan/settings.ts';
import type { CapacityStep, Measurement, SeriesPoint } from '../run-folder/attempt.ts';
import type { SalePhase } from '../run-folder/events.ts';

/** A mistake in a user's own service or driver. Every further test would meet it too, so it ends the study. */
export class SetUpError extends CommandError {}

export interface Level {
  readonly defaults: Partial<Settings>;
  /** Names of the subject's own figures, which thresholds may use. */
  readonly figures: readonly string[];
  /**
   * Returns the settings that take effect, so that equivalent cells are measured once. Throws a `CommandError` for
   * settings that the level, or the external servers, do not support.
   */
  normalize(settings: Settings, external: ExternalServices): Settings;
  /** Returns what readers of the report must know about these cells. */
  notes?(cells: readonly Settings[]): readonly string[];
  /** Duration of a whole attempt on two cores, in a run with these cells. */
  estimateSeconds(settings: Settings, cells?: readonly Settings[]): number;
  /** Within a round, cells with a lower rank come first. The order is random among those of one rank. */
  rankOf?(settings: Settings, cells: readonly Settings[]): number;
  /** Bytes that an attempt writes, if the settings determine them. */
  estimateBytes?(settings: Settings): number;
  /** The rate at which the search for the capacity starts. Default 100. */
  firstCapacityStep?(settings: Settings): number;
  createSubject(context: SubjectContext): Subject;
}

export interface SubjectContext {
  readonly plan: Plan;
  /** For files that are part of the result. */
  readonly runDirectory: string;
  /**
   * For the data of all processes. The runner ends orphans in it, deletes it after the subject, and keeps its `logs`
   * folder after an unexpected verdict.
   */
  readonly dataDirectory: string;
  readonly external: ExternalServices;
  /** If it aborts, the runner stops waiting for the current step, and disposes of the trial and the subject. */
  readonly signal: AbortSignal;
  /**
   * Aborts before `signal` if the user interrupts a load test that is selling. The trial must then end its load, and
   * evaluate what it has measured within a few seconds.
   */
  readonly stopSignal?: AbortSignal;
  readonly onProgress: (message: string, phase?: SalePhase) => void;
}

/**
 * Owns the processes that outlive an attempt. After a failed attempt, the runner replaces the subject. If it has
 * nothing to dispose of, each trial gets an empty data directory.
 */
export interface Subject extends Partial<AsyncDisposable> {
  /** Starts or restarts processes if necessary, and creates a new topic or sale. Must reject if the signal aborts. */
  prepare(settings: Settings, seed: number): Trial | Promise<Trial>;
}

export interface MeasurementListener {
  onSecond(point: SeriesPoint): void;
  /** Call it before a process is killed, so that its CPU time is counted. */
  onFault(message: string): void;
}

/** One topic or sale. The runner calls `open`, then `offer` any number of times, then `measure` and `evaluate`. */
export interface Trial extends AsyncDisposable {
  /** The set-up that needs cleaning up if it fails. The trial is disposed of in any case. */
  open?(): Promise<void>;
  /** Current process ids by name, including the generator. Polled during the measurement. */
  pids?(): ReadonlyMap<string, number>;
  /** Generates load without faults, for a second of the warm-up or for a capacity step. Scripts do not have it. */
  offer?(rate: number | 'max', seconds: number, purpose: 'warm-up' | 'capacity'): Promise<CapacityStep>;
  /** Generates the load and injects the faults. Noise and CPU time are measured around this call. */
  measure(rate: number | 'max', listener: MeasurementListener): Promise<void>;
  /**
   * Drains, repairs, and checks the result. `cpuMs` is the CPU time of the measurement by process, and `peakCores` the
   * cores that each used in its busiest seconds.
   */
  evaluate(cpuMs: ReadonlyMap<string, number>, peakCores: ReadonlyMap<string, number>): Promise<Measurement>;
}
