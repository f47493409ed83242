/**
 * Producers that send at a fixed rate, even if earlier sends have no response yet, up to a limit. Each has its own
 * client. Each value is sent once per drill.
 */
import { type KafkaClient, KafkaClientError, type Producer } from '@seatlog/kafka-client';
import type { HistoryRecorder } from '@seatlog/history';
import { systemClock, systemTimers } from '@seatlog/runtime';
import { arrivalSchedule } from '../../run/generator/arrival-schedule.ts';
import { OpenArrivals } from '../../run/generator/open-arrivals.ts';
import { createQuietClient } from '../../faults/quiet-client.ts';

export const TOPIC = 'drill';
/** Above this many sends in flight, further ones are skipped. */
const MAX_IN_FLIGHT = 12_000;
/** Longer than any fault, because records with an unknown outcome weaken the check. */
const DELIVERY_TIMEOUT_MS = 120_000;

export interface WriterOptions {
  readonly brokers: string;
  readonly clientIds: readonly string[];
  readonly partitions: number;
  readonly rate: number;
  readonly recorder: HistoryRecorder;
  /** Called for each acknowledged record, with the time (`performance.now()`) when its send began. */
  readonly onAcked: (partition: number, sentAt: number) => void;
}

export const drillClient = (brokers: string, clientId: string): KafkaClient =>
  createQuietClient({ brokers, clientId, connectTimeoutMs: 3_000, requestTimeoutMs: 10_000 });

type Writer = Readonly<{ name: string; client: KafkaClient; producer: Producer }>;

export class Writers {
  readonly counts = { acked: 0, failed: 0, unknown: 0 };
  readonly refusals = new Map<string, number>();
  readonly arrivals: OpenArrivals;
  sent = 0;
  readonly #options: WriterOptions;
  readonly #writers: readonly Writer[];

  constructor(options: WriterOptions) {
    this.#options = options;
    this.#writers = options.clientIds.map((name) => {
      const client = drillClient(options.brokers, name);
      return { name, client, producer: client.producer({ deliveryTimeoutMs: DELIVERY_TIMEOUT_MS }) };
    });
    this.arrivals = new OpenArrivals({
      clock: systemClock,
      timers: systemTimers,
      schedule: arrivalSchedule('constant', options.rate, Infinity),
      maxInFlight: MAX_IN_FLIGHT,
      start: ({ index }) => this.#send(this.#writers[index % this.#writers.length] as Writer),
      onDropped: () => undefined,
    });
  }

  async close(): Promise<void> {
    this.arrivals.stop();
    for (const { client } of this.#writers) await client.close({ timeoutMs: 0 });
  }

  async #send({ name, producer }: Writer): Promise<void> {
    const { partitions, recorder, onAcked } = this.#options;
    const value = ++this.sent;
    const partition = value % partitions;
    const sentAt = performance.now();
    const sending = recorder.begin(name, [{ type: 'send', partition: `${TOPIC}-${partition}`, value, offset: null }]);
    try {
      const { offset } = await producer.send({
        topic: TOPIC,
        partition,
        key: `key-${partition}`,
        value: String(value),
      });
      sending.succeeded([offset]);
      this.counts.acked += 1;
      onAcked(partition, sentAt);
    } catch (error) {
      const isKnown = error instanceof KafkaClientError;
      const code = isKnown ? error.code : String(error);
      this.refusals.set(code, (this.refusals.get(code) ?? 0) + 1);
      const outcome = isKnown && error.outcome === 'not-written' ? 'failed' : 'unknown';
      sending[outcome]();
      this.counts[outcome] += 1;
    }
  }
}
