/**
 * Finds the accepted orders that the brokers have lost (L13). Time alone proves nothing, because the workers may be
 * behind. An order is lost if it is neither in the database nor in the part of the log that the workers have not read.
 *
 * Only the orders of the control room's spikes are followed.
 */
import type { OrderRepository, CatalogueRepository } from '@seatlog/booking-database';
import type { PaymentGateway, ProviderPayment } from '@seatlog/payments';
import type { Acks } from '@seatlog/view-contracts';
import type { LostOrder } from '@seatlog/contracts';
import type { UnreadLog, UnreadRange } from './order-log.ts';
import type { SpikeOrder } from './spike.ts';

/** With acks=1, an accepted record is above the high watermark until the followers have fetched it. */
const REPLICATION_MS = 2000;
/** A payment is authorized at most this long before its order is accepted. */
const REQUEST_MS = 15_000;
/** The log is searched for a lost order for this long. Later, only its row in the database withdraws the loss. */
const RETURN_MS = 30_000;

export interface LossSources {
  readonly readUnread: () => Promise<UnreadLog>;
  readonly readOrderIds: (ranges: readonly UnreadRange[]) => Promise<readonly string[]>;
  readonly acksOf: (order: SpikeOrder) => Acks | null;
  readonly orderRepository: Pick<OrderRepository, 'findRecordedOrders'>;
  readonly catalogue: Pick<CatalogueRepository, 'findSeats'>;
  readonly payments: () => Promise<Pick<PaymentGateway, 'list'>>;
}

export class LostOrders {
  /** Each order that was accepted before this time is either in the log, or listed as lost. */
  checkedUntil = 0;
  readonly #sources: LossSources;
  readonly #open = new Map<string, SpikeOrder>();
  readonly #lost = new Map<string, LostOrder>();
  /** Orders that were read in the log and are not checked yet, and the offsets up to which it was read. */
  readonly #inLog = new Set<string>();
  #readTo: readonly number[] = [];
  #stalledAt = 0;

  constructor(sources: LossSources) {
    this.#sources = sources;
  }

  /** Oldest first. */
  get all(): readonly LostOrder[] {
    return [...this.#lost.values()].sort((one, other) => one.acceptedAt - other.acceptedAt);
  }

  get hasUnchecked(): boolean {
    return this.#open.size > 0;
  }

  has(orderId: string): boolean {
    return this.#lost.has(orderId);
  }

  add(orders: readonly SpikeOrder[]): void {
    for (const order of orders) this.#open.set(order.orderId, order);
  }

  /** A follower that was merely slow can still bring an order back. */
  withdraw(orderIds: readonly string[]): void {
    for (const orderId of orderIds) this.#lost.delete(orderId);
  }

  /** Returns the ids of the lost orders of those events. */
  forget(isOfEvent: (eventId: string) => boolean): readonly string[] {
    const orderIds = this.all.filter(({ eventId }) => isOfEvent(eventId)).map(({ orderId }) => orderId);
    this.withdraw(orderIds);
    return orderIds;
  }

  /** `add` has all orders up to `knownUntil`. `absentBrokers` are the names of those that are paused or down. */
  async check(knownUntil: number, absentBrokers: readonly string[]): Promise<void> {
    const { orderRepository, catalogue, readUnread, acksOf } = this.#sources;
    const at = Date.now();
    // Before the rows are read, because the workers write the rows before they commit.
    const { ranges, inSync } = await readUnread();
    // An absent replica holds a high watermark back, until shortly after it has left the ISR.
    if (inSync.some((id) => absentBrokers.includes(`broker-${id}`))) this.#stalledAt = Date.now();
    if (at - this.#stalledAt < REPLICATION_MS) return;
    const until = Math.min(knownUntil, at - REPLICATION_MS);
    const due = [...this.#open.values()].filter(({ acceptedAt }) => acceptedAt < until);
    const recorded = await orderRepository.findRecordedOrders(due.map(({ orderId }) => orderId));
    const isMissing = ({ orderId }: SpikeOrder): boolean => !recorded.has(orderId) && !this.#inLog.has(orderId);
    const canReturn = this.all.some(({ acceptedAt }) => acceptedAt > at - RETURN_MS);
    if (due.some(isMissing) || canReturn) await this.#readLog(ranges);
    const missing = due.filter(isMissing);
    const seats = await catalogue.findSeats(missing.flatMap(({ seatIds }) => seatIds));
    for (const order of missing) {
      const { orderId, eventId, eventName, acceptedAt, seatIds } = order;
      const places = seatIds.flatMap((seatId) => seats.get(seatId) ?? []).map(placeOf);
      const place = places.join(', ');
      this.#lost.set(orderId, { orderId, eventId, eventName, acceptedAt, acks: acksOf(order), place, payment: null });
    }
    for (const { orderId } of due) {
      this.#open.delete(orderId);
      this.#inLog.delete(orderId);
    }
    this.checkedUntil = until;
    if (this.#open.size > 0) return;
    this.#inLog.clear();
    this.#readTo = [];
  }

  async #readLog(ranges: readonly UnreadRange[]): Promise<void> {
    const unseen = ranges.map((range) => ({
      ...range,
      from: Math.max(range.from, this.#readTo[range.partition] ?? 0),
    }));
    const orderIds = await this.#sources.readOrderIds(unseen);
    for (const orderId of orderIds) this.#inLog.add(orderId);
    this.withdraw(orderIds);
    this.#readTo = ranges.map(({ to }) => to);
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
