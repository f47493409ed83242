/** Baskets and reservations in memory, with the rules of the booking API. Seats belong to a basket or to an order. */
import { randomUUID } from 'node:crypto';
import { SeatPicker } from '@seatlog/seating-plans';
import type {
  AcceptedReservation,
  Basket,
  BasketRequest,
  BestSeats,
  BestSeatsRequest,
  CurrentBasket,
  Extension,
  ListedOrder,
  Problem,
  ReservationRequest,
  ReservationStatus,
} from '@seatlog/contracts';
import type { HallSimulation } from './hall-simulation.ts';

const MAX_EXTENSIONS = 10;
/** Delay until an accepted order is confirmed, or a cancelled one is refunded. */
const WORKER_MS = 30;

export interface BookingOptions {
  readonly hall: HallSimulation;
  /** Duration of a hold. */
  readonly holdMs: number;
}

interface HeldBasket {
  readonly token: string;
  readonly session: string;
  seats: readonly string[];
  heldUntil: number;
  extensionsLeft: number;
  timer: NodeJS.Timeout;
}

interface Order {
  readonly session: string;
  readonly reservation: AcceptedReservation;
  status: ReservationStatus['status'];
  reason: string | null;
}

/** An error response. */
export class BookingError extends Error {
  readonly status: number;
  readonly problem: Problem;

  constructor(status: number, code: string, members: Partial<Problem> = {}) {
    super(code);
    this.status = status;
    this.problem = { code, detail: code, hint: '', ...members };
  }
}

export class BookingSimulation {
  readonly #options: BookingOptions;
  readonly #baskets = new Map<string, HeldBasket>();
  readonly #orders = new Map<string, Order>();
  readonly #responses = new Map<string, AcceptedReservation>();
  readonly #keysInFlight = new Set<string>();

  constructor(options: BookingOptions) {
    this.#options = options;
  }

  /** Accepted orders by token. */
  get orders(): ReadonlyMap<string, Pick<Order, 'reservation' | 'status'>> {
    return this.#orders;
  }

