/** Sets the pace of a sale as its operator does, and restores the previous settings at the end. */
import type { Admission, AdmissionChange } from '@seatlog/contracts';
import { errorMessage } from '@seatlog/runtime';
import type { SaleSecond } from './pace-step.ts';

const TIMEOUT_MS = 10_000;
/** The highest pace or limit that a shop accepts. */
const MAX_PACE = 100_000;
const SHOP_PATH = '/admission';
/** These hold back one queue, and leave its turns to the others. */
const EVENT_LIMITS: readonly unknown[] = ['seats', 'shoppers', 'operator'];

export interface ControlledSale {
  readonly bookingApiUrl: string;
  readonly eventIds: readonly string[];
  readonly operatorSecret?: string | undefined;
}

export class PaceControl implements AsyncDisposable {
  /** As of the latest `update`. Null if that failed. */
  queue: SaleSecond['queue'] = null;
  readonly #sale: ControlledSale;
  readonly #onWarning: (message: string) => void;
  readonly #eventPaths: Set<string>;
  /** The settings to restore, by their path. */
  readonly #previous = new Map<string, AdmissionChange>();
  /** Of the setting that gets the pace. */
  #path = SHOP_PATH;
  /** Undefined if it is unknown. */
  #pace: number | null | undefined;
  #updating: Promise<void> | null = null;

  /** Opens the queues with this pace, or with the shop's own pace for null. Throws an error that says why it cannot. */
  static async open(
    sale: ControlledSale,
    pace: number | null,
    onWarning: (message: string) => void,
  ): Promise<PaceControl> {
    if (sale.operatorSecret === undefined)
      throw new Error('Only the operator can set the pace of a shop. Set OPERATOR_SECRET, or remove --pace.');
    await using onFailure = new AsyncDisposableStack();
    const control = onFailure.use(new PaceControl(sale, onWarning));
    await control.#open(pace);
    onFailure.move();
    return control;
  }

  private constructor(sale: ControlledSale, onWarning: (message: string) => void) {
    this.#sale = sale;
    this.#onWarning = onWarning;
    this.#eventPaths = new Set(sale.eventIds.map(pathOf));
  }

  /** Reads the queue, and sets the pace if the shop has another one. The next call makes up for a slow or failed request. */
  update(pace: number | null): void {
    this.#updating ??= this.#update(pace)
      .catch(() => null)
      .then((queue) => {
        this.queue = queue;
        this.#updating = null;
      });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#updating;
    const results = await Promise.allSettled(
      Array.from(this.#previous, ([path, setting]) => this.#request(path, setting)),
    );
    const failure = results.find((result) => result.status === 'rejected');
    if (failure !== undefined)
      this.#onWarning(
        `! The shop keeps settings of this test, so reset them in the console. ${errorMessage(failure.reason)}`,
      );
  }

  /** The shop's pace also applies to its real events. A single date therefore gets its own, unless the shop's is in the way. */
  async #open(pace: number | null): Promise<void> {
    const { eventIds } = this.#sale;
    const isTour = eventIds.length > 1;
    const shop = await this.#request(SHOP_PATH);
    if (shop.isPaused) throw new Error('The queues of the shop are paused. Resume them in the console.');
    if (isTour || (shop.pace ?? shop.defaultPace ?? Infinity) < (pace ?? Infinity)) {
      this.#previous.set(SHOP_PATH, { pace: shop.pace });
      await this.#request(SHOP_PATH, { pace });
    } else this.#path = pathOf(eventIds[0] ?? '');
    for (const eventId of eventIds) await this.#openQueue(eventId, this.#path === SHOP_PATH ? null : pace);
  }

  async #openQueue(eventId: string, pace: number | null): Promise<void> {
    const previous = await this.#request(pathOf(eventId));
    if (previous.isPaused) throw new Error(`The queue of ${eventId} is paused. Resume it in the console.`);
    this.#previous.set(pathOf(eventId), { pace: previous.pace, maxPace: previous.maxPace });
    // Any limit keeps a queue open, as a set pace does.
    await this.#request(pathOf(eventId), { pace, maxPace: previous.maxPace ?? previous.defaultMaxPace ?? MAX_PACE });
  }

  async #update(pace: number | null): Promise<SaleSecond['queue']> {
    const change = this.#pace === pace ? undefined : { pace };
    this.#pace = undefined;
    const { queue, ...setting } = await this.#request(this.#path, change);
    this.#pace = setting.pace;
    if (queue === null || this.#path !== SHOP_PATH || queue.waiting === 0) return queue;
    return { pace: queue.pace, limit: (await this.#limitOfEvents()) ?? queue.limit };
  }

  /** Returns null if the fans of some date wait only for the shop. That date stays first, so one request is usually enough. */
  async #limitOfEvents(): Promise<string | null> {
    let found: string | null = null;
    for (const path of Array.from(this.#eventPaths)) {
      const { queue, defaultPace } = await this.#request(path);
      if (queue !== null && queue.waiting > 0) {
        const limit = queue.pace === defaultPace ? 'operator' : queue.limit;
        if (!EVENT_LIMITS.includes(limit)) return null;
        // The seats have run out only if they have on all dates.
        if (found === null || found === 'seats') found = limit;
      }
      this.#eventPaths.delete(path);
      this.#eventPaths.add(path);
    }
    return found;
  }

  async #request(path: string, change?: AdmissionChange): Promise<Admission> {
    const response = await fetch(this.#sale.bookingApiUrl + path, {
      headers: { authorization: `Bearer ${this.#sale.operatorSecret}`, 'content-type': 'application/json' },
      signal: AbortSignal.timeout(TIMEOUT_MS),
      ...(change && { method: 'POST', body: JSON.stringify(change) }),
    });
    if (response.ok) return (await response.json()) as Admission;
    await response.body?.cancel();
    const hint = [401, 403].includes(response.status)
      ? 'OPERATOR_SECRET is its secret'
      : 'it is up to date, and that its WAITING_ROOM is not off';
    throw new Error(`The shop refused the pace with status ${response.status}. Check that ${hint}.`);
  }
}

function pathOf(eventId: string): string {
  return `/events/${eventId}/admission`;
}
