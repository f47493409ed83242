/** Executes the attempts of a run that have no file yet. Always stops what it has started. */
import { addAbortListener } from 'node:events';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { endOrphans, wipeDataDirectory } from '@seatlog/local-stack';
import { abortable, CommandError, errorMessage } from '@seatlog/runtime';
import { borrowedServices } from '@seatlog/ticketing-stack';
import { type Fingerprint, fingerprint } from '../machine/fingerprint.ts';
import { capacityGroups } from '../plan/create-plan.ts';
import { type Plan, type PlannedAttempt, settingsOfCells } from '../plan/plan.ts';
import type { Settings } from '../plan/settings.ts';
import type { Attempt, Capacity, CapacityStep, Run } from '../run-folder/attempt.ts';
import type { LabEvent, LabEventBody } from '../run-folder/events.ts';
import { attemptName, type RunFolder } from '../run-folder/run-folder.ts';
import { ackedPerSecond } from '../statistics/attempt-figures.ts';
import { summarizeRun } from '../statistics/summarize-run.ts';
import { isAsExpected } from '../verdict.ts';
import { ExitCode, exitCodeOf } from './exit-code.ts';
import { commonRate, findCapacity } from './load-steps.ts';
import { lockFolder, lockMachineFor } from './machine-lock.ts';
import { failedTrial, measureTrial } from './measure-trial.ts';
import type { Level, Subject, Trial } from './subject.ts';

const MAX_CONSECUTIVE_FAILURES = 3;
const CAPACITY_STEP_SECONDS = 2;
const DEFAULT_FIRST_STEP = 100;
/** How long an interrupted load test may take to evaluate what it has measured. */
const STOP_DEADLINE_MS = 15_000;

export interface RunOptions {
  readonly signal: AbortSignal;
  readonly onEvent: (event: LabEvent) => void;
  /** Allows a run to continue on another commit or machine. */
  readonly mixed?: boolean;
  /** Keeps the data of the processes in a subfolder of this folder. Default: it is deleted. */
  readonly keepDataIn?: string;
  readonly level: Level;
  /** The id of the study, if the run is one of its questions. The study then has the lock of the machine. */
  readonly study?: string;
  /** Called at the end, with the attempts so far in the folder. An experiment also calls it after each round. */
  readonly writeReports: (folder: RunFolder) => Promise<unknown>;
}

/** Returns the exit code. */
export async function executeRun(folder: RunFolder, options: RunOptions): Promise<number> {
  using _lock = lockFolder(folder);
  return await new Runner(folder, options).run();
}

class Runner {
  readonly #folder: RunFolder;
  readonly #options: RunOptions;
  readonly #plan: Plan;
  readonly #attempts: Attempt[];
  readonly #capacities: Capacity[];
  readonly #dataDirectory: string;
  readonly #otherFingerprint: Fingerprint | null;
  readonly #appendEvent: (body: LabEventBody) => LabEvent;
  readonly #abandoning = new AbortController();
  #subject: Subject | null = null;
  #isSelling = false;
  #hasEnded = false;

  constructor(folder: RunFolder, options: RunOptions) {
    const { plan, attempts, capacities } = folder.read();
    const current = fingerprint();
    this.#otherFingerprint = isDeepStrictEqual(current, plan.fingerprint) ? null : current;
    if (this.#otherFingerprint !== null && attempts.length > 0 && options.mixed !== true) {
      throw new CommandError(
        'The code or the machine has changed since this run started. Start a new run, or use --mixed to continue anyway.',
      );
    }
    this.#folder = folder;
    this.#options = options;
    this.#plan = plan;
    this.#attempts = [...attempts];
    this.#capacities = [...capacities];
    const keptName = [options.study, folder.id, 'data'].filter(Boolean).join('-');
    this.#dataDirectory =
      options.keepDataIn === undefined ? join(folder.path, 'data') : join(options.keepDataIn, keptName);
    this.#appendEvent = folder.openEvents();
  }

