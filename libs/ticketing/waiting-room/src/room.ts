/** The waiting room of one event. It has the open queue, and everything that outlives a queue. Pure. */
import type { QueueRecord, QueueRecordOf, SaleTimes } from '@seatlog/booking';
import { OLD_QUEUE_MS, Queue, TURN_MS } from './queue/queue.ts';
import { LOBBY_MS } from './calendar/sale-period.ts';
import { Setting } from './pace/setting.ts';
import type { ShopCapacity } from './admission/shop-capacity.ts';

const MAX_CLOCK_DIFFERENCE_MS = 2000;

export class Room {
  readonly eventId: string;
  readonly shopCapacity: ShopCapacity;
  readonly setting: Setting;
  #queue: Queue | undefined;
  /** When the open queue was opened, or the first of the queues whose buyers it has taken over. */
  #openSince = 0;
  #activeAt = 0;
  /** The latest transition, with the times of the sale that its writer knew. */
  #transition: { readonly sale: SaleTimes; readonly at: number } | null = null;
  /** The recent turns of closed queues that no order has used, by session. */
  readonly #keptTurns = new Map<string, { endsAt: number; readonly openSince: number }>();

  constructor(eventId: string, shopCapacity: ShopCapacity, setting = new Setting()) {
    this.eventId = eventId;
    this.shopCapacity = shopCapacity;
    this.setting = setting;
  }

  get queue(): Queue | undefined {
    return this.#queue;
  }

  get isPaused(): boolean {
    return this.setting.control.isPaused || this.shopCapacity.setting.control.isPaused;
  }

  /** Whether a setting applies that no visitor may pass, so that one visitor is enough to open a queue (Q12). */
  get isControlled(): boolean {
    return this.setting.isSet || this.isPaused;
  }

  /** The times of the sale at the latest transition. */
  get lastKnownSale(): SaleTimes | undefined {
    return this.#transition?.sale;
  }

  /**
   * Returns the times that a process must follow if it has read `own` from the database at `readAt`. Processes learn of
   * a change at different moments, and one that is behind would otherwise undo the transitions of the others.
   */
  saleTimes(own: SaleTimes, readAt: number): SaleTimes {
    if (this.#transition === null) return own;
    const { sale, at } = this.#transition;
    // The revision alone is not enough, because a restored database can have a lower one.
    return own.revision < sale.revision && readAt < at + MAX_CLOCK_DIFFERENCE_MS ? sale : own;
  }

  /** Whether the buyer's turn has outlasted its queue. */
  keepsTurn(sessionId: string, now: number): boolean {
    return now < (this.#keptTurns.get(sessionId)?.endsAt ?? 0);
  }

  /** Whether the buyer may have a basket or a payment to finish. */
  wasInShop(sessionId: string): boolean {
    return this.#keptTurns.has(sessionId) || (this.#queue?.wasInShop(sessionId) ?? false);
  }

  /** Whether no process has written anything for the queue for a long time. */
  isDeserted(now: number): boolean {
    return now - this.#activeAt > OLD_QUEUE_MS;
  }

  /** The time of the first record that a starting process needs to restore the places and turns; Infinity for none. */
  neededSince(now: number): number {
    let since = this.#queue === undefined ? Infinity : this.#openSince;
    for (const { endsAt, openSince } of this.#keptTurns.values()) if (now < endsAt) since = Math.min(since, openSince);
    return since;
  }

  apply(record: QueueRecord): void {
    if (record.type === 'Controlled') return this.#control(record);
    if (record.type === 'Opened') return this.#open(record);
    if (this.#queue?.id !== record.queueId) return;
    this.#activeAt = record.at;
    if (record.type === 'Closed') return this.#close(record);
    if (record.type === 'Drawn' && this.#queue.state === 'lobby') this.#noteTransition(record);
    if (record.type === 'Ordered') this.#keptTurns.delete(record.sessionId);
    this.#queue.apply(record);
  }

  /** Moves the times that a wrong clock has put into the future back to the present. */
  rewind(now: number): void {
    this.#queue?.rewind(now);
    this.#activeAt = Math.min(this.#activeAt, now);
    this.#transition &&= { ...this.#transition, at: Math.min(this.#transition.at, now) };
  }

  #control({ control, isRepeated, at }: QueueRecordOf<'Controlled'>): void {
    if (isRepeated) return this.setting.repeat(control, at);
    this.setting.change(control, at);
    const isInEffect = this.#queue !== undefined || this.setting === this.shopCapacity.setting;
    if (control.pace !== undefined && isInEffect) this.shopCapacity.pace.forgetOverload();
  }

  #open(record: QueueRecordOf<'Opened'>): void {
    const { queueId, replaces, control, sale, at } = record;
    if (control !== undefined) this.setting.repeat(control, at);
    const previous = this.#queue;
    const isSuccessor = previous !== undefined && previous.id === replaces;
    // Retention can delete the first of two competing records. Nobody closes the queue that the second one then opens.
    // Release 0.8.0 also replaces an old queue in this way.
    if (previous !== undefined && !isSuccessor && queueId - previous.id <= OLD_QUEUE_MS) return;
    if (isSuccessor) this.#keepTurns(at);
    else this.#openSince = queueId;
    if (record.draw !== null) this.#endKeptTurns();
    this.#queue = new Queue(record, this.setting, this.shopCapacity.purchases);
    this.#activeAt = at;
    this.#noteTransition(record);
    if (!isSuccessor) return;
    for (const visitor of previous.presentSince((sale?.startsAt ?? at) - LOBBY_MS, at))
      this.#queue.apply({ type: 'Joined', eventId: this.eventId, queueId, at, ...visitor });
  }

  #close(record: QueueRecordOf<'Closed'>): void {
    this.#keepTurns(record.at);
    // A turn is valid only for its own start of the sale.
    if (record.sale !== undefined) this.#endKeptTurns();
    this.#noteTransition(record);
    this.#queue = undefined;
  }

  #noteTransition({ sale, at }: QueueRecordOf<'Opened' | 'Drawn' | 'Closed'>): void {
    if (sale !== undefined) this.#transition = { sale, at };
  }

  /** A turn that has just ended is kept too, because its basket can last longer. */
  #keepTurns(now: number): void {
    for (const [sessionId, endsAt] of this.#queue?.unusedTurns ?? [])
      this.#keptTurns.set(sessionId, { endsAt: Math.min(endsAt, now + TURN_MS), openSince: this.#openSince });
    for (const [sessionId, { endsAt }] of this.#keptTurns)
      if (endsAt < now - TURN_MS) this.#keptTurns.delete(sessionId);
  }

  #endKeptTurns(): void {
    for (const turn of this.#keptTurns.values()) turn.endsAt = 0;
  }
}
