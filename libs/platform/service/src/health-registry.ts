/**
 * Liveness and readiness of a process. Liveness depends on nothing external, because a restart does not help if the
 * database is down. Readiness runs all registered checks in parallel, each with a deadline, and fails as soon as
 * draining starts. It also lists the loops and consumers that have stalled, but does not fail for them: a service whose
 * background work is stuck can still serve tickets and the door (T20).
 */
import { errorMessage, withTimeout } from '@seatlog/runtime';
import { BackgroundLoop } from './background-loop.ts';
import { type ProgressSource, type Stall, STALL_MS, toReason } from './progress.ts';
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
  progress(): readonly {
    readonly groupId: string | null;
    readonly waitingMs: number;
    readonly reason: string;
    readonly record?: RecordPlace;
  }[];
}

const DEFAULT_DEADLINE_MS = 1000;

export class HealthRegistry {
  readonly #checks = new Map<string, { readonly check: HealthCheck; readonly deadlineMs: number }>();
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

  /** Adds the readiness check of the consumers, and watches their progress. */
  registerConsumers(consumers: Consumers): void {
    this.register('consumer', () => consumers.checkHealth());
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

  live(): HealthReport {
    return { status: 'ok', checks: {} };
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
}

async function runCheck({ check, deadlineMs }: { check: HealthCheck; deadlineMs: number }): Promise<CheckResult> {
  try {
    await withTimeout(deadlineMs, check);
    return { status: 'up' };
  } catch (error) {
    return { status: 'down', detail: errorMessage(error) };
  }
}