  async run(): Promise<number> {
    const { run, rounds } = this.#plan;
    this.#emit({
      type: 'planned',
      run,
      pid: process.pid,
      rounds,
      attempts: this.#attempts.length + this.#remaining().length,
    });
    using _listener = addAbortListener(this.#options.signal, () => this.#interrupt());
    try {
      await this.#measureAll();
    } catch (error) {
      if (this.#attempts.length > 0) await this.#options.writeReports(this.#folder);
      if (this.#options.signal.aborted) return this.#end('interrupted', ExitCode.INTERRUPTED);
      this.#end('failed', ExitCode.NO_RESULT);
      throw error;
    }
    await this.#options.writeReports(this.#folder);
    const exitCode = exitCodeOf(summarizeRun(this.#folder.read()));
    return this.#end(exitCode === ExitCode.INTERRUPTED ? 'interrupted' : 'finished', exitCode);
  }

  /** An experiment can resume, so it drops its current attempt. A load test keeps what it has measured. */
  #interrupt(): void {
    const abandon = (): void => this.#abandoning.abort(this.#options.signal.reason);
    if (this.#isSelling) setTimeout(abandon, STOP_DEADLINE_MS).unref();
    else abandon();
  }

  async #measureAll(): Promise<void> {
    const { signal, study } = this.#options;
    using _lock = study ? null : await lockMachineFor(this.#folder, signal, (event) => this.#emit(event));
    await endOrphans(this.#dataDirectory);
    wipeDataDirectory(this.#dataDirectory);
    await using _subject = { [Symbol.asyncDispose]: () => this.#stopSubject() };
    await this.#findCapacities();
    await this.#measureRounds();
  }

  async #findCapacities(): Promise<void> {
    for (const group of capacityGroups(this.#plan.cells)) {
      const [first] = group;
      if (first === undefined || this.#capacities.some(({ cell }) => cell === first.cell)) continue;
      const settings = { ...first.settings, fault: 'none' };
      const capacity = await this.#withTrial(settings, this.#plan.seed, (trial) => {
        const offer = (rate: number): Promise<CapacityStep> => {
          if (trial.offer === undefined) throw new CommandError('This level needs a number as its --rate.');
          this.#emit({ type: 'progress', message: `finding the capacity of ${first.cell}: ${rate}/s` });
          return trial.offer(rate, CAPACITY_STEP_SECONDS, 'capacity');
        };
        return findCapacity(offer, this.#options.level.firstCapacityStep?.(settings) ?? DEFAULT_FIRST_STEP);
      });
      this.#capacities.push(...group.map(({ cell }) => ({ cell, ...capacity })));
      this.#folder.write('capacities.json', JSON.stringify(this.#capacities));
    }
  }

  async #measureRounds(): Promise<void> {
    // The first attempt also starts processes that the others keep, so its duration says little about theirs.
    let secondBeganAt = 0;
    let failures = 0;
    for (let done = 0; ; done += 1) {
      const remaining = this.#remaining();
      const [planned] = remaining;
      if (planned === undefined) return;
      if (done === 1) secondBeganAt = performance.now();
      const secondsEach =
        done <= 1
          ? this.#options.level.estimateSeconds(this.#settingsOf(planned), settingsOfCells(this.#plan))
          : (performance.now() - secondBeganAt) / 1000 / (done - 1);
      const number = (this.#attempts.at(-1)?.number ?? 0) + 1;
      const etaSeconds = Math.round(secondsEach * remaining.length);
      this.#emit({ type: 'attempt-began', ...planned, number, attempts: number - 1 + remaining.length, etaSeconds });
      const attempt = await this.#attempt(planned, number);
      this.#record(attempt);
      failures = attempt.status === 'failed' ? failures + 1 : 0;
      if (failures === MAX_CONSECUTIVE_FAILURES)
        throw new CommandError(`${failures} attempts in a row failed: ${attempt.why}`);
      if (failures > 0 || attempt.violations.length > 0) await this.#stopSubject();
      if (this.#remaining()[0]?.round !== planned.round) {
        // The report of a load test has charts for each test, so all rounds together would take quadratic time.
        if (this.#plan.load === undefined) await this.#options.writeReports(this.#folder);
        this.#emit({ type: 'round-ended', round: planned.round });
      }
    }
  }

  async #attempt(planned: PlannedAttempt, number: number): Promise<Attempt> {
    const settings = this.#settingsOf(planned);
    const rate = settings.rate === 'auto' ? commonRate(this.#capacities) : settings.rate;
    const startedAt = new Date().toISOString();
    const measure = (trial: Trial) =>
      measureTrial(trial, {
        settings,
        rate,
        asks: this.#plan.asks,
        hasTarget: this.#plan.load?.target !== undefined,
        directory: this.#folder.path,
        earlierNoise: this.#attempts.flatMap(({ machine }) => machine ?? []),
        onSecond: (point) => {
          this.#isSelling = this.#plan.load !== undefined;
          this.#emit({ type: 'second', number, ...point });
        },
        onFault: (message) => this.#emit({ type: 'fault', number, message }),
      });
    // All cells of a round get the same requests and the same random faults.
    const seed = this.#plan.seed + planned.round - 1;
    const result = await this.#withTrial(settings, seed, measure).catch((error: unknown) => {
      if (this.#options.signal.aborted || error instanceof CommandError) throw error;
      const cause: unknown = error instanceof SuppressedError ? error.suppressed : error;
      const [logs, keptLogs] = this.#logFolders({ ...planned, number });
      return failedTrial(errorMessage(cause).replaceAll(logs, keptLogs));
    });
    this.#isSelling = false;
    const origin = this.#otherFingerprint === null ? {} : { fingerprint: this.#otherFingerprint };
    return { number, ...planned, startedAt, rate, ...result, ...origin };
  }

  /** Where the processes write their logs, and where those of a failed attempt are kept after the run. */
  #logFolders(attempt: PlannedAttempt & Pick<Attempt, 'number'>): [string, string] {
    return [join(this.#dataDirectory, 'logs'), join(this.#folder.path, 'logs', attemptName(attempt))];
  }

  #record(attempt: Attempt): void {
    const { number, round, cell, twin, status, why, verdict, violations, seconds } = attempt;
    this.#folder.writeAttempt(attempt);
    this.#attempts.push(attempt);
    const isUnexpected = status === 'failed' || violations.length > 0 || !Object.values(verdict).every(isAsExpected);
    const [logs, keptLogs] = this.#logFolders(attempt);
    if (isUnexpected && existsSync(logs)) cpSync(logs, keptLogs, { recursive: true });
    this.#emit({
      type: 'attempt-ended',
      number,
      round,
      cell,
      twin,
      status,
      verdict,
      violations,
      ...(why === undefined ? {} : { why }),
      ratePerSecond: seconds === 0 ? 0 : ackedPerSecond(attempt),
      p99Ms: attempt.latencyMs.fromSchedule?.p99 ?? null,
    });
  }

  async #withTrial<Result>(settings: Settings, seed: number, use: (trial: Trial) => Promise<Result>): Promise<Result> {
    const { signal } = this.#abandoning;
    this.#options.signal.throwIfAborted();
    const dataDirectory = this.#dataDirectory;
    this.#subject ??= this.#options.level.createSubject({
      plan: this.#plan,
      runDirectory: this.#folder.path,
      dataDirectory,
      external: borrowedServices(),
      signal,
      stopSignal: this.#options.signal,
      onProgress: (message, phase) => this.#emit({ type: 'progress', message, ...(phase && { phase }) }),
    });
    if (this.#subject[Symbol.asyncDispose] === undefined) wipeDataDirectory(dataDirectory);
    await using trial = await this.#subject.prepare(settings, seed);
    if (trial.open !== undefined) await abortable(trial.open(), signal);
    return await abortable(use(trial), signal);
  }

  async #stopSubject(): Promise<void> {
    const subject = this.#subject;
    this.#subject = null;
    await subject?.[Symbol.asyncDispose]?.();
    await endOrphans(this.#dataDirectory);
    if (this.#options.keepDataIn === undefined) wipeDataDirectory(this.#dataDirectory);
  }

  #remaining(): readonly PlannedAttempt[] {
    return remainingAttempts({ plan: this.#plan, attempts: this.#attempts });
  }

  #settingsOf({ cell }: Pick<PlannedAttempt, 'cell'>): Settings {
    const found = this.#plan.cells.find((one) => one.cell === cell);
    if (found === undefined) throw new CommandError(`plan.json is corrupt, because it has no cell ${cell}.`);
    return found.settings;
  }

  #end(state: 'finished' | 'interrupted' | 'failed', exitCode: number): number {
    this.#emit({ type: 'ended', state, exitCode });
    this.#hasEnded = true;
    return exitCode;
  }

  /** An interrupted trial may still report something, but `ended` must be the last event. */
  #emit(body: LabEventBody): void {
    if (!this.#hasEnded) this.#options.onEvent(this.#appendEvent(body));
  }
}

const MAX_REPEATED_SHARE = 0.25;

const slotOf = ({ round, place }: PlannedAttempt): string => `${round}/${place}`;

/**
 * Returns the attempts that remain, in order. Depends only on the files of the run, so a resumed run has the same
 * order. An attempt without a usable result is repeated once at the end of its round, for up to a quarter of the plan.
 */
function remainingAttempts({ plan, attempts }: Pick<Run, 'plan' | 'attempts'>): readonly PlannedAttempt[] {
  // A load test has exactly its repeats, and ends at the first one that is not complete.
  if (plan.load !== undefined)
    return attempts.some((one) => one.status === 'failed' || one.isInterrupted)
      ? []
      : plan.order.slice(attempts.length);
  const done = Map.groupBy(attempts, slotOf);
  const isUnusable = ({ status }: Attempt): boolean =>
    status === 'failed' || (status === 'noisy' && plan.asks === 'speed');
  const needsRepeat = (planned: PlannedAttempt): boolean => {
    const earlier = done.get(slotOf(planned)) ?? [];
    return earlier.length === 1 && earlier.every(isUnusable);
  };
  const repeatsLeft = Math.floor(plan.order.length * MAX_REPEATED_SHARE) - (attempts.length - done.size);
  const missing = plan.order.filter((planned) => !done.has(slotOf(planned)));
  const repeats = plan.order.filter(needsRepeat).slice(0, Math.max(0, repeatsLeft));
  return [...missing, ...repeats].toSorted((a, b) => a.round - b.round);
}
