/**
 * Producers that send at a fixed rate, even if earlier sends have no response yet, up to a limit. Each has its own
 * client. Each value is sent once per drill.
 */
import { createClient, type KafkaClient, KafkaClientError, type Producer } from '@seatlog/kafka-client';
import type { HistoryRecorder } from '@seatlog/history';

export const TOPIC = 'drill';
const TICK_MS = 10;
/** Maximum number of sends in flight per producer. Above it, the producer skips sends. */
const MAX_IN_FLIGHT = 4_000;
/** Longer than any fault, because records with an unknown outcome weaken the check. */
const DELIVERY_TIMEOUT_MS = 120_000;
const REQUEST_TIMEOUT_MS = 10_000;

export interface WriterOptions {
  readonly brokers: string;
  readonly clientIds: readonly string[];
  readonly partitions: number;
  readonly rate: number;
  readonly recorder: HistoryRecorder;
  /** Called for each acknowledged record, with the time (`performance.now()`) when its send began. */
  readonly onAcked: (partition: number, sentAt: number) => void;
}

export interface WriterCounts {
  acked: number;
  failed: number;
  unknown: number;
}

export class Writers {
  readonly counts: WriterCounts = { acked: 0, failed: 0, unknown: 0 };
  readonly refusals = new Map<string, number>();
  readonly #options: WriterOptions;
  readonly #writers: readonly {
    readonly client: KafkaClient;
    readonly producer: Producer;
    readonly name: string;
  }[];
  readonly #inFlight = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;
  #startedAt = 0;
  #scheduled = 0;
  #value = 0;

  constructor(options: WriterOptions) {
    this.#options = options;
    this.#writers = options.clientIds.map((name) => {
      const client = createClient({
        brokers: options.brokers,
        clientId: name,
        connectTimeoutMs: 3_000,
        requestTimeoutMs: REQUEST_TIMEOUT_MS,
      });
      return { name, client, producer: client.producer({ deliveryTimeoutMs: DELIVERY_TIMEOUT_MS }) };
    });
  }

  start(): void {
    this.#startedAt = performance.now();
    this.#timer = setInterval(() => this.#tick(), TICK_MS);
  }

  get sent(): number {
    return this.#value;
  }

  get inFlight(): number {
    const { acked, failed, unknown } = this.counts;
    return this.#value - acked - failed - unknown;
  }

  async finish(): Promise<void> {
    clearInterval(this.#timer);
    for (const { producer } of this.#writers) await producer.flush().catch(() => undefined);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    for (const { client } of this.#writers) await client.close({ timeoutMs: 0 });
  }

  #tick(): void {
    const scheduled = Math.floor(((performance.now() - this.#startedAt) / 1000) * this.#options.rate);
    for (; this.#scheduled < scheduled; this.#scheduled += 1) {
      const writer = this.#writers[this.#scheduled % this.#writers.length];
      if (writer !== undefined && (this.#inFlight.get(writer.name) ?? 0) < MAX_IN_FLIGHT) {
        void this.#send(writer.name, writer.producer);
      }
    }
  }

  async #send(name: string, producer: Producer): Promise<void> {
    const { partitions, recorder, onAcked } = this.#options;
    this.#value += 1;
    const value = this.#value;
    const partition = value % partitions;
    const sentAt = performance.now();
    this.#inFlight.set(name, (this.#inFlight.get(name) ?? 0) + 1);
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
      if (isKnown && error.outcome === 'not-written') {
        sending.failed();
        this.counts.failed += 1;
      } else {
        sending.unknown();
        this.counts.unknown += 1;
      }
    } finally {
      this.#inFlight.set(name, (this.#inFlight.get(name) ?? 1) - 1);
    }
  }
}
