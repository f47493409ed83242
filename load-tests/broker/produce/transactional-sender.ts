import { KafkaClientError, type Producer } from '@seatlog/kafka-client';

const MAX_TRANSACTION_BYTES = 4 * 1024 * 1024;

export type SendFailure = Pick<KafkaClientError, 'code' | 'outcome'>;

interface Send {
  readonly record: { readonly topic: string; readonly key: Uint8Array | null; readonly value: Uint8Array };
  readonly done: (failure: SendFailure | null, partition: number) => void;
}

/** Runs one transaction after another, each with the records that were sent during the previous one. */
export class TransactionalSender {
  readonly #producer: Producer;
  readonly #queue: Send[] = [];
  #queuedBytes = 0;
  #isBusy = false;

  constructor(producer: Producer) {
    this.#producer = producer;
  }

  async whenReady(): Promise<void> {
    // The first transaction waits for the coordinator and the producer id.
    await this.#producer.transaction(() => {});
  }

  /** Copies the value. `done` is called when the transaction has ended. */
  trySend(record: Send['record'], done: Send['done']): boolean {
    if (this.#queuedBytes >= MAX_TRANSACTION_BYTES) return false;
    this.#queue.push({ record: { ...record, value: Buffer.from(record.value) }, done });
    this.#queuedBytes += record.value.length;
    if (!this.#isBusy) queueMicrotask(() => void this.#drain());
    this.#isBusy = true;
    return true;
  }

  async #drain(): Promise<void> {
    while (this.#queue.length > 0) {
      this.#queuedBytes = 0;
      await this.#commit(this.#queue.splice(0));
    }
    this.#isBusy = false;
  }

  async #commit(sends: readonly Send[]): Promise<void> {
    try {
      const written = await this.#producer.transaction((transaction) =>
        Promise.all(sends.map(({ record }) => transaction.send(record))),
      );
      for (const [index, { partition }] of written.entries()) sends[index]?.done(null, partition);
    } catch (error) {
      if (!(error instanceof KafkaClientError)) throw error;
      const outcome = error.outcome === 'unknown' ? 'unknown' : 'not-written';
      for (const { done } of sends) done({ code: error.code, outcome }, -1);
    }
  }
}
