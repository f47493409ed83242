/**
 * A sale that runs while a test injects faults. It is a smaller version of the smoke sale, with impatient clients. They
 * often disconnect, and retry with the same idempotency key. Some never return. The journal of the responses shows the
 * progress.
 */
import { eventIdOf, seatLabelOf } from '@seatlog/booking';
import { type JournalEntry, Journal } from '@seatlog/audit';
import { Buyer, createSession, type Order, sessionIdOf } from '@seatlog/shop-client';
import { planSmoke, type SmokeSize, TaskRunner } from '@seatlog/demo';
import { until } from '@seatlog/local-stack';
import { CardBuyers } from './card-buyers.ts';
import { ImpatientApi } from './impatient-api.ts';
import type { SaleStack } from './sale-stack.ts';

export const saleSize: SmokeSize = {
  buyers: 24,
  seats: 240,
  contests: 12,
  buyersPerContest: 8,
  repeats: 10,
  declines: 8,
  cancellations: 24,
};

/** Number of buyers that lose a contest for a seat. All but one lose each contest. */
export const LOSERS = saleSize.contests * (saleSize.buyersPerContest - 1);
const CONNECTIONS = 64;
const DISCONNECT_ONE_IN = 4;
/** Seats of the card buyers: 6 for challenges, and 3 for each of 4 returns. */
const CHALLENGES = 6;
const CARD_SEATS = 18;
const WEBHOOK_PATIENCE_MS = 3000;
const CAPTURE_PATIENCE_MS = 10_000;

export class RunningSale {
  readonly eventId: string;
  readonly finished: Promise<void>;
  readonly cardBuyers: CardBuyers;
  readonly #journal: SaleJournal;
  readonly #taskRunner: TaskRunner;
  readonly #buyer: PersistentBuyer;
  #isFinished = false;

  private constructor(
    eventId: string,
    journal: SaleJournal,
    buyer: PersistentBuyer,
    taskRunner: TaskRunner,
    cardBuyers: CardBuyers,
    run: () => Promise<void>,
  ) {
    this.cardBuyers = cardBuyers;
    this.eventId = eventId;
    this.#journal = journal;
    this.#buyer = buyer;
    this.#taskRunner = taskRunner;
    this.finished = run().finally(() => {
      this.#isFinished = true;
    });
  }

  /** By default, the buyers use the booking API of the stack and a new event. */
  static async start(
    stack: SaleStack,
    seed: number,
    shop?: { readonly eventId: string; readonly url: string },
  ): Promise<RunningSale> {
    const eventId = shop?.eventId ?? (await stack.putOnSale());
    const rows = await stack.rows('SELECT id FROM seats WHERE event_id = $1 ORDER BY id', [eventId]);
    const seatIds = rows.map(({ id }) => String(id));
    const cardSeats = stack.endpoints.paymentSimulatorUrl === undefined ? [] : seatIds.splice(-CARD_SEATS);
    const { tasksByBuyer } = planSmoke(seatIds.slice(saleSize.buyers), saleSize, seed);
    const journal = new SaleJournal();
    const url = shop?.url ?? stack.endpoints.bookingApiUrl;
    const api = new ImpatientApi(url, CONNECTIONS, seed, DISCONNECT_ONE_IN);
    const leavingApi = new ImpatientApi(url, CONNECTIONS, seed, 1);
    const persistent = new PersistentBuyer(api, journal);
    const taskRunner = new TaskRunner(persistent, eventId, eventId);
    const cardBuyers = new CardBuyers(url, eventId);
    return new RunningSale(eventId, journal, persistent, taskRunner, cardBuyers, async () => {
      const buyers = tasksByBuyer.map(async (tasks, buyer) => {
        const middle = Math.floor(tasks.length / 2);
        for (const task of tasks.slice(0, middle)) await taskRunner.run(task);
        const session = await createSession(api);
        await orderAndLeave(leavingApi, journal, session, seatIds[buyer] ?? '');
        for (const task of tasks.slice(middle)) await taskRunner.run(task);
      });
      await Promise.all([...buyers, ...runCardBuyers(stack, cardBuyers, cardSeats)]);
      await Promise.all([api.close(), leavingApi.close(), cardBuyers.close()]);
    });
  }

