import { Inject, Injectable } from '@nestjs/common';
import { CatalogueRepository, OutboxRepository } from '@seatlog/booking-database';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { ControlRoom, LagSample, SaleStatistics, ServiceLag, StagedSale } from '@seatlog/contracts';
import type { Configuration } from '../configuration.ts';
import { findStuck } from '../sale/find-stuck.ts';
import { LagService } from '../sale/lag.service.ts';
import { StageService } from '../stage/stage.service.ts';

const TIMEOUT_MS = 3000;
const MAX_LAG_SAMPLES = 600;

/** Adds the lag of the groups to what the stage knows of the sale. Lag is recorded only while somebody watches. */
@Injectable()
export class ControlService {
  #lag: readonly ServiceLag[] | null = null;
  #samples: readonly LagSample[] = [];
  #events: ControlRoom['events'] | null = null;
  #outbox: SaleStatistics['outbox'] | undefined;
  #reading: Promise<unknown> | null = null;

  constructor(
    private readonly stage: StageService,
    private readonly lags: LagService,
    private readonly catalogue: CatalogueRepository,
    private readonly outboxRepository: OutboxRepository,
    private readonly giveWay: GiveWayPolicy,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'MAP_URL' | 'PUBLIC_MAP_URL'>,
  ) {}

  async read(): Promise<ControlRoom> {
    const sale = await this.stage.request<StagedSale>('GET', '/control');
    // The chart must go on while the brokers or the database do not respond.
    this.#reading ??= Promise.allSettled([this.#readLag(), this.#readDatabase()]).finally(() => (this.#reading = null));
    if (this.#events === null) await this.#reading;
    return {
      ...sale,
      at: Date.now(),
      mapUrl: (this.configuration.PUBLIC_MAP_URL ?? this.configuration.MAP_URL)?.replace(/\/$/, '') ?? null,
      events: this.#events ?? [],
      lagSamples: this.#samples,
      lag: this.#lag,
      attention: findStuck(
        this.#lag ?? [],
        this.#outbox && { outbox: this.#outbox, failing: [], stalls: [] },
        [],
        this.giveWay.delayMs,
      ),
    };
  }

  async #readLag(): Promise<void> {
    this.#lag = await this.lags.read(AbortSignal.timeout(TIMEOUT_MS)).catch(() => null);
    if (this.#lag === null) return;
    const groups: Record<string, number> = {};
    for (const { group, records } of this.#lag)
      groups[group] = records.reduce((sum, count) => sum + count, groups[group] ?? 0);
    this.#samples = [...this.#samples, { at: Date.now(), groups }].slice(-MAX_LAG_SAMPLES);
  }

  async #readDatabase(): Promise<void> {
    const events = await this.catalogue.readEvents();
    this.#events = events
      .filter(({ test, cancelledAt = null }) => test && cancelledAt === null)
      .map(({ eventId, name, startsAt, timeZone }) => ({ eventId, name, startsAt: startsAt.toISOString(), timeZone }));
    const { messages, oldestAgeMs: oldestMs } = await this.outboxRepository.outboxBacklog();
    this.#outbox = { messages, oldestMs };
  }
}
