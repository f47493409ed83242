/**
 * Tracks the brokers' sessions while this node is the active controller, fences brokers that have crashed or whose
 * session timed out, and runs preferred leader elections.
 *
 * All state belongs to one controller term. A new term opens a fresh session for each unfenced broker, because this
 * node cannot know which heartbeats the previous controller received. The only exception is the broker that was the
 * previous controller itself. Outside a term, all requests fail with NOT_CONTROLLER.
 *
 * Unlike Kafka, the session of that broker counts from its last contact with the quorum, so that its partitions get new
 * leaders within the session timeout. A crashed broker in this process can register again immediately, because the lock
 * on the log directory proves that the old process is gone.
 *
 * Also unlike Kafka, a crash ends a session at once. It takes both: `CrashDetector` has seen the process end, and the
 * connection of its last heartbeat is closed. The fence is the same as after a timeout, so a mistaken one costs no
 * committed record, and the broker's next heartbeat lifts it.
 */
import {
  bootstrapRecords,
  type BrokerCapacities,
  type BrokerCapacity,
  type BrokerRegistration,
  type BrokerResponse,
  type BrokerRegistrationRequest,
  type WriteOutcome,
  type MetadataImage,
  type ConfigSchema,
  type ControllerResult,
  fenceBroker,
  unfencedBrokers,
  registerBroker,
} from '@seatlog/metadata-quorum';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { Cancel, Clock, Timers } from '@seatlog/runtime';
import type { BrokerConfig } from '../config/broker-config.ts';
import { initialCredentialRecords } from '../config/initial-credentials.ts';
import type { Logger } from '../logger.ts';
import { notController } from '../raft/active-controller.ts';
import type { ControllerTerm, MetadataQuorum } from '../raft/metadata-quorum.ts';
import { BrokerSessions, type ExpiredSession } from './broker-sessions.ts';
import type { CrashDetector } from './crash-detector.ts';
import { LeaderRebalancer } from './leader-rebalancer.ts';
import { decideHeartbeat, type Heartbeat, type HeartbeatResponse } from './heartbeat-decision.ts';

/** Maximum interval between session checks; a quarter of the session timeout if that is shorter. */
const SESSION_CHECK_MS = 500;
const MIN_CHECK_MS = 10;

export const CRASH_MESSAGE = 'Fencing broker: its process has ended';

export interface ActiveControllerOptions {
  readonly quorum: MetadataQuorum;
  readonly crashes: Pick<CrashDetector, 'onEnded' | 'stateOf' | 'signOfLife'>;
  readonly config: BrokerConfig;
  readonly schema: ConfigSchema;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly log: Logger;
}

interface ActiveTerm {
  readonly term: ControllerTerm;
  readonly sessions: BrokerSessions;
}

export class ActiveControllerService {
  readonly #options: ActiveControllerOptions;
  readonly #checkMs: number;
  readonly #balance: LeaderRebalancer;
  readonly #unsubscribe: () => void;
  #active: ActiveTerm | null = null;
  #cancelCheck: Cancel | null = null;

