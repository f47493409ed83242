import { setTimeout as sleep } from 'node:timers/promises';
import { SharedBatches } from '@seatlog/booking-database';
import type { ProcessLoad } from '../checkout/ports.ts';

const ORDERS_PER_READ = 200;
const LINGER_MS = 50;
/** Further reads of single orders would only wait for a connection to the database. */
const MAX_SINGLE_READS = 8;

export interface ReadOptions {
  /** False for callers who are together already, because they come from another shared read. */
  readonly lingers?: boolean;
}

/** Lets the buyers of a busy shop share their statements, because reading a hundred orders costs little more than one. */
export class OrderReads<Order extends { readonly orderId: string }> {
  readonly #load: Pick<ProcessLoad, 'isUnderPressure'>;
  readonly #read: (orderIds: readonly string[]) => Promise<readonly Order[]>;
  readonly #batches = new SharedBatches(ORDERS_PER_READ, async (orderIds: readonly string[]) => {
    const orders = await this.#read(orderIds);
    return orderIds.map((id) => orders.find(({ orderId }) => orderId === id));
  });
  #lingering: Promise<void> | null = null;
  #singleReads = 0;

  constructor(
    load: Pick<ProcessLoad, 'isUnderPressure'>,
    read: (orderIds: readonly string[]) => Promise<readonly Order[]>,
  ) {
    this.#load = load;
    this.#read = read;
  }

  /** Returns null if the order is not recorded yet. */
  async read(orderId: string, { lingers = true }: ReadOptions = {}): Promise<Order | null> {
    const { isUnderPressure } = this.#load;
    if (!isUnderPressure && this.#singleReads < MAX_SINGLE_READS) {
      this.#singleReads += 1;
      return (await this.#read([orderId]).finally(() => (this.#singleReads -= 1)))[0] ?? null;
    }
    if (isUnderPressure && lingers)
      await (this.#lingering ??= sleep(LINGER_MS).then(() => void (this.#lingering = null)));
    return (await this.#batches.run(orderId)) ?? null;
  }
}
