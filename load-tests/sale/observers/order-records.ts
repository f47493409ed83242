/**
 * Matches the records of a topic with the accepted orders of a user's own service. The test does not know their format,
 * so it looks in their bytes for the key, the buyer and the id of each order. Pure.
 */
import type { AcceptedOrder } from '../buyers/buyers.ts';

type Order = Pick<AcceptedOrder, 'orderId' | 'userId' | 'idempotencyKey'>;

/** Anything shorter, such as a serial number, could be in a record by chance. */
const MARKS = /[\w-]{12,}/g;
const IS_MARK = /^[\w-]{12,}$/;

const marksOf = ({ orderId, userId, idempotencyKey }: Order): string[] =>
  [idempotencyKey, userId, orderId].filter((mark) => IS_MARK.test(mark));

export class OrderRecords {
  count = 0;
  readonly #orders: readonly Order[];
  readonly #wanted: ReadonlySet<string>;
  readonly #lengths: ReadonlySet<number>;
  readonly #seen = new Set<string>();
  /** By partition. */
  readonly #offsets = new Map<number, number[]>();

  constructor(orders: readonly Order[]) {
    this.#orders = orders;
    this.#wanted = new Set(orders.flatMap(marksOf));
    this.#lengths = new Set(this.#wanted.values().map(({ length }) => length));
  }

  /** The ids of the orders without a record. Null if no record names an order, so that they can only be counted. */
  get missingIds(): ReadonlySet<string> | null {
    if (this.count > 0 && this.#seen.size === 0) return null;
    const missing = this.#orders.filter((order) => !marksOf(order).some((mark) => this.#seen.has(mark)));
    return new Set(missing.map(({ orderId }) => orderId));
  }

  get missing(): number {
    return this.missingIds?.size ?? Math.max(0, this.#orders.length - this.count);
  }

  add(partition: number, offset: number, text: string): void {
    this.count += 1;
    this.#offsets.getOrInsertComputed(partition, () => []).push(offset);
    for (const [word] of text.matchAll(MARKS)) {
      if (this.#wanted.has(word)) this.#seen.add(word);
      else this.#searchIn(word);
    }
  }

  /** Unlike the distance to the end of the log, this leaves out the markers of transactions, which no consumer gets. */
  unread(committed: ReadonlyMap<number, number>): number {
    const isUnread = (partition: number, offset: number): boolean => offset >= (committed.get(partition) ?? 0);
    return [...this.#offsets].flatMap(([partition, own]) => own.filter((offset) => isUnread(partition, offset))).length;
  }

  /** In a binary format, the bytes beside a field may look like letters. */
  #searchIn(word: string): void {
    for (const length of this.#lengths) {
      for (let start = 0; start + length <= word.length; start += 1) {
        const part = word.slice(start, start + length);
        if (this.#wanted.has(part)) this.#seen.add(part);
      }
    }
  }
}
