import { Inject, Injectable } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import { systemClock, systemTimers, systemTurns } from '@seatlog/runtime';
import { addGauge, HealthRegistry, LISTENING_SOCKET_COUNT, Registry } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { FastifyRequest } from 'fastify';
import type { ProcessLoad } from '../checkout/ports.ts';
import type { Configuration } from '../configuration.ts';
import type { HttpAdapter } from '../http/http-adapter.ts';
import { Gate } from './gate.ts';
import { Line, type Patience, type TrackOptions } from './line.ts';
import { Retries } from './retries.ts';
import type { TrackName } from './tracks.ts';
import { BacklogService } from './backlog.service.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';

/**
 * A browser has come a long way, and a refusal would only make it send the same request again. The queue limits their
 * number, so a turn starts many. With few, they would fall behind the files and polls, which do not wait at all.
 */
const VISIT_TRACK = { burstMs: 6000, overloadMs: 6000, yieldsToConnections: false, startsPerTurn: 64 };
/** A program begins with its order or its read, so it is told quickly if the shop has no time. */
export const PROGRAM_PATIENCE: Patience = { burstMs: 750, overloadMs: 250, yieldsToConnections: true };
/**
 * A place costs little more than a refusal, so these requests wait nearly as long as a page does. A turn starts more of
 * them than it accepts connections, or they would pile up.
 */
const QUEUE_TRACK: TrackOptions = {
  burstMs: 12_000,
  overloadMs: 12_000,
  yieldsToConnections: false,
  gate: { freeSlots: Infinity },
  startsPerTurn: 2 * LISTENING_SOCKET_COUNT,
};
const WRITES = ['paying writes', 'shopping writes', 'program writes'] as const;
/** The tracks of baskets, orders and tickets. */
const PURCHASES = [...WRITES, 'paying reads'] as const;

/** The line of this process, and the two gates behind it. */
@Injectable()
export class Gates implements ProcessLoad {
  readonly reservations: Gate;
  readonly reads: Gate;
  readonly line: Line<TrackName>;
  readonly retries = new Retries(systemClock);
  /** Set by the waiting room. A request in the lane `waiting` counts as `arriving` unless its visitor has a place. */
  hasPlace: (request: FastifyRequest) => boolean = () => true;
  /** Set by the waiting room, while hundreds wait or shop. */
  hasCrowd = false;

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
    this.line = new Line(
      {
        // Whoever has paid goes first.
        'paying reads': { ...VISIT_TRACK, gate: this.reads },
        'paying writes': { ...VISIT_TRACK, gate: this.reservations },
        'shopping writes': { ...VISIT_TRACK, gate: this.reservations },
        'shopping reads': { ...VISIT_TRACK, gate: this.reads },
        // Reads are cheap, and most of them ask for an order that is already accepted.
        'program reads': { ...PROGRAM_PATIENCE, gate: this.reads },
        'program writes': { ...PROGRAM_PATIENCE, gate: this.reservations },
        waiting: QUEUE_TRACK,
        // Newcomers keep coming however busy the shop is, so a turn starts as many as it can have accepted.
        arriving: { ...QUEUE_TRACK, minPerTurn: LISTENING_SOCKET_COUNT },
      },
      {
        acceptDelayMs: () => adapterHost.httpAdapter.acceptQueues.delayMs,
        clock: systemClock,
        timers: systemTimers,
        turns: systemTurns,
      },
    );
    health.register('reservation admission', () => this.reservations.assertNotStuck());
    health.register('read admission', () => this.reads.assertNotStuck());

    const gauge = (name: string, help: string, read: () => number | null): void =>
      addGauge(registry, name, help, () => read() ?? Number.NaN);
    gauge('booking_reservations_in_flight', 'Reservation requests in flight', () => this.reservations.inFlight);
    gauge('booking_reservations_limit', 'Limit of reservation requests in flight', () => this.reservations.limit);
    gauge('booking_reservations_waiting', 'Reservation requests that wait to start', () =>
      WRITES.reduce((sum, name) => sum + this.line.length(name), 0),
    );
    gauge('booking_connections', 'Open connections of clients', () => adapterHost.httpAdapter.connections.count);
    gauge('booking_reads_in_flight', 'Read requests in flight', () => this.reads.inFlight);
    gauge('booking_backlog_records', 'Records that the reservation worker has not processed yet', () => backlog.lag);
    gauge(
      'booking_backlog_drain_ms',
      'Estimated time until the reservation worker has processed its backlog, in milliseconds',
      () => backlog.estimatedDrainMs(),
    );
  }

  /** How long orders, baskets and tickets wait in the line. */
  get delayMs(): number {
    return Math.max(...PURCHASES.map((name) => this.line.delayMs(name)));
  }

  get isUnderPressure(): boolean {
    return this.hasCrowd || PURCHASES.some((name) => this.line.isBehind(name));
  }
}
