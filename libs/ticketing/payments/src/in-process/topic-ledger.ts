import { type PaymentEntry, simulatedPayments } from '@seatlog/booking';
import { batchesUntil, type KafkaClient } from '@seatlog/kafka-client';
import { decodeOrSkip, type Logger } from '@seatlog/service';
import type { DatedEntry, Ledger } from './ledger.ts';

/** Nobody waits for a noted entry, so a killed process loses those of this time. */
const LINGER_MS = 100;
/** For each batch, because the ledger can have any length. */
const READ_TIMEOUT_MS = 60_000;

/** The topic `simulated-payments`. */
export class TopicLedger implements Ledger {
  readonly #kafka: KafkaClient;
  readonly #logger: Pick<Logger, 'warn'>;
  #producer: ReturnType<KafkaClient['producer']> | undefined;

  constructor(kafka: KafkaClient, logger: Pick<Logger, 'warn'>) {
    this.#kafka = kafka;
    this.#logger = logger;
  }

  note(entry: PaymentEntry): void {
    this.#send(entry).catch((error: unknown) => {
      this.#logger.warn({ error, attemptId: entry.attemptId }, 'cannot record simulated payment');
    });
  }

  async append(entry: PaymentEntry): Promise<void> {
    await Promise.all([this.#send(entry), this.#producer?.flush()]);
  }

  async *read(from: number): AsyncIterable<DatedEntry> {
    const topic = simulatedPayments.name;
    for (const { partition, first, end } of await this.#ranges(from)) {
      await using consumer = this.#kafka.consumer({ autoOffsetReset: 'earliest' });
      consumer.assign([{ topic, partition, offset: first }]);
      const stalled = new AbortController();
      const giveUp = (): void => stalled.abort(new Error(`Timed out after ${READ_TIMEOUT_MS} ms reading ${topic}`));
      using timer = setTimeout(giveUp, READ_TIMEOUT_MS);
      for await (const batch of batchesUntil(consumer, [{ topic, partition, offset: end }], {
        signal: stalled.signal,
      })) {
        for (const record of batch.records) {
          const entry = decodeOrSkip(simulatedPayments, record, { logger: this.#logger, onNewer: 'throw' });
          if (entry !== null) yield { entry, at: record.timestamp };
        }
        timer.refresh();
      }
    }
  }

  #send(value: PaymentEntry): Promise<unknown> {
    // A separate producer, because reservations in the same request would wait for the replication of the ledger.
    this.#producer ??= this.#kafka.producer({ lingerMs: LINGER_MS });
    return this.#producer.send({ topic: simulatedPayments, key: value.attemptId, value });
  }

  async #ranges(from: number): Promise<readonly { partition: number; first: number; end: number }[]> {
    await this.#producer?.flush();
    await using admin = this.#kafka.admin();
    const topic = simulatedPayments.name;
    const [description] = await admin.describeTopics([topic]);
    const partitions = (description?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
    const [firsts, ends] = await Promise.all([
      admin.listOffsets(partitions, from > 0 ? from : 'earliest'),
      admin.listOffsets(partitions, 'latest'),
    ]);
    return ends.flatMap(({ partition, offset: end }) => {
      const first = firsts.find((each) => each.partition === partition)?.offset ?? -1;
      return end !== null && first >= 0 && first < end ? [{ partition, first, end }] : [];
    });
  }
}
