import { Inject, Injectable } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { systemClock, systemTimers, systemTurns } from '@seatlog/runtime';
import { addGauge, HealthRegistry, Registry } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Crowding } from '../checkout/ports.ts';
import type { Configuration } from '../configuration.ts';
import type { HttpAdapter } from '../http/http-adapter.ts';
import { Gate } from './gate.ts';
import { Line, type Patience } from './line.ts';
import { BacklogService } from './backlog.service.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';

/** `visitors` are the requests for pages, sessions and the waiting room. */
export type Lane = 'reservations' | 'reads' | 'visitors';

export const BUYER_PATIENCE: Patience = { burstMs: 750, overloadMs: 250 };
/** Refusing a visitor's request saves only half of its cost, and the visitor would lose a place in the queue. */
const VISITOR_PATIENCE: Patience = { burstMs: 8000, overloadMs: 4000 };

/** Each lane has a line of its own, so that neither reads nor visitors can keep buyers out. */
@Injectable()
export class Gates implements Crowding {
  readonly reservations: Gate;
  readonly reads: Gate;
  readonly lines: Readonly<Record<Lane, Line>>;

  constructor(
    adapterHost: HttpAdapterHost<HttpAdapter>,
    backlog: BacklogService,
    recovery: RecoveryService,
    health: HealthRegistry,
    registry: Registry,
    @Inject(CONFIGURATION) configuration: Configuration,
  ) {
    // Twice the lease is also longer than a read can wait for the database.
    const stuckAfterMs = 2 * configuration.REQUEST_LEASE_MS;
    this.reservations = new Gate({
      limit: configuration.MAX_CONCURRENT_RESERVATIONS,
      stuckAfterMs,
      closure: () => recovery.closure,
      estimatedDrainMs: () => backlog.estimatedDrainMs(),
      // Admitted reservations must reach the database before their seat locks expire.
      maxDrainMs: configuration.SEAT_LOCK_TTL_MS / 2,
    });
    this.reads = new Gate({ limit: configuration.MAX_CONCURRENT_READS, stuckAfterMs });
    const lineOf = (gate: Gate | null, patience: Patience): Line =>
      new Line({
        ...patience,
        freeSlots: () => gate?.freeSlots ?? Infinity,
        acceptDelayMs: () => adapterHost.httpAdapter.acceptQueues.delayMs,
        clock: systemClock,
        timers: systemTimers,
        turns: systemTurns,
      });
    this.lines = {
      reservations: lineOf(this.reservations, BUYER_PATIENCE),
      reads: lineOf(this.reads, BUYER_PATIENCE),
      visitors: lineOf(null, VISITOR_PATIENCE),
    };
    health.register('reservation admission', () => this.reservations.assertNotStuck());
    health.register('read admission', () => this.reads.assertNotStuck());

    const gauge = (name: string, help: string, read: () => number | null): void =>
      addGauge(registry, name, help, () => read() ?? Number.NaN);
    gauge('booking_reservations_in_flight', 'Reservation requests in flight', () => this.reservations.inFlight);
    gauge('booking_reservations_limit', 'Limit of reservation requests in flight', () => this.reservations.limit);
    gauge(
      'booking_reservations_waiting',
      'Reservation requests that wait to start',
      () => this.lines.reservations.length,
    );
    gauge('booking_connections', 'Open connections of clients', () => adapterHost.httpAdapter.connections.count);
    gauge('booking_reads_in_flight', 'Read requests in flight', () => this.reads.inFlight);
    gauge(
      'booking_reservations_under_way',
      'Deprecated: use booking_reservations_in_flight',
      () => this.reservations.inFlight,
    );
    gauge('booking_reads_under_way', 'Deprecated: use booking_reads_in_flight', () => this.reads.inFlight);
    gauge('booking_backlog_records', 'Records that the reservation worker has not processed yet', () => backlog.lag);
    gauge(
      'booking_backlog_drain_ms',
      'Estimated time until the reservation worker has processed its backlog, in milliseconds',
      () => backlog.estimatedDrainMs(),
    );
  }

  get isCrowded(): boolean {
    return this.lines.reservations.isCrowded;
  }
}
