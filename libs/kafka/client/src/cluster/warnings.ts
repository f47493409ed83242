/**
 * Reports the failures that the client retries in the background, such as a missing topic. No call rejects for them, or
 * only after a long timeout, so the application would otherwise be idle without saying why.
 */
import type { KafkaClientError } from '../errors.ts';
import type { Clock } from '../ports.ts';

/** Shorter failures are normal, for example while a topic is being created or a leader is elected. */
export const WARN_AFTER_MS = 3000;
const REPEAT_MS = 60_000;
/** Beyond this number, the oldest subject is forgotten. */
const MAX_SUBJECTS = 10_000;

export type WarningListener = (warning: KafkaClientError) => void;

export class Warnings {
  readonly #clock: Clock;
  readonly #listener: WarningListener;
  /** When the next warning is due, for each failing subject, such as `topic orders`. */
  readonly #dueAt = new Map<string, number>();

  constructor(clock: Clock, listener: WarningListener) {
    this.#clock = clock;
    this.#listener = listener;
  }

  /** Notes a failed attempt that began at `since`, and warns if the subject has been failing for long enough. */
  onFailure(subject: string, error: KafkaClientError, since: number = this.#clock.monotonic()): void {
    const now = this.#clock.monotonic();
    const dueAt = this.#dueAt.get(subject) ?? since + WARN_AFTER_MS;
    this.#dueAt.set(subject, now < dueAt ? dueAt : now + REPEAT_MS);
    if (this.#dueAt.size > MAX_SUBJECTS) this.#dueAt.delete(this.#dueAt.keys().next().value as string);
    if (now >= dueAt) this.warn(error);
  }

  onSuccess(subject: string): void {
    this.#dueAt.delete(subject);
  }

  /** The listener is called later, so that an error in it cannot interrupt the client. */
  warn(warning: KafkaClientError): void {
    void Promise.resolve(warning).then(this.#listener);
  }
}
