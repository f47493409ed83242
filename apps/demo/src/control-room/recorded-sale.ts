/** What the control room remembers of the sale (L10, L13): its seconds, its changes, and the fate of each order. */
import { type BookingDatabase, CatalogueRepository, committedAt, OrderRepository } from '@seatlog/booking-database';
import type { KafkaClient } from '@seatlog/kafka-client';
import { AcksHistory, explain } from '@seatlog/load-tests';
import type { PaymentGateway } from '@seatlog/payments';
import type { ControlMark, EventLosses, LostOrder, SpikeSecond, StagedSale } from '@seatlog/contracts';
import { HOLD_BEFORE_KILL_MS } from './leader-faults.ts';
import { LostOrders } from './lost-orders.ts';
import { readOrderIds, readUnread } from './order-log.ts';
import type { SpikeOrder } from './spike.ts';
import type { OrderCounts } from './spike-outcome.ts';
import { type DecidedOrder, Tickets } from './tickets.ts';

const SECOND_MS = 1000;
const HISTORY_MS = 600_000;
const MAX_LISTED_LOSSES = 200;
/** A kill can lose the orders of this time before it, and with acks=0 also those until the next leader is known. */
const KILL_REACH_MS = 10_000;

type Mark = Omit<ControlMark, 'lost' | 'acks'>;
type Recorded = Pick<StagedSale, 'seconds' | 'tickets' | 'explanations' | 'marks' | 'lostCount' | 'lost'>;

export class RecordedSale {
  readonly acks = new AcksHistory();
  readonly losses: LostOrders;
  readonly tickets: Tickets;
  #seconds: readonly SpikeSecond[] = [];
  #marks: readonly Mark[] = [];

  constructor(kafka: KafkaClient, database: BookingDatabase, payments: () => Promise<PaymentGateway>) {
    this.tickets = new Tickets(
      (orderIds) => readDecisions(database, orderIds),
      (orderId) => this.losses.has(orderId),
    );
    this.losses = new LostOrders({
      readUnread: () => readUnread(kafka.admin()),
      readOrderIds: (ranges) => readOrderIds(kafka, ranges),
      // An order that was on its way during a switch counts for the weaker setting, which explains its loss.
      acksOf: ({ orderedAt, acceptedAt }) =>
        this.acks.between(orderedAt ?? acceptedAt - SECOND_MS, acceptedAt)[0] ?? null,
      orderRepository: new OrderRepository(database),
      catalogue: new CatalogueRepository(database),
      payments,
    });
  }

