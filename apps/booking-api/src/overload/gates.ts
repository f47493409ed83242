import { Inject, Injectable } from '@nestjs/common';
import { addGauge, HealthRegistry, Registry } from '@seatlog/service';
import { CONFIGURATION } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { Gate } from './gate.ts';
import { BacklogService } from './backlog.service.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';

/** Reservations and reads have separate gates, so that reads cannot keep buyers out. */
@Injectable()
export class Gates {
  readonly reservations: Gate;
  readonly reads: Gate;

  constructor(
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
    health.register('reservation admission', () => this.reservations.assertNotStuck());
    health.register('read admission', () => this.reads.assertNotStuck());

    const gauge = (name: string, help: string, read: () => number | null): void =>
      addGauge(registry, name, help, () => read() ?? Number.NaN);
    gauge('booking_reservations_in_flight', 'Reservation requests in flight', () => this.reservations.inFlight);
    gauge(
      'booking_reservations_limit',
      'Limit of reservation requests in flight, which follows their latency',
      () => this.reservations.limit,
    );
    gauge('booking_reservations_waiting', 'Reservation requests that wait for a slot', () => this.reservations.waiting);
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
}
