import type { KafkaClient, Producer, ProducerOptions } from '@seatlog/kafka-client';
import type { Settings } from '../../run/plan/settings.ts';
import { Ledger } from '../../faults/checks/ledger.ts';
import { clientFor, type LoadJob, producerIds } from './load-job.ts';
import type { Completions, Workload } from './load-window.ts';
import { RecordSource } from './records.ts';
import { type SendFailure, TransactionalSender } from './transactional-sender.ts';

/** Key, lengths and deltas of a record, and a share of the batch header. */
const RECORD_OVERHEAD_BYTES = 32;
export const MAX_BATCH_BYTES = 1_000_000;
/** Unacknowledged data at `--rate max`. More would only wait in the buffers of the producers. */
const MAX_RATE_WINDOW_BYTES = 4 * 1024 * 1024;

interface Sender {
  readonly client: KafkaClient;
  readonly producer: Producer | TransactionalSender;
  inFlight: number;
}

/** Sends numbered records, and enters their outcomes in the ledger. The producers take turns. */
export class ProduceWorkload implements Workload, AsyncDisposable {
  readonly ledger = new Ledger();
  readonly #topic: string;
  readonly #perSend: number;
  readonly #records: RecordSource;
  readonly #senders: readonly Sender[];
  /** Records per producer. */
  readonly #maxInFlight: number;
  #current = 0;

  constructor(job: LoadJob) {
    const { settings } = job;
    this.#topic = job.topic;
    this.#perSend = settings['per-send'];
    this.#records = new RecordSource(settings, job.attemptId, job.seed);
    this.#maxInFlight = maxSendsInFlight(settings) * this.#perSend;
    this.#senders = producerIds(settings).map((clientId) => {
      const client = clientFor(job, clientId);
      const options = producerOptions(settings);
      const producer =
        settings.transactions === 'on'
          ? new TransactionalSender(client.producer({ ...options, transactionalId: `${job.topic}-${clientId}` }))
          : client.producer(options);
      return { client, producer, inFlight: 0 };
    });
  }

  async whenReady(): Promise<void> {
    await Promise.all(this.#senders.map(({ producer }) => producer.whenReady(this.#topic)));
  }

  tryStart(scheduledAt: number, completions: Completions): boolean {
    const { ledger } = this;
    const number = ledger.sent;
    if (number % this.#perSend === 0 && !this.#selectFreeSender()) return false;
    const sender = this.#senders[this.#current] as Sender;
    const value = this.#records.value(this.#current, number, scheduledAt);
    const isBuffered = sender.producer.trySend(
      { topic: this.#topic, key: this.#records.key(number), value },
      (error: SendFailure | null, partition: number) => {
        sender.inFlight -= 1;
        if (error === null) {
          ledger.onAcked(number);
          completions.onAcked(scheduledAt, partition);
        } else if (error.outcome === 'not-written') {
          ledger.onRefused(number);
          completions.onFailed(error.code);
        } else completions.onFailed(null);
      },
    );
    if (!isBuffered) return false;
    sender.inFlight += 1;
    ledger.onSent();
    return true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#senders.map(({ client }) => client.close({ timeoutMs: 0 })));
  }

  #selectFreeSender(): boolean {
    for (let tried = 0; tried < this.#senders.length; tried += 1) {
      this.#current = (this.#current + 1) % this.#senders.length;
      if ((this.#senders[this.#current] as Sender).inFlight + this.#perSend <= this.#maxInFlight) return true;
    }
    return false;
  }
}

export const sendBytes = (settings: Settings): number =>
  settings['per-send'] * (settings['record-bytes'] + RECORD_OVERHEAD_BYTES);

export function maxSendsInFlight(settings: Settings): number {
  if (settings.concurrency > 0) return settings.concurrency;
  return settings.rate === 'max'
    ? Math.ceil(MAX_RATE_WINDOW_BYTES / settings.producers / sendBytes(settings))
    : Infinity;
}

function producerOptions(settings: Settings): ProducerOptions {
  return {
    acks: ({ all: 'all', 1: 1, 0: 0 } as const)[settings.acks],
    enableIdempotence: settings.idempotence === 'on',
    // As with `sendAll`, the batch size does not split the records of one send.
    batchSize: Math.max(settings.batch, Math.min(MAX_BATCH_BYTES, sendBytes(settings))),
    lingerMs: settings.linger,
    compression: settings.compression,
    maxInFlightRequestsPerConnection: settings['in-flight'],
    ...(settings.retries === 'off' ? { retries: 0 } : {}),
    // Faults hit the leader of partition 0.
    ...(settings.key === 'one' ? { partitioner: () => 0 } : {}),
  };
}
