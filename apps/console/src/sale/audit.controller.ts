import { Controller, Get, Param } from '@nestjs/common';
import { eventIdOf, eventIdSchema } from '@seatlog/booking';
import { GiveWayPolicy } from '@seatlog/service/give-way';
import { type EventAudit, ReportRepository } from '@seatlog/booking-database';
import { peerTimeout } from '@seatlog/runtime';
import type { Audit } from '@seatlog/contracts';
import { ReservationLog } from '../reservation-log.service.ts';
import { StageService } from '../stage/stage.service.ts';
import { StreamService } from '../stream/stream.service.ts';
import { EventAudits } from './event-audits.ts';
import { LagService } from './lag.service.ts';
import { SharedReadings } from './shared-readings.ts';

/** An audit reads all reservations, so all viewers get the same one for this long. */
const MAX_AGE_MS = 5000;
const MAX_SEATS_PER_CHECK = 20;
const LAG_TIMEOUT_MS = 10_000;

@Controller('api/audit')
export class AuditController {
  /** Keyed by event id. */
  readonly #audits = new SharedReadings<Audit>();
  readonly #rows: EventAudits;

  constructor(
    reports: ReportRepository,
    private readonly log: ReservationLog,
    private readonly lags: LagService,
    private readonly stage: StageService,
    giveWay: GiveWayPolicy,
    stream: StreamService,
  ) {
    this.#rows = new EventAudits(reports);
    // The live audit starts from the log, so it learns of orders that the log has lost only from the control room. Unlike
    // `seatlog audit`, it does not compare the payments with the provider.
    stream.poll('audit', MAX_AGE_MS, () => this.#run(null, () => this.#rows.ofCurrent()), giveWay);
  }

  /** Audits all events now. */
  @Get()
  auditAll(): Promise<Audit> {
    return this.#run(null, () => this.#rows.ofAll());
  }

  @Get(':eventId')
  audit(@Param('eventId', { schema: eventIdSchema }) eventId: string): Promise<Audit> {
    const run = (): Promise<Audit> => this.#run(eventId, () => this.#rows.of([eventId]));
    return this.#audits.get(eventId, run, (tookMs) => Math.max(0, MAX_AGE_MS - tookMs));
  }

  async #run(eventId: string | null, auditRows: () => Promise<EventAudit>): Promise<Audit> {
    const { lost, inFlight } = await this.log.findUnrecorded(eventId);
    const { oversold, duplicated, lateRejections, ...rows } = await auditRows();
    const missingRefunds = await this.#withoutRefundsInLog(rows.missingRefunds);
    const { lostOrders, simulated } = await this.stage.facts(eventId);
    const first = (seatIds: readonly string[]) => seatIds.slice(0, MAX_SEATS_PER_CHECK);
    return {
      at: Date.now(),
      oversold: oversold.length,
      lost: lost.length,
      lostOrders,
      simulated,
      duplicated: duplicated.length,
      missingRefunds: missingRefunds.length,
      lateRefusals: lateRejections,
      inFlight,
      seats: {
        oversold: first(oversold),
        lost: first(lost),
        duplicated: first(duplicated),
        missingRefunds: first(missingRefunds),
      },
    };
  }

  /** A refund that has left the outbox is only missing once fulfilment has read the log. */
  async #withoutRefundsInLog(seatIds: readonly string[]): Promise<readonly string[]> {
    if (seatIds.length === 0) return [];
    const lags = await this.lags.read(peerTimeout(LAG_TIMEOUT_MS));
    if (lags.some(({ service, records }) => service === 'fulfilment' && records.some((lag) => lag > 0))) return [];
    // The fulfilment service may have caught up since the first query.
    const candidates = new Set(seatIds);
    return (await this.#rows.of(new Set(seatIds.map(eventIdOf)))).missingRefunds.filter((seatId) =>
      candidates.has(seatId),
    );
  }
}
