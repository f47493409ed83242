import { hostname } from 'node:os';
import { Dependencies, type OnApplicationBootstrap, type OnModuleDestroy } from '@nestjs/common';
import { abortable, describeClockOffset, MAX_CLOCK_OFFSET_MS, measureClockOffset } from '@seatlog/runtime';
import { addLabelledGauge, BackgroundLoop, HealthRegistry, type Logger, type Registry } from '@seatlog/service';
import { LOGGER, SERVICE_NAME } from '@seatlog/service/nest';
import { type FailingGroup, WRONG_CLOCK } from './stuck-work.ts';
import { StuckWorkRepository } from './stuck-work-repository.ts';

const CHECK_INTERVAL_MS = 5000;
/** A stall that has ended stays in the console for at most this long. */
const ANNOUNCED_FOR_MS = 12_000;

/** Logs the stalls of this service, and writes them to the database, where the console reads those of all services (T20). */
export class StallReports implements OnApplicationBootstrap, OnModuleDestroy {
  readonly #loop = new BackgroundLoop();
  readonly #stuckWork: StuckWorkRepository;
  readonly #service: string;
  readonly #health: HealthRegistry;
  readonly #logger: Logger;
  #logged = new Set<string>();
  #isClockWrong = false;

  constructor(stuckWork: StuckWorkRepository, service: string, health: HealthRegistry, logger: Logger) {
    this.#stuckWork = stuckWork;
    this.#service = service;
    this.#health = health;
    this.#logger = logger;
  }

  onApplicationBootstrap(): void {
    this.startIn(this.#loop);
  }

  /** For a service without the `DatabaseModule`, whose own loop then also stops the reports. */
  startIn(loop: BackgroundLoop): void {
    loop.start({
      name: 'stall reports',
      run: (signal) => abortable(this.#report(), signal),
      pauseMs: CHECK_INTERVAL_MS,
      // The console reports a database that is unavailable.
      onError: (error) => this.#logger.debug({ error }, 'cannot store the stalls'),
    });
  }

  onModuleDestroy(): Promise<void> {
    return this.#loop.stop();
  }

  async #report(): Promise<void> {
    const stalls = this.#health.stalls();
    for (const { name: work, sinceMs, reason } of stalls) {
      if (!this.#logged.has(work)) this.#logger.warn({ work, sinceMs, reason }, 'no progress');
    }
    this.#logged = new Set(stalls.map(({ name }) => name));
    if (stalls.length > 0) await this.#stuckWork.announceStalls(this.#service, stalls, ANNOUNCED_FOR_MS);
    await this.#reportClock();
  }

  /** `seatlog doctor` cannot reach the services, so each compares its own clock with that of the database (T34). */
  async #reportClock(): Promise<void> {
    const offsetMs = -(await measureClockOffset(() => this.#stuckWork.readDatabaseTime()));
    const wasWrong = this.#isClockWrong;
    this.#isClockWrong = Math.abs(offsetMs) > MAX_CLOCK_OFFSET_MS;
    if (!this.#isClockWrong) return;
    if (!wasWrong) this.#logger.warn({ offsetMs }, 'the clock differs from that of the database');
    const name = hostname();
    const reason = `the clock of ${this.#service} on ${name} is ${describeClockOffset(offsetMs)} that of PostgreSQL`;
    await this.#stuckWork.announceStalls(
      this.#service,
      [{ name, sinceMs: 0, reason, code: WRONG_CLOCK }],
      ANNOUNCED_FOR_MS,
    );
  }
}

// Not in decorator syntax, because Node.js runs libraries from their sources and cannot parse it.
Dependencies(StuckWorkRepository, SERVICE_NAME, HealthRegistry, LOGGER)(StallReports);

/** Exports the items of these kinds that keep failing (T21). They come from the database, so all instances agree. */
export function addFailingItemsGauge(
  registry: Registry,
  stuckWork: StuckWorkRepository,
  kinds: readonly FailingGroup['kind'][],
): void {
  const help = 'Outbox messages, payments and mails that have failed three times in a row and are still retried';
  addLabelledGauge(registry, { name: 'seatlog_failing_items', help, labelNames: ['kind', 'code'] }, async () =>
    (await stuckWork.readFailing(kinds)).map(({ kind, code, count }) => [{ kind, code }, count]),
  );
}