  readBasket(session: string): CurrentBasket {
    const basket = this.#basketOf(session);
    const { token = null, seats = [], heldUntil = 0, extensionsLeft = 0 } = basket ?? {};
    const priced = seats.map((seatId) => ({ seatId, price: this.#priceOf(seatId) }));
    return {
      token,
      seats: priced,
      total: this.#totalOf(seats),
      heldUntil,
      now: Date.now(),
      extensionsLeft,
      challenges: [],
    };
  }

  listOrders(session: string): ListedOrder[] {
    const { layout, plan } = this.#options.hall;
    const { eventId, name: eventName, startsAt, timeZone = 'UTC' } = plan;
    const describe = (seat: number) => {
      const { section, label: rowLabel } = layout.rowOf(seat);
      const labels = { sectionLabel: section.label, rowLabel, seatLabel: layout.labelOf(seat), standing: false };
      return { labels, description: `${section.label}, row ${rowLabel}, seat ${labels.seatLabel}` };
    };
    const own = [...this.#orders.values()].filter((order) => order.session === session).reverse();
    return own.map(({ reservation: { orderId, token, seats }, status }) => {
      const described = seats.map((seat) => ({ ...seat, ...describe(layout.seatOf(seat.seatId) ?? 0) }));
      return { orderId, token, status, eventId, eventName, startsAt, timeZone, venue: null, seats: described };
    });
  }

  #basketOf(session: string): HeldBasket | undefined {
    return [...this.#baskets.values()].find((basket) => basket.session === session);
  }

  putBasket(session: string, { seats, token }: BasketRequest): Basket {
    const { hall } = this.#options;
    const basket =
      token === undefined
        ? (this.#basketOf(session) ?? this.#createBasket(session))
        : this.#requireBasket(session, token);
    const isAvailable = (seatId: string) => basket.seats.includes(seatId) || hall.stateOf(seatId) === '.';
    const granted = seats.filter(isAvailable);
    const refused = seats.filter((seatId) => !isAvailable(seatId));
    hall.set('.', ...basket.seats.filter((seatId) => !granted.includes(seatId)));
    hall.set('h', ...granted);
    basket.seats = granted;
    if (granted.length === 0) this.#remove(basket);
    return {
      token: basket.token,
      seats: granted.map((seatId) => ({ seatId, price: this.#priceOf(seatId) })),
      refused: refused.map((seatId) => ({ seatId, state: hall.stateOf(seatId) === 's' ? 'SOLD' : 'HELD' })),
      total: this.#totalOf(granted),
      ...extensionOf(basket),
    };
  }

  pickSeats(session: string, { keep = [], token, ...wish }: BestSeatsRequest): BestSeats {
    const { hall } = this.#options;
    const replaced = this.#basketOf(session)?.seats.filter((seatId) => !keep.includes(seatId)) ?? [];
    const isFree = (seat: number) => hall.stateOf(seat) === '.' || replaced.includes(hall.layout.seatIdOf(seat));
    const picked = new SeatPicker(hall.layout).pick(wish, isFree);
    if (picked === null) throw new BookingError(409, 'NO_SEATS_AVAILABLE');
    const seats = [...keep, ...picked.seats.map((seat) => hall.layout.seatIdOf(seat))];
    return { ...this.putBasket(session, { seats, token }), together: picked.isTogether };
  }

  extendBasket(session: string, token: string): Extension {
    const basket = this.#requireBasket(session, token);
    if (basket.extensionsLeft === 0) throw new BookingError(429, 'NO_EXTENSION_LEFT');
    basket.extensionsLeft -= 1;
    this.#startTimer(basket);
    return extensionOf(basket);
  }

  async reserve(session: string, key: string, request: ReservationRequest): Promise<AcceptedReservation> {
    const replayed = this.#responses.get(key);
    if (replayed !== undefined) return replayed;
    if (this.#keysInFlight.has(key)) throw new BookingError(409, 'IDEMPOTENCY_IN_FLIGHT');
    this.#keysInFlight.add(key);
    try {
      const reservation = await this.#sell(session, request);
      this.#responses.set(key, reservation);
      return reservation;
    } finally {
      this.#keysInFlight.delete(key);
    }
  }

  async #sell(session: string, request: ReservationRequest): Promise<AcceptedReservation> {
    const { hall } = this.#options;
    const { seats, basketToken, expectedTotal, payment } = request;
    const basket = basketToken === undefined ? null : this.#requireBasket(session, basketToken);
    const taken = seats.filter((seatId) => hall.stateOf(seatId) !== '.' && basket?.seats.includes(seatId) !== true);
    if (taken.length > 0) throw new BookingError(409, 'SEAT_TAKEN', { seats: taken });
    const total = this.#totalOf(seats);
    if (expectedTotal?.amount !== total.amount) throw new BookingError(409, 'TOTAL_CHANGED', { total });
    if (total.amount > 0) await authorize(payment?.cardToken ?? 'tok_declined');
    if (basket !== null) this.#remove(basket);
    hall.set('s', ...seats);
    const reservation = this.#accept(session, seats);
    this.#settleLater(reservation.token, 'CONFIRMED', null);
    return reservation;
  }

  statusOf(token: string): ReservationStatus {
    const { reservation, status, reason } = this.#requireOrder(token);
    return {
      orderId: reservation.orderId,
      eventId: this.#options.hall.plan.eventId,
      status,
      reason,
      seats: reservation.seats.map((seat, index) => ({
        ...seat,
        status,
        reason,
        refund: ({ PENDING: null, CONFIRMED: null, CANCELLED: 'refunded', REJECTED: 'released' } as const)[status],
        admitted: false,
        source: status === 'PENDING' ? null : { partition: 3, offset: 1841 + index },
      })),
      nextPollMs: status === 'PENDING' ? 40 : null,
      ...(status === 'CONFIRMED' && { tickets: { eventName: '', when: '', where: null, name: null, tickets: [] } }),
    };
  }

  cancel(token: string): { readonly orderId: string } {
    const { reservation } = this.#requireOrder(token);
    this.#settleLater(token, 'CANCELLED', 'BUYER');
    return { orderId: reservation.orderId };
  }

  /** Replaces the decision of the worker. */
  setStatus(token: string, status: Order['status'], reason: string | null): void {
    Object.assign(this.#requireOrder(token), { status, reason });
  }

  #settleLater(token: string, status: Order['status'], reason: string | null): void {
    const order = this.#requireOrder(token);
    setTimeout(() => {
      if (status === order.status || order.status === 'REJECTED') return;
      order.status = status;
      order.reason = reason;
      if (status === 'CANCELLED') this.#options.hall.set('.', ...order.reservation.seats.map(({ seatId }) => seatId));
    }, WORKER_MS).unref();
  }

  #accept(session: string, seats: readonly string[]): AcceptedReservation {
    const token = randomUUID();
    const orderId = randomUUID();
    const reservation: AcceptedReservation = {
      orderId,
      token,
      statusUrl: `/reservations/${token}`,
      seats: seats.map((seatId) => ({ seatId, reservationId: randomUUID(), price: this.#priceOf(seatId) })),
      total: this.#totalOf(seats),
      lockedUntil: new Date(Date.now() + this.#options.holdMs).toISOString(),
      records: seats.map((seatId, index) => ({ seatId, partition: 3, offset: 1841 + index })),
    };
    this.#orders.set(token, { session, reservation, status: 'PENDING', reason: null });
    return reservation;
  }

  #createBasket(session: string): HeldBasket {
    const token = randomUUID();
    const timer = setTimeout(() => {}, 0);
    const basket = { token, session, seats: [], heldUntil: 0, extensionsLeft: MAX_EXTENSIONS, timer };
    this.#startTimer(basket);
    this.#baskets.set(token, basket);
    return basket;
  }

  #startTimer(basket: HeldBasket): void {
    const { hall, holdMs } = this.#options;
    clearTimeout(basket.timer);
    basket.heldUntil = Date.now() + holdMs;
    basket.timer = setTimeout(() => {
      hall.set('.', ...basket.seats);
      this.#remove(basket);
    }, holdMs).unref();
  }

  #remove(basket: HeldBasket): void {
    clearTimeout(basket.timer);
    this.#baskets.delete(basket.token);
  }

  #requireBasket(session: string, token: string): HeldBasket {
    const basket = this.#baskets.get(token);
    if (basket === undefined || basket.session !== session) throw new BookingError(409, 'BASKET_GONE');
    return basket;
  }

  #requireOrder(token: string): Order {
    const order = this.#orders.get(token);
    if (order === undefined) throw new BookingError(404, 'NOT_FOUND');
    return order;
  }

  #priceOf(seatId: string): AcceptedReservation['total'] {
    const { hall } = this.#options;
    return { amount: hall.layout.priceOf(hall.seatOf(seatId)), currency: hall.plan.currency };
  }

  #totalOf(seats: readonly string[]): AcceptedReservation['total'] {
    const amount = seats.reduce((sum, seatId) => sum + this.#priceOf(seatId).amount, 0);
    return { amount, currency: this.#options.hall.plan.currency };
  }
}

function extensionOf({ heldUntil, extensionsLeft }: HeldBasket): Extension {
  return { heldUntil, now: Date.now(), extensionsLeft };
}

/** The cards of the simulated payment provider. */
async function authorize(cardToken: string): Promise<void> {
  const reason = ['insufficient_funds', 'declined'].find((each) => cardToken === `tok_${each}`);
  if (reason !== undefined) throw new BookingError(402, 'PAYMENT_DECLINED', { reason });
  if (cardToken === 'tok_unavailable') throw new BookingError(503, 'PAYMENT_UNAVAILABLE');
  const [, slowMs] = /^tok_slow_(\d+)/.exec(cardToken) ?? [];
  if (slowMs !== undefined) await new Promise((resolve) => setTimeout(resolve, Number(slowMs)));
}
