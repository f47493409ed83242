/**
 * Liveness and readiness of a process. Liveness fails only for work that hangs while nothing outside is to
 * blame. Readiness runs all registered checks in parallel, each with a deadline, and fails as soon as
 * draining starts. It also lists the loops and consumers that have stalled, but does not fail for them: a service whose
 * background work is stuck can still serve tickets and the door (T20).
 */
import { errorMessage, withTimeout } from '@seatlog/runtime';
import { BackgroundLoop } from '../background-work/background-loop.ts';
import { type ProgressSource, type Stall, STALL_MS, toReason } from '../background-work/progress.ts';
import { Liveness } from './liveness.ts';
import { placeOf, type RecordPlace } from './unprocessed-records.ts';

type HealthCheck = () => void | Promise<void>;

interface CheckResult {
  readonly status: 'up' | 'down';
  readonly detail?: string;
}

export interface HealthReport {
  readonly status: 'ok' | 'unavailable' | 'draining';
  readonly checks: Readonly<Record<string, CheckResult>>;
  /** Absent while all work makes progress. */
  readonly stalled?: readonly Stall[];
}

/** `KafkaConsumers` of the NestJS module. */
interface Consumers {
  checkHealth(): void;
  enableHandOver(checkStores: () => Promise<void>): void;
  startWhen(isAllowed: () => boolean): void;
  findHangs(): Promise<readonly string[]>;
  progress(): readonly {
    readonly groupId: string | null;
    readonly waitingMs: number;
    readonly reason: string;
    readonly record?: RecordPlace;
  }[];
}

const CONSUMER_CHECK = 'consumer';
const DEFAULT_DEADLINE_MS = 1000;
const STORE_DEADLINE_MS = 5000;

export class HealthRegistry {
  readonly #checks = new Map<string, { readonly check: HealthCheck; readonly deadlineMs: number }>();
  readonly #stores = new Map<string, HealthCheck>();
  readonly #preconditions: (() => string | null)[] = [];
  readonly #outsideWaits: (() => boolean)[] = [];
  readonly #liveness = new Liveness({
    findHangs: async () => [...BackgroundLoop.hangs, ...((await this.#consumers?.findHangs()) ?? [])],
    waitsOutside: () => this.#waitsOutside(),
  });
  #consumers: Consumers | null = null;
  #isDraining = false;

  /**
   * Adds a readiness check, which throws or rejects while its dependency is down. Prefer a known state to a new
   * request.
   */
  register(name: string, check: HealthCheck, options: { readonly deadlineMs?: number } = {}): void {
    if (this.#checks.has(name)) throw new Error(`a health check named ${name} already exists`);
    this.#checks.set(name, { check, deadlineMs: options.deadlineMs ?? DEFAULT_DEADLINE_MS });
  }

  /** Adds a readiness check that also keeps the consumers from starting. `findProblem` returns null once it is met. */
  registerPrecondition(name: string, findProblem: () => string | null): void {
    this.#preconditions.push(findProblem);
    this.register(name, () => {
      const problem = findProblem();
      if (problem !== null) throw new Error(problem);
    });
  }

  /** Adds a store that consumers may wait for. Unlike a readiness check, `check` must pass while the store is only busy. */
  registerStore(name: string, check: HealthCheck): void {
    this.#stores.set(name, check);
  }

  /** Adds a wait for another server that passes all checks, such as a long statement. The process is live during it. */
  registerOutsideWait(isWaiting: () => boolean): void {
    this.#outsideWaits.push(isWaiting);
  }

  /**
   * Adds the readiness check of the consumers, and watches their progress. One that waits while a store is unreachable hands
   * its partitions to another process.
   */
  registerConsumers(consumers: Consumers): void {
    this.register(CONSUMER_CHECK, () => consumers.checkHealth());
    consumers.enableHandOver(() => this.#checkStores());
    consumers.startWhen(() => this.#preconditions.every((findProblem) => findProblem() === null));
    this.#consumers = consumers;
  }

  /** All that is watched for progress. */
  get sources(): readonly ProgressSource[] {
    const consumers = (this.#consumers?.progress() ?? []).map(
      ({ groupId, waitingMs, reason, record }): ProgressSource => {
        const text = record === undefined ? reason : `${reason} (next record: ${placeOf(record)})`;
        const stall = { name: `consumer ${groupId}`, sinceMs: Math.round(waitingMs), reason: toReason(text) };
        return { name: stall.name, stall: () => (waitingMs < STALL_MS ? null : stall) };
      },
    );
    return [...BackgroundLoop.sources, ...consumers];
  }

  stalls(): Stall[] {
    return this.sources.flatMap((source) => source.stall() ?? []);
  }

  startDraining(): void {
    this.#isDraining = true;
  }

  get isDraining(): boolean {
    return this.#isDraining;
  }

  /** Updates the result of `live`, which sends no request itself. */
  checkLiveness(): Promise<void> {
    return this.#liveness.check();
  }

  live(): HealthReport {
    const detail = this.#isDraining ? null : this.#liveness.problem;
    if (detail === null) return { status: 'ok', checks: {} };
    return { status: 'unavailable', checks: { progress: { status: 'down', detail } } };
  }

  async ready(): Promise<HealthReport> {
    const entries = await Promise.all(
      [...this.#checks].map(async ([name, entry]) => [name, await runCheck(entry)] as const),
    );
    const isUp = entries.every(([, result]) => result.status === 'up');
    const status = this.#isDraining ? 'draining' : isUp ? 'ok' : 'unavailable';
    const stalled = this.stalls();
    return { status, checks: Object.fromEntries(entries), ...(stalled.length > 0 && { stalled }) };
  }

  async #waitsOutside(): Promise<boolean> {
    if (this.#outsideWaits.some((isWaiting) => isWaiting())) return true;
    // A consumer that hangs fails its own readiness check.
    const checks = [...this.#checks].flatMap(([name, entry]) => (name === CONSUMER_CHECK ? [] : entry));
    const stores = { check: () => this.#checkStores(), deadlineMs: STORE_DEADLINE_MS };
    const results = await Promise.all([...checks, stores].map(runCheck));
    return results.some(({ status }) => status === 'down');
  }

  async #checkStores(): Promise<void> {
    const checks = Array.from(this.#stores, async ([name, check]) => {
      const { status, detail } = await runCheck({ check, deadlineMs: STORE_DEADLINE_MS });
      if (status === 'down') throw new Error(`${name}: ${detail}`);
    });
    await Promise.all(checks);
  }
}

async function runCheck({ check, deadlineMs }: { check: HealthCheck; deadlineMs: number }): Promise<CheckResult> {
  try {
    await withTimeout(deadlineMs, check);
    return { status: 'up' };
  } catch (error) {
    return { status: 'down', detail: errorMessage(error) };
  }
}
