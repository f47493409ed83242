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
 * Also unlike Kafka, a session ends as soon as the broker has crashed or its machine is unreachable. `ProcessWatch` has
 * that rule. The fence is the same as after a timeout, so a mistaken one costs no committed record, and the broker's
 * next heartbeats lift it.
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
import { type Failure, FAILURE_REASONS } from '../network/process-watch.ts';
import { notController } from '../raft/active-controller.ts';
import type { ControllerTerm, MetadataQuorum } from '../raft/metadata-quorum.ts';
import { BrokerSessions, type ExpiredSession } from './broker-sessions.ts';
import type { CrashDetector } from './crash-detector.ts';
import { LeaderRebalancer } from './leader-rebalancer.ts';
import { decideHeartbeat, type Heartbeat, type HeartbeatResponse } from './heartbeat-decision.ts';

/** Maximum interval between session checks; a quarter of the session timeout if that is shorter. */
const SESSION_CHECK_MS = 500;
const MIN_CHECK_MS = 10;

export const CRASH_MESSAGE = `Fencing broker: ${FAILURE_REASONS.crashed}`;
export const UNREACHABLE_MESSAGE = `Fencing broker: ${FAILURE_REASONS.unreachable}`;

export interface ActiveControllerOptions {
  readonly quorum: MetadataQuorum;
  readonly crashes: Pick<CrashDetector, 'onFailure' | 'watchOf'>;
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
  /** For each voter that has led the quorum, whether the connection on which it announced that is still open. */
  readonly #leaderConnections = new Map<number, () => boolean>();
  #active: ActiveTerm | null = null;
  #cancelCheck: Cancel | null = null;

  constructor(options: ActiveControllerOptions) {
    this.#options = options;
    this.#checkMs = Math.min(SESSION_CHECK_MS, options.config.values['broker.session.timeout.ms'] / 4);
    this.#balance = new LeaderRebalancer(options);
    options.crashes.onFailure(() => this.#fenceFailedBrokers());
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

  /**
   * The active controller sends its heartbeats to itself, so its successor has none of its connections. The connection of
   * its BeginQuorumEpoch requests takes their place.
   */
  onLeaderRequest(leaderId: number, isConnected: () => boolean): void {
    if (this.#options.quorum.voters.some(({ id }) => id === leaderId))
      this.#leaderConnections.set(leaderId, isConnected);
  }

  /** Registers a broker process. Fails while another process with the same broker id has a live session. */
  register(request: BrokerRegistrationRequest, done: (outcome: WriteOutcome<BrokerResponse>) => void): void {
    const { schema, clock, quorum, log } = this.#options;
    this.#change(({ sessions }, image) => {
      const now = clock.monotonic();
      const existing = image.brokers.get(request.brokerId);
      // A broker with this node's id runs in this process, because the lock on the log directory excludes any other.
      const sessionAlive =
        request.brokerId !== quorum.nodeId &&
        existing !== undefined &&
        !this.#isRestartOf(existing, request, sessions) &&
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
    const { schema, config, clock, crashes, log } = this.#options;
    const {
      brokerId,
      brokerEpoch,
      isConnected,
      currentMetadataOffset,
      maxReplicas = -1,
      isDiskFull = false,
    } = heartbeat;
    const watch = crashes.watchOf(brokerId, brokerEpoch);
    watch?.onHeartbeat({ isConnected, intervalMs: config.values['broker.heartbeat.interval.ms'] });
    this.#change(({ sessions }, image) => {
      const broker = image.brokers.get(brokerId);
      // The process may have ended since it sent this heartbeat. A living broker soon sends another.
      const mayBeLate = broker?.fenced === true && (watch?.isPresumedDead === true || !isConnected());
      if (broker?.epoch === brokerEpoch && !mayBeLate) {
        sessions.touch(brokerId, brokerEpoch, currentMetadataOffset, clock.monotonic());
        sessions.setCapacity(brokerId, { maxReplicas, isDiskFull });
      }
      const decision = decideHeartbeat(
        image,
        mayBeLate ? { ...heartbeat, wantFence: true } : heartbeat,
        sessions,
        schema,
      );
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
   * So does a broker that has not contacted a new controller, which may have started too late to see the connections close.
   */
  #isRestartOf(
    existing: BrokerRegistration,
    { incarnationId, logDirs }: BrokerRegistrationRequest,
    sessions: BrokerSessions,
  ): boolean {
    return (
      incarnationId !== existing.incarnationId &&
      logDirs.some((directoryId) => existing.logDirs.includes(directoryId)) &&
      (sessions.isInherited(existing.id) ||
        this.#options.crashes.watchOf(existing.id, existing.epoch)?.isDisconnected === true)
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
      sessions.open(id, epoch, this.#lastContactMs(id, now), true);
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
    this.#fenceFailedBrokers();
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
  #fenceFailedBrokers(): void {
    const active = this.#active;
    if (active === null) return;
    active.sessions.expire((brokerId, brokerEpoch) => this.#failureOf(brokerId, brokerEpoch));
    for (const session of active.sessions.expired(this.#options.clock.monotonic())) {
      if (session.failure !== null) this.#fence(active, session);
    }
  }

  #failureOf(brokerId: number, brokerEpoch: number): Failure | null {
    const failure = this.#options.crashes.watchOf(brokerId, brokerEpoch)?.failure ?? null;
    return failure === 'crashed' && this.#leaderConnections.get(brokerId)?.() === true ? null : failure;
  }

  #fence({ term, sessions }: ActiveTerm, { brokerId, brokerEpoch, failure }: ExpiredSession): void {
    const broker = term.writtenImage.brokers.get(brokerId);
    if (broker?.epoch !== brokerEpoch || broker.fenced) {
      sessions.close(brokerId, brokerEpoch);
      return;
    }
    const { schema, config, log } = this.#options;
    const sessionTimeoutMs = config.values['broker.session.timeout.ms'];
    if (failure !== null)
      log.warn(failure === 'crashed' ? CRASH_MESSAGE : UNREACHABLE_MESSAGE, { brokerId, brokerEpoch });
    else log.warn('Fencing broker: session timed out', { brokerId, brokerEpoch, sessionTimeoutMs });
    term.change(
      (image) => fenceBroker(image, brokerId, brokerEpoch, schema),
      () => {},
    );
  }
}