  /** A cancellation is lost with the log. Its buyer sees that the ticket is still valid, and cancels again. */
  async repeatCancellations(): Promise<void> {
    const waiting = [...this.#buyer.cancelled].filter(({ orderId }) => !this.#journal.seenCancelled.has(orderId));
    await Promise.all(waiting.map((order) => this.#buyer.cancel(order)));
  }

  get isFinished(): boolean {
    return this.#isFinished;
  }

  get journal(): readonly JournalEntry[] {
    return this.#journal.entries;
  }

  get failures(): readonly string[] {
    return this.#taskRunner.failures;
  }

  get accepted(): number {
    return this.#journal.accepted.size;
  }

  get taken(): number {
    return this.#journal.taken;
  }

  get cancelled(): number {
    return this.#journal.cancelled.size;
  }

  /** Number of accepted cancellations that no buyer has seen completed yet. */
  get cancelling(): number {
    return this.#journal.cancelled.size - this.#journal.seenCancelled.size;
  }
}

function runCardBuyers(stack: SaleStack, buyers: CardBuyers, seatIds: readonly string[]): readonly Promise<void>[] {
  const settled = `SELECT count(*) FROM payments WHERE order_id = $1 AND status <> 'AUTHORIZED'`;
  const isCaptured = async (orderId: string) => (await stack.queryNumber(settled, [orderId])) > 0;
  // The API's timer would complete an order whose webhook is lost only later, possibly during the audit.
  const waitForWebhook = (orderId: string) =>
    until('a webhook', () => isCaptured(orderId), { timeoutMs: WEBHOOK_PATIENCE_MS }).catch(() => {});
  // A crash point may pause the relay until the sale is over, and no capture leaves without it.
  const waitForCapture = (orderId: string) =>
    until('a capture', () => isCaptured(orderId), { timeoutMs: CAPTURE_PATIENCE_MS }).catch(() => {});
  return seatIds.flatMap((seatId, index) => {
    if (index < CHALLENGES) return buyers.authenticate(seatId, index % 2 === 0 ? async () => {} : waitForWebhook);
    if (index % 3 !== 0) return [];
    return buyers.buyAndReturn(
      seatIds.slice(index, index + 3),
      index % 2 === 0 ? 'tok_ok' : 'tok_refund_pending',
      waitForCapture,
    );
  });
}

/** Orders one seat, because a crash can leave an order with several seats incomplete. It is then refunded. */
async function orderAndLeave(api: ImpatientApi, journal: Journal, session: string, seatId: string): Promise<void> {
  const seatIds = [seatId];
  const eventId = eventIdOf(seatId);
  const buyer = { userId: `${eventId}-leaving-${seatLabelOf(seatId)}`, eventId, idempotencyKey: 'key' };
  const response = await api.reserve({ ...buyer, session, seatIds, card: 'good' });
  if (response.status !== null) throw new Error(`unexpected response: ${response.status}`);
  const outcome = { type: 'unknown', reason: response.reason } as const;
  journal.write({ ...buyer, at: Date.now(), sessionId: sessionIdOf(session), request: 'reserve', seatIds, outcome });
}

class PersistentBuyer extends Buyer {
  readonly cancelled = new Set<Order>();

  override cancel(order: Order): Promise<boolean> {
    this.cancelled.add(order);
    return super.cancel(order);
  }
}

class SaleJournal extends Journal {
  readonly accepted = new Set<string>();
  readonly cancelled = new Set<string>();
  readonly seenCancelled = new Set<string>();
  taken = 0;

  override write(entry: JournalEntry): void {
    super.write(entry);
    if (entry.request === 'cancel' && entry.accepted) this.cancelled.add(entry.orderId);
    if (entry.request === 'status' && entry.status !== 'CONFIRMED' && this.cancelled.has(entry.orderId))
      this.seenCancelled.add(entry.orderId);
    if (entry.request !== 'reserve') return;
    if (entry.outcome.type === 'accepted') this.accepted.add(entry.outcome.orderId);
    if (entry.outcome.type === 'refused' && entry.outcome.code === 'SEAT_TAKEN') this.taken += 1;
  }
}
