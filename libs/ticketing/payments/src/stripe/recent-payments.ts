import { setTimeout as sleep } from 'node:timers/promises';
import type { Stripe } from 'stripe';

/** A read takes a request for each 100 payments, and is needed just when the provider has trouble. */
const PAUSE_MS = 10_000;

type Intent = Pick<Stripe.PaymentIntent, 'id' | 'metadata'>;

interface Read {
  readonly attemptIds: Set<string>;
  since: number;
  /** By attempt. */
  readonly references: PromiseWithResolvers<ReadonlyMap<string, string>>;
}

/** Finds payments by their attempt in the provider's list. One read of the list serves all attempts that wait for it. */
export class RecentPayments {
  readonly #list: (since: number) => AsyncIterable<Intent>;
  #next: Read | null = null;
  /** Resolves when the next read may begin. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(list: (since: number) => AsyncIterable<Intent>) {
    this.#list = list;
  }

  /** Waits for a read that begins after this call, so that a missing payment is evidence. */
  async referenceOf(attemptId: string, since: number): Promise<string | undefined> {
    const read = (this.#next ??= this.#schedule());
    read.attemptIds.add(attemptId);
    read.since = Math.min(read.since, since);
    return (await read.references.promise).get(attemptId);
  }

  #schedule(): Read {
    const read: Read = { attemptIds: new Set(), since: Infinity, references: Promise.withResolvers() };
    this.#turn = this.#turn.then(async () => {
      this.#next = null;
      await this.#read(read).then(read.references.resolve, read.references.reject);
      await sleep(PAUSE_MS, undefined, { ref: false });
    });
    return read;
  }

  async #read({ attemptIds, since }: Read): Promise<Map<string, string>> {
    const references = new Map<string, string>();
    for await (const { id, metadata } of this.#list(since)) {
      const attemptId = metadata['seatlog_attempt'] ?? '';
      if (attemptIds.has(attemptId)) references.set(attemptId, id);
      if (references.size === attemptIds.size) break;
    }
    return references;
  }
}
