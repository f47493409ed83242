/**
 * Sessions of the brokers at the active controller. A session stays alive for `broker.session.timeout.ms` after each
 * heartbeat. Pure: the caller passes the time of the monotonic clock.
 *
 *     `open`      starts a session: a broker registers, or another controller takes over
 *     `touch`   a heartbeat renews the session
 *     `extend`    the controller itself was stalled, so no session may expire because of that (F27)
 *     `expire`    the broker has crashed or is unreachable, so its session ends before the timeout
 *     `close`     the broker was fenced or unregistered
 *
 * A session belongs to one broker epoch, so that requests of an earlier incarnation cannot keep a later one alive.
 */
import type { BrokerCapacities, BrokerCapacity } from '@seatlog/metadata-quorum';
import type { Failure } from '../network/process-watch.ts';

export interface ExpiredSession {
  readonly brokerId: number;
  readonly brokerEpoch: number;
  /** Null if the session has timed out. */
  readonly failure: Failure | null;
}

interface Session {
  readonly brokerEpoch: number;
  lastContactMs: number;
  failure: Failure | null;
  /** Whether the session was opened for the previous controller, and the broker has not contacted this one. */
  isInherited: boolean;
  /** Metadata offset of the last heartbeat; -1 before the first. */
  metadataOffset: number;
  /** End offset of the metadata log when the controlled shutdown began; null if none is in progress. */
  shutdownOffset: number | null;
  capacity?: BrokerCapacity;
}

export class BrokerSessions {
  readonly #timeoutMs: number;
  readonly #sessions = new Map<number, Session>();

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  /** Only renews a session with the same epoch, because a registration may be sent twice. */
  open(brokerId: number, brokerEpoch: number, now: number, isInherited = false): void {
    const session = this.#sessions.get(brokerId);
    if (session?.brokerEpoch === brokerEpoch) session.lastContactMs = now;
    else {
      this.#sessions.set(brokerId, {
        brokerEpoch,
        lastContactMs: now,
        failure: null,
        isInherited,
        metadataOffset: -1,
        shutdownOffset: null,
      });
    }
  }

  touch(brokerId: number, brokerEpoch: number, metadataOffset: number, now: number): void {
    this.open(brokerId, brokerEpoch, now);
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return;
    session.metadataOffset = Math.max(session.metadataOffset, metadataOffset);
    session.failure = null;
    session.isInherited = false;
  }

  setCapacity(brokerId: number, capacity: BrokerCapacity): void {
    const session = this.#sessions.get(brokerId);
    if (session !== undefined) session.capacity = capacity;
  }

  get capacities(): BrokerCapacities {
    return new Map(
      [...this.#sessions].flatMap(([id, { capacity }]) => (capacity === undefined ? [] : [[id, capacity]])),
    );
  }

  expire(failureOf: (brokerId: number, brokerEpoch: number) => Failure | null): void {
    for (const [brokerId, session] of this.#sessions) session.failure ??= failureOf(brokerId, session.brokerEpoch);
  }

  isInherited(brokerId: number): boolean {
    return this.#sessions.get(brokerId)?.isInherited === true;
  }

  close(brokerId: number, brokerEpoch: number): void {
    if (this.#sessions.get(brokerId)?.brokerEpoch === brokerEpoch) this.#sessions.delete(brokerId);
  }

  extend(milliseconds: number): void {
    for (const session of this.#sessions.values()) session.lastContactMs += milliseconds;
  }

  isAlive(brokerId: number, brokerEpoch: number, now: number): boolean {
    const session = this.#sessions.get(brokerId);
    return session?.brokerEpoch === brokerEpoch && !this.#isExpired(session, now);
  }

  /** Time at which the next session expires; Infinity without sessions. */
  get nextExpiry(): number {
    const contacts = [...this.#sessions.values()].map(({ lastContactMs }) => lastContactMs);
    return Math.min(...contacts) + this.#timeoutMs;
  }

  /** Time of the last contact, by broker id. */
  get lastContacts(): ReadonlyMap<number, number> {
    return new Map(Array.from(this.#sessions, ([brokerId, { lastContactMs }]) => [brokerId, lastContactMs]));
  }

  expired(now: number): readonly ExpiredSession[] {
    return [...this.#sessions]
      .filter(([, session]) => this.#isExpired(session, now))
      .map(([brokerId, { brokerEpoch, failure }]) => ({ brokerId, brokerEpoch, failure }));
  }

  /** Returns true if a later heartbeat overtook this one: a broker's metadata offset never decreases. */
  isStale(brokerId: number, metadataOffset: number): boolean {
    return metadataOffset < (this.#sessions.get(brokerId)?.metadataOffset ?? -1);
  }

  /** Records the offset on the first call during a shutdown; later calls return the recorded offset. */
  controlledShutdownOffset(brokerId: number, offset: number): number {
    const session = this.#sessions.get(brokerId);
    if (session === undefined) return offset;
    session.shutdownOffset ??= offset;
    return session.shutdownOffset;
  }

  /** Returns true if each of these brokers has reported at least this metadata offset. */
  haveReached(brokerIds: readonly number[], offset: number): boolean {
    return brokerIds.every((brokerId) => (this.#sessions.get(brokerId)?.metadataOffset ?? -1) >= offset);
  }

  #isExpired(session: Session, now: number): boolean {
    return session.failure !== null || now - session.lastContactMs >= this.#timeoutMs;
  }
}
