/** Sets the pace of an event as its operator does, and restores the previous setting at the end. */
import type { Admission, AdmissionChange } from '@seatlog/contracts';
import { errorMessage } from '@seatlog/runtime';

const TIMEOUT_MS = 10_000;
/** The highest pace or limit that a shop accepts. */
const MAX_PACE = 100_000;

export interface ControlledEvent {
  readonly bookingApiUrl: string;
  readonly eventId: string;
  readonly operatorSecret: string | undefined;
}

export class PaceControl implements AsyncDisposable {
  readonly #event: ControlledEvent;
  readonly #previous: Admission;
  readonly #onWarning: (message: string) => void;
  #latest: Admission | null = null;
  #updating: Promise<void> | null = null;

  /** Opens a queue with this pace, or with the shop's own pace for null. Throws an error that says why it cannot. */
  static async open(
    event: ControlledEvent,
    pace: number | null,
    onWarning: (message: string) => void,
  ): Promise<PaceControl> {
    if (event.operatorSecret === undefined)
      throw new Error('Only the operator can set the pace of a shop. Set OPERATOR_SECRET, or remove --pace.');
    const previous = await request(event);
    if (previous.pace === undefined)
      throw new Error('The shop is too old to take a pace. Upgrade it, or remove --pace.');
    if (previous.isPaused) throw new Error(`The queue of ${event.eventId} is paused. Resume it in the console.`);
    // Any limit keeps a queue open, as a set pace does.
    await request(event, { pace, maxPace: previous.maxPace ?? previous.defaultMaxPace ?? MAX_PACE });
    return new PaceControl(event, previous, onWarning);
  }

  private constructor(event: ControlledEvent, previous: Admission, onWarning: (message: string) => void) {
    this.#event = event;
    this.#previous = previous;
    this.#onWarning = onWarning;
  }

  /** As of the latest `update`. Null if that failed. */
  get queue(): Admission['queue'] {
    return this.#latest?.queue ?? null;
  }

  /** Reads the queue, and sets the pace if the shop has another one. The next call makes up for a slow or failed request. */
  update(pace: number | null): void {
    this.#updating ??= request(this.#event, this.#latest?.pace === pace ? undefined : { pace })
      .catch(() => null)
      .then((admission) => {
        this.#latest = admission;
        this.#updating = null;
      });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { pace, maxPace } = this.#previous;
    await this.#updating;
    await request(this.#event, { pace, maxPace }).catch((error: unknown) =>
      this.#onWarning(`! The event keeps the pace of this test, so reset it in the console. ${errorMessage(error)}`),
    );
  }
}

async function request(
  { bookingApiUrl, eventId, operatorSecret }: ControlledEvent,
  change?: AdmissionChange,
): Promise<Admission> {
  const response = await fetch(`${bookingApiUrl}/events/${eventId}/admission`, {
    headers: { authorization: `Bearer ${operatorSecret}`, 'content-type': 'application/json' },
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
