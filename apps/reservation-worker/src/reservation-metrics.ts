import { Injectable } from '@nestjs/common';
import { type Decision, reservationEvents } from '@seatlog/booking';
import { KafkaConsumers } from '@seatlog/kafka-nest';
import { addLabelledGauge, Counter, Histogram, LATENCY_BUCKETS, Registry } from '@seatlog/service';

const BATCH_BUCKETS = [1, 5, 10, 25, 50, 100, 250, 500, 1000];
/** An order takes milliseconds in a quiet shop, and minutes behind a backlog. */
const CONFIRMATION_BUCKETS = [0.05, 0.1, 0.25, 0.5, 1, 2, 5, 10, 15, 20, 30, 45, 60, 120, 300, 900];

/** Their series start at 0, because Prometheus does not count the sample that creates a series as an increase. */
const DECISIONS: Readonly<Record<Decision['type'], true>> = {
  confirm: true,
  duplicate: true,
  reject: true,
  compensate: true,
  cancel: true,
  return: true,
  'record-cancelled': true,
  ignore: true,
};

@Injectable()
export class ReservationMetrics {
  readonly decisions: Counter<'kind'>;
  readonly lateRejections: Counter;
  readonly deadLetters: Counter<'code'>;
  readonly retries: Counter<'what'>;
  readonly applySeconds: Histogram;
  readonly applyEvents: Histogram;
  readonly confirmationSeconds: Histogram;

  constructor(registry: Registry, consumers: KafkaConsumers) {
    const registers = [registry];
    this.decisions = new Counter({
      name: 'seatlog_reservation_decisions_total',
      help: 'Reservation events by decision',
      labelNames: ['kind'],
      registers,
    });
    for (const kind of Object.keys(DECISIONS)) this.decisions.inc({ kind }, 0);
    this.lateRejections = new Counter({
      name: 'seatlog_late_rejections_total',
      help: 'Accepted reservations that the database rejected because the seat lock had admitted two buyers',
      registers,
    });
    this.deadLetters = new Counter({
      name: 'seatlog_dead_letters_total',
      help: 'Records sent to the dead letter topic, by cause',
      labelNames: ['code'],
      registers,
    });
    this.retries = new Counter({
      name: 'seatlog_worker_retries_total',
      help: 'Retries after transient failures',
      labelNames: ['what'],
      registers,
    });
    this.retries.inc({ what: 'apply' }, 0);
    this.applySeconds = new Histogram({
      name: 'seatlog_apply_seconds',
      help: 'Duration of the transactions that apply events',
      buckets: LATENCY_BUCKETS,
      registers,
    });
    this.applyEvents = new Histogram({
      name: 'seatlog_apply_events',
      help: 'Events per transaction',
      buckets: BATCH_BUCKETS,
      registers,
    });
    this.confirmationSeconds = new Histogram({
      name: 'seatlog_order_confirmation_seconds',
      help: 'Time from the acceptance of an order to its confirmation',
      buckets: CONFIRMATION_BUCKETS,
      registers,
    });
    const help = 'Records behind the high watermark, by assigned partition';
    addLabelledGauge(registry, { name: 'seatlog_consumer_lag', help, labelNames: ['partition'] }, async () => {
      const series: [{ partition: string }, number][] = [];
      for (const { topic, partition, lag } of consumers.lag()) {
        if (topic === reservationEvents.name && lag !== null) series.push([{ partition: String(partition) }, lag]);
      }
      return series;
    });
  }
}