  constructor(options: ActiveControllerOptions) {
    this.#options = options;
    this.#checkMs = Math.min(SESSION_CHECK_MS, options.config.values['broker.session.timeout.ms'] / 4);
    this.#balance = new LeaderRebalancer(options);
    options.crashes.onEnded(() => this.#fenceCrashedBrokers());
    this.#unsubscribe = options.quorum.onTerm({
      termBegan: (term) => this.#begin(term),
      termEnded: () => this.#end(),
    });
  }

  /** Undefined unless this node is the active controller. */
  get lastContacts(): ReadonlyMap<number, number> | undefined {
    return this.#active?.sessions.lastContacts;
  }

  /** What the brokers with a session have reported to this controller. */
  get capacities(): BrokerCapacities {
    return this.#active?.sessions.capacities ?? new Map();
  }

  stop(): void {
    this.#unsubscribe();
    this.#end();
  }

  /** Registers a broker process. Fails while another process with the same broker id has a live session. */
  register(request: BrokerRegistrationRequest, done: (outcome: WriteOutcome<BrokerResponse>) => void): void {
    const { schema, clock, quorum, log } = this.#options;
    this.#change(({ sessions }, image) => {
      const now = clock.monotonic();
      const existing = image.brokers.get(request.brokerId);
      if (existing !== undefined && this.#isRestartOf(existing, request)) sessions.expire((id) => id === existing.id);
      // A broker with this node's id runs in this process, because the lock on the log directory excludes any other.
      const sessionAlive =
        request.brokerId !== quorum.nodeId &&
        existing !== undefined &&
        sessions.isAlive(existing.id, existing.epoch, now);
      const decision = registerBroker(image, request, { schema, hasActiveSession: sessionAlive });
      const { errorCode, errorMessage, brokerEpoch } = decision.response;
      if (errorCode === ErrorCode.NONE) sessions.open(request.brokerId, brokerEpoch, now);
      log.info(errorCode === ErrorCode.NONE ? 'Registered broker' : 'Rejected broker registration', {
        brokerId: request.brokerId,
        incarnationId: request.incarnationId,
        brokerEpoch,
        ...(errorMessage === null ? {} : { errorMessage }),
      });
      return decision;
    }, done);
  }

  heartbeat(
    heartbeat: Heartbeat & Partial<BrokerCapacity> & { readonly isConnected: () => boolean },
    done: (outcome: WriteOutcome<HeartbeatResponse>) => void,
  ): void {
    const { schema, clock, crashes, log } = this.#options;
    const { brokerId, brokerEpoch, currentMetadataOffset, maxReplicas = -1, isDiskFull = false } = heartbeat;
    crashes.signOfLife(brokerId, brokerEpoch);
    this.#change(({ sessions }, image) => {
      if (image.brokers.get(brokerId)?.epoch === brokerEpoch) {
        sessions.touch(brokerId, brokerEpoch, currentMetadataOffset, clock.monotonic(), heartbeat.isConnected);
        sessions.setCapacity(brokerId, { maxReplicas, isDiskFull });
      }
      const decision = decideHeartbeat(image, heartbeat, sessions, schema);
      if (decision.records.length > 0) {
        const { isFenced, shouldShutDown } = decision.response;
        log.info('Broker state changed', {
          brokerId,
          brokerEpoch,
          isFenced,
          wantShutDown: heartbeat.wantShutDown,
          shouldShutDown,
        });
      }
      return decision;
    }, done);
  }

  /**
   * A broker can restart before its address is checked, or behind a proxy that accepts every connection. The lock on
   * its log directory then proves the end of the old process. The closed connections rule out a copy of that directory.
   */
  #isRestartOf(existing: BrokerRegistration, { incarnationId, logDirs }: BrokerRegistrationRequest): boolean {
    return (
      incarnationId !== existing.incarnationId &&
      logDirs.some((directoryId) => existing.logDirs.includes(directoryId)) &&
      this.#options.crashes.stateOf(existing.id, existing.epoch) !== 'unknown'
    );
  }

  #change<Response>(
    decide: (active: ActiveTerm, image: MetadataImage) => ControllerResult<Response>,
    done: (outcome: WriteOutcome<Response>) => void,
  ): void {
    const active = this.#active;
    if (active !== null) return active.term.change((image) => decide(active, image), done);
    done(notController());
  }

  #begin(term: ControllerTerm): void {
    const { config, clock, log } = this.#options;
    const sessions = new BrokerSessions(config.values['broker.session.timeout.ms']);
    const now = clock.monotonic();
    for (const { id, epoch } of unfencedBrokers(term.writtenImage)) {
      sessions.open(id, epoch, this.#lastContactMs(id, now));
    }
    this.#active = { term, sessions };
    log.info('Became active controller', { epoch: term.epoch });
    term.change(
      (image) => ({
        records: [...bootstrapRecords(image), ...initialCredentialRecords(config.values, image)],
        response: null,
      }),
      () => {},
    );
    this.#scheduleSessionCheck(now);
    this.#balance.begin(term);
    this.#fenceCrashedBrokers();
  }

  /**
   * Returns the start of a broker's session. If the broker was the previous quorum leader, the session starts at the
   * quorum's last contact with it (F20), but leaves it at least one heartbeat interval to contact the new controller.
   */
  #lastContactMs(brokerId: number, now: number): number {
    const { quorum, config } = this.#options;
    const before = quorum.previousLeader;
    if (before?.leaderId !== brokerId) return now;
    const latest = now - config.values['broker.session.timeout.ms'] + config.values['broker.heartbeat.interval.ms'];
    return Math.min(now, Math.max(before.lastContactMs, latest));
  }

  #end(): void {
    if (this.#active === null) return;
    this.#options.log.info('Resigned as active controller', { epoch: this.#active.term.epoch });
    this.#active = null;
    this.#balance.end();
    this.#cancelCheck?.();
    this.#cancelCheck = null;
  }

  #scheduleSessionCheck(lastCheck: number): void {
    const untilNextMs = (this.#active?.sessions.nextExpiry ?? Infinity) - lastCheck;
    const delayMs = Math.max(MIN_CHECK_MS, Math.min(this.#checkMs, untilNextMs));
    this.#cancelCheck = this.#options.timers.schedule(delayMs, () => this.#checkSessions(lastCheck, delayMs));
  }

  #checkSessions(lastCheck: number, delayMs: number): void {
    const active = this.#active;
    if (active === null) return;
    const now = this.#options.clock.monotonic();
    const late = now - lastCheck - delayMs;
    // This process was stalled: heartbeats that arrived in the meantime have not been processed yet.
    if (late > this.#checkMs) active.sessions.extend(late);
    for (const session of active.sessions.expired(now)) this.#fence(active, session);
    this.#scheduleSessionCheck(now);
  }

  /** Leaves timeouts to `#checkSessions`, which knows whether this process was stalled. */
  #fenceCrashedBrokers(): void {
    const active = this.#active;
    if (active === null) return;
    const { crashes, clock } = this.#options;
    active.sessions.expire((brokerId, brokerEpoch) => crashes.stateOf(brokerId, brokerEpoch) === 'ended');
    for (const session of active.sessions.expired(clock.monotonic())) {
      if (session.hasCrashed) this.#fence(active, session);
    }
  }

  #fence({ term, sessions }: ActiveTerm, { brokerId, brokerEpoch, hasCrashed }: ExpiredSession): void {
    const broker = term.writtenImage.brokers.get(brokerId);
    if (broker?.epoch !== brokerEpoch || broker.fenced) {
      sessions.close(brokerId, brokerEpoch);
      return;
    }
    const { schema, config, log } = this.#options;
    const sessionTimeoutMs = config.values['broker.session.timeout.ms'];
    if (hasCrashed) log.warn(CRASH_MESSAGE, { brokerId, brokerEpoch });
    else log.warn('Fencing broker: session timed out', { brokerId, brokerEpoch, sessionTimeoutMs });
    term.change(
      (image) => fenceBroker(image, brokerId, brokerEpoch, schema),
      () => {},
    );
  }
}
