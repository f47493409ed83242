/**
 * Finds the accepted orders that the brokers have lost (L13). Time alone proves nothing, because the workers may be
 * behind. An order is lost if the database lacks it although the workers have read the log up to a later moment.
 */
import { reservationEvents } from '@seatlog/booking';
import type { BookingRepository } from '@seatlog/booking-database';
import type { Admin } from '@seatlog/kafka-client';
import type { AcceptedOrder } from '@seatlog/load-tests/levels/sale/generator';
import type { PaymentGateway, ProviderPayment } from '@seatlog/payments';
import type { LostOrder } from '@seatlog/view-contracts';

const WORKER_GROUP = 'db-writer';
/** With acks=1, an accepted record is above the high watermark until the followers have fetched it. */
const REPLICATION_MS = 2000;
/** A payment is authorized at most this long before its order is accepted. */
const REQUEST_MS = 15_000;
const TIMEOUT_MS = 3000;

type Order = Pick<AcceptedOrder, 'orderId' | 'acceptedAt' | 'seatIds'>;

export interface LossSources {
  readonly admin: Pick<Admin, 'describeTopics' | 'listOffsets' | 'fetchOffsets'>;
  readonly bookings: Pick<BookingRepository, 'findRecordedOrders' | 'findSeats'>;
  readonly payments: () => Promise<Pick<PaymentGateway, 'list'>>;
}

/** The high watermarks at a moment, by partition. */
interface Barrier {
  readonly at: number;
  readonly ends: readonly number[];
}

export class LostOrders {
  /** The fate of all orders that were accepted before this time is known. */
  checkedUntil = 0;
  readonly #sources: LossSources;
  readonly #open = new Map<string, Order>();
  readonly #lost = new Map<string, LostOrder>();
  #barrier: Barrier | null = null;
  #stalledAt = 0;

  constructor(sources: LossSources) {
    this.#sources = sources;
  }

  /** Oldest first. */
  get all(): readonly LostOrder[] {
    return [...this.#lost.values()].sort((one, other) => one.acceptedAt - other.acceptedAt);
  }

  add(orders: readonly Order[]): void {
    for (const order of orders) this.#open.set(order.orderId, order);
  }

  clear(): void {
    this.#lost.clear();
  }

  /** `add` has all orders up to `knownUntil`. `absentBrokers` are the names of those that are paused or down. */
  async check(knownUntil: number, absentBrokers: readonly string[]): Promise<void> {
    const { admin, bookings } = this.#sources;
    this.#barrier ??= await this.#readEnds(absentBrokers);
    if (this.#barrier === null) return;
    const { at, ends } = this.#barrier;
    const committed = await admin.fetchOffsets(WORKER_GROUP, { timeoutMs: TIMEOUT_MS });
    const offsetOf = (index: number): number =>
      committed.find(({ topic, partition }) => topic === reservationEvents.name && partition === index)?.offset ?? 0;
    if (ends.some((end, partition) => offsetOf(partition) < end)) return;
    const until = Math.min(knownUntil, at - REPLICATION_MS);
    const due = [...this.#open.values()].filter(({ acceptedAt }) => acceptedAt < until);
    // A follower that was merely slow can still bring an order back.
    const recorded = await bookings.findRecordedOrders([...due.map(({ orderId }) => orderId), ...this.#lost.keys()]);
    const missing = due.filter(({ orderId }) => !recorded.has(orderId));
    const seats = await bookings.findSeats(missing.flatMap(({ seatIds }) => seatIds));
    for (const { orderId, acceptedAt, seatIds } of missing) {
      const places = seatIds.flatMap((seatId) => seats.get(seatId) ?? []).map(placeOf);
      this.#lost.set(orderId, { orderId, acceptedAt, place: places.join(', '), payment: null });
    }
    for (const { orderId } of due) this.#open.delete(orderId);
    for (const orderId of recorded) this.#lost.delete(orderId);
    this.checkedUntil = until;
    this.#barrier = null;
  }

  /** Asks the provider about the payments that can still change, or with `onlyNew` about those never seen. */
  async readPayments(onlyNew: boolean): Promise<void> {
    const times = this.all
      .filter(({ payment }) => payment === null || (!onlyNew && payment.status === 'reserved'))
      .map(({ acceptedAt }) => acceptedAt);
    // Lists each failover's seconds, and not all payments between two failovers.
    let to = -Infinity;
    for (const time of times) {
      if (time <= to) continue;
      to = times.findLast((later) => later < time + REQUEST_MS) ?? time;
      for await (const payment of (await this.#sources.payments()).list({ from: time - REQUEST_MS, to: to + 1000 })) {
        const order = this.#lost.get(payment.orderId ?? '');
        if (order !== undefined) this.#lost.set(order.orderId, { ...order, payment: moneyOf(payment) });
      }
    }
  }

  /** Returns null while an absent replica holds a high watermark back, and shortly afterwards. */
  async #readEnds(absentBrokers: readonly string[]): Promise<Barrier | null> {
    const { admin } = this.#sources;
    const [at, topic, options] = [Date.now(), reservationEvents.name, { timeoutMs: TIMEOUT_MS }];
    const [description] = await admin.describeTopics([topic], options);
    const isr = description?.partitions.flatMap((partition) => partition.isr) ?? [];
    if (isr.some((id) => absentBrokers.includes(`broker-${id}`))) this.#stalledAt = Date.now();
    if (at - this.#stalledAt < REPLICATION_MS) return null;
    const partitions = (description?.partitions ?? []).map((_, partition) => ({ topic, partition }));
    return { at, ends: (await admin.listOffsets(partitions, 'latest', options)).map(({ offset }) => offset ?? 0) };
  }
}

function placeOf({
  sectionLabel,
  rowLabel,
  seatLabel,
}: Readonly<Record<'sectionLabel' | 'rowLabel' | 'seatLabel', string>>): string {
  return `${sectionLabel} ${[rowLabel, seatLabel].filter((label) => label !== '').join('-')}`.trim();
}

function moneyOf({ status, amount, currency }: ProviderPayment): LostOrder['payment'] {
  return {
    amount,
    currency,
    status: status === 'captured' ? 'charged' : status === 'cancelled' ? 'released' : 'reserved',
  };
}
