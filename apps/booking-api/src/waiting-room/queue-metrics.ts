import { Injectable } from '@nestjs/common';
import { PACE_LIMITS } from '@seatlog/booking';
import type { Queue } from '@seatlog/waiting-room';
import { addGauge as addShopGauge, Counter, Gauge, Registry } from '@seatlog/service';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { QueueLogService } from './queue-log.service.ts';

/** The gauges come from the log, so all processes have the same values. */
@Injectable()
export class QueueMetrics {
  readonly rounds: Counter<'limit'>;

  constructor(registry: Registry, catalogue: CatalogueService, log: QueueLogService) {
    this.rounds = new Counter({
      name: 'booking_admission_rounds_total',
      help: `Rounds of a queue that left buyers waiting, by their limit: ${PACE_LIMITS.join(', ')}`,
      labelNames: ['limit'],
      registers: [registry],
    });
    addShopGauge(
      registry,
      'booking_shop_pace',
      'Orders per second for which all open queues together admit buyers, after everything that lowers the pace of the shop',
      () => log.rooms.shopCapacity.lastPace?.perSecond ?? Number.NaN,
    );
    type Collect = (gauge: Gauge<string>, event: string, queue: Queue | undefined) => void;
    const addGauge = (name: string, help: string, collect: Collect, labelNames = ['event']): void => {
      const gauge: Gauge<string> = new Gauge({
        name,
        help,
        labelNames,
        registers: [registry],
        collect() {
          gauge.reset();
          for (const { event } of log.isEnabled && catalogue.isLoaded ? catalogue.events : [])
            collect(gauge, event.eventId, log.roomOf(event.eventId)?.queue);
        },
      });
    };
    addGauge(
      'booking_waiting_buyers',
      'Buyers in the waiting room who are present and have not been admitted yet',
      (gauge, event, queue) => gauge.set({ event }, queue?.waiting ?? 0),
    );
    addGauge('booking_admitted_buyers', 'Buyers whom the open queue has admitted so far', (gauge, event, queue) =>
      gauge.set({ event }, queue?.turns ?? 0),
    );
    addGauge(
      'booking_admission_pace',
      'Orders per second for which the open queue admits buyers, after everything that lowers its pace. A buyer who leaves without an order is replaced in addition',
      (gauge, event, queue) => queue?.lastRound?.pace && gauge.set({ event }, queue.lastRound.pace.perSecond),
    );
    addGauge(
      'booking_admission_limit',
      'Is 1 for the limit that keeps the pace of the open queue from being higher',
      (gauge, event, queue) => queue?.lastRound?.pace && gauge.set({ event, limit: queue.lastRound.pace.limit }, 1),
      ['event', 'limit'],
    );
  }
}