  read(): Recorded {
    const since = (this.#seconds.at(-1)?.at ?? 0) - HISTORY_MS;
    const reasons = new Set(this.#seconds.flatMap(({ failures }) => Object.keys(failures)));
    const lost = this.losses.all;
    const lostBySecond = Map.groupBy(lost, ({ acceptedAt }) =>
      this.#seconds.find(({ at }) => at >= acceptedAt && at < acceptedAt + KILL_REACH_MS),
    );
    return {
      seconds: this.#seconds.map((second) => ({ ...second, lost: lostBySecond.get(second)?.length ?? 0 })),
      tickets: this.tickets.seconds,
      explanations: Object.fromEntries([...reasons].map((reason) => [reason, explain(reason)])),
      marks: this.#marks.filter(({ at }) => at > since).map((mark) => ({ ...mark, ...this.#verdictOf(mark, lost) })),
      lostCount: lost.length,
      lost: lost.slice(-MAX_LISTED_LOSSES),
    };
  }

  lossesByEvent(): readonly EventLosses[] {
    return Array.from(
      Map.groupBy(this.losses.all, ({ eventId }) => eventId),
      ([eventId, orders]) => ({
        eventId,
        orders: orders.length,
        reserved: orders.reduce((sum, { payment }) => sum + (payment?.status === 'reserved' ? payment.amount : 0), 0),
      }),
    );
  }

  /** Of the orders that were accepted since a time. */
  countsSince(since: number): Omit<OrderCounts, 'accepted'> {
    const open = this.tickets.undecided.filter(
      ({ orderId, acceptedAt }) => acceptedAt >= since && !this.losses.has(orderId),
    );
    const waiting = open.filter(({ acceptedAt }) => acceptedAt < this.losses.checkedUntil).length;
    const lost = this.losses.all.filter(({ acceptedAt }) => acceptedAt >= since);
    return { lost, waiting, unchecked: open.length - waiting };
  }

  addSecond(second: SpikeSecond): void {
    this.#seconds = [...this.#seconds.filter(({ at }) => at > second.at - HISTORY_MS), second];
  }

  addOrders(orders: readonly SpikeOrder[]): void {
    this.losses.add(orders);
    this.tickets.add(orders);
  }

  /** Returns its id. */
  mark(type: ControlMark['type'], text: string): number {
    this.#marks = [...this.#marks, { id: this.#marks.length + 1, at: Date.now(), type, text }];
    return this.#marks.length;
  }

  clearChart(): void {
    this.#seconds = [];
    this.#marks = [];
    this.tickets.clearSeconds();
  }

  forgetLosses(isOfEvent: (eventId: string) => boolean): void {
    this.tickets.forget(this.losses.forget(isOfEvent));
  }

  async checkTickets(isSelling: boolean): Promise<void> {
    const isPending = this.tickets.undecided.some(({ orderId }) => !this.losses.has(orderId));
    const knownUntil = Math.min(Date.now() - SECOND_MS, isSelling ? (this.#seconds.at(-1)?.at ?? 0) : Infinity);
    const decided = await this.tickets.check(knownUntil, isSelling || isPending);
    this.losses.withdraw(decided.flatMap(({ orderId, isLost }) => (isLost ? [] : orderId)));
  }

  /** `absentBrokers` are the names of those that are paused or down. */
  async checkLosses(isSelling: boolean, absentBrokers: readonly string[]): Promise<void> {
    const latest = this.#seconds.at(-1)?.at ?? -Infinity;
    if (!this.losses.hasUnchecked && this.losses.checkedUntil > latest + 2 * SECOND_MS) return;
    await this.losses.check(isSelling ? latest - SECOND_MS : Infinity, absentBrokers);
  }

  #verdictOf(mark: Mark, lost: readonly LostOrder[]): Pick<ControlMark, 'lost' | 'acks'> {
    const wasSelling = this.#seconds.some(({ at }) => Math.abs(at - mark.at) <= 2 * SECOND_MS);
    if (mark.type !== 'kill' || !wasSelling || this.losses.checkedUntil < mark.at + SECOND_MS)
      return { lost: null, acks: [] };
    const distanceOf = ({ at }: Mark, { acceptedAt }: LostOrder): number => Math.abs(at - acceptedAt);
    const kills = this.#marks.filter(({ type }) => type === 'kill');
    const own = lost.filter(
      (order) =>
        distanceOf(mark, order) < KILL_REACH_MS &&
        kills.every((kill) => distanceOf(kill, order) >= distanceOf(mark, order)),
    );
    const acks =
      own.length === 0
        ? this.acks.between(mark.at - HOLD_BEFORE_KILL_MS, mark.at)
        : [...new Set(own.flatMap((order) => order.acks ?? []))];
    return { lost: own.length, acks };
  }
}

/** An order of a spike has one seat, so its row is its decision. */
async function readDecisions(database: BookingDatabase, orderIds: readonly string[]): Promise<readonly DecidedOrder[]> {
  const rows = await database
    .selectFrom('reservations')
    .select(['order_id', committedAt.as('at'), 'status', 'reason'])
    .where((where) => where('order_id', '=', where.fn.any(where.val([...orderIds]))))
    .execute();
  return rows.map((row) => ({
    orderId: row.order_id,
    at: row.at.getTime(),
    isConfirmed: row.status === 'CONFIRMED',
    isLost: row.reason === 'INCOMPLETE',
  }));
}
