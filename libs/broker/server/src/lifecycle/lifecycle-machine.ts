/**
 * State machine of one broker process in its cluster, from the registration to the shutdown: events in, effects out.
 * Pure.
 *
 *     starting             sends its registration until it is accepted
 *     recovery             registered and fenced: catches up, opens its logs, then requests to be unfenced
 *     running              unfenced; if the controller fences it after missed heartbeats, requests to be unfenced
 *     controlled-shutdown  requests permission to stop
 *     stopped              has permission, or timed out waiting for it
 *
 * A response only counts for the request that it belongs to (F23). A process whose registration was removed or
 * replaced (BROKER_ID_NOT_REGISTERED, STALE_BROKER_EPOCH) registers again as the same incarnation. While another
 * process with the same id is alive, the registration is rejected and retried.
 *
 * The caller executes effects in order. At most one request is in flight.
 *
 * Unlike Kafka, a broker sends a heartbeat as soon as it learns of a new controller, and every 100 ms while it waits to
 * be unfenced or to shut down.
 */
import { type apis, errorByCode, ErrorCode, type ResponseData } from '@seatlog/kafka-protocol';

export type LifecycleState = 'starting' | 'recovery' | 'running' | 'controlled-shutdown' | 'stopped';

export type LifecycleEvent =
  | { readonly type: 'register' }
  | {
      readonly type: 'registration-response';
      readonly requestId: number;
      readonly response: RegistrationResponse;
    }
  | { readonly type: 'heartbeat-response'; readonly requestId: number; readonly response: HeartbeatResponse }
  | { readonly type: 'request-failed'; readonly requestId: number }
  | { readonly type: 'metadata-applied'; readonly offset: number }
  /** Another node became the controller and has not received a heartbeat of this broker yet. */
  | { readonly type: 'controller-changed' }
  | { readonly type: 'capacity-changed' }
  | { readonly type: 'ready' }
  | { readonly type: 'stop' }
  | { readonly type: 'timer-due' }
  | { readonly type: 'shutdown-limit' };

export interface RegistrationResponse {
  readonly errorCode: number;
  readonly brokerEpoch: number;
}

export type HeartbeatResponse = ResponseData<typeof apis.brokerHeartbeat>;

export type LifecycleEffect =
  | { readonly type: 'send-registration'; readonly requestId: number; readonly previousBrokerEpoch: number }
  | {
      readonly type: 'send-heartbeat';
      readonly requestId: number;
      readonly brokerEpoch: number;
      readonly currentMetadataOffset: number;
      readonly wantFence: boolean;
      readonly wantShutDown: boolean;
    }
  /** Replaces the armed timer. */
  | { readonly type: 'arm-timer'; readonly delayMs: number }
  | { readonly type: 'arm-shutdown-limit' }
  | { readonly type: 'registered'; readonly brokerEpoch: number }
  | { readonly type: 'unfenced' }
  /** The cluster rejected this broker permanently. */
  | { readonly type: 'rejected'; readonly errorCode: number; readonly message: string }
  /** The process may exit: `permitted` by the controller, or after the timeout. */
  | { readonly type: 'stopped'; readonly permitted: boolean }
  | { readonly type: 'log'; readonly level: 'info' | 'warn'; readonly message: string };

export interface LifecycleSettings {
  readonly heartbeatIntervalMs: number;
  readonly previousBrokerEpoch: number;
}

/** Heartbeat interval while the broker waits to be unfenced or for permission to stop. */
const FAST_HEARTBEAT_INTERVAL_MS = 100;
const REGISTRATION_BACKOFF_MS = 500;

const permanentRegistrationErrors: ReadonlySet<number> = new Set([
  ErrorCode.INCONSISTENT_CLUSTER_ID,
  ErrorCode.INVALID_REGISTRATION,
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.INVALID_REQUEST,
]);

const registrationRemovedErrors: ReadonlySet<number> = new Set([
  ErrorCode.BROKER_ID_NOT_REGISTERED,
  ErrorCode.STALE_BROKER_EPOCH,
]);

export class LifecycleMachine {
  readonly #settings: LifecycleSettings;
  #state: LifecycleState = 'starting';
  #brokerEpoch = -1;
  #metadataOffset = -1;
  #hasStarted = false;
  #isReady = false;
  #isFenced = true;
  #lastRequestId = 0;
  #inFlight: number | null = null;
  /** The state changed after the in-flight request was sent, so the next one follows immediately. */
  #shouldSendAgain = false;
  #effects: LifecycleEffect[] = [];

  constructor(settings: LifecycleSettings) {
    this.#settings = settings;
  }

  get state(): LifecycleState {
    return this.#state;
  }

  get brokerEpoch(): number {
    return this.#brokerEpoch;
  }

  get isFenced(): boolean {
    return this.#isFenced;
  }

  step(event: LifecycleEvent): readonly LifecycleEffect[] {
    this.#effects = [];
    if (this.#state !== 'stopped') this.#handle(event);
    return this.#effects;
  }

  #handle(event: LifecycleEvent): void {
    switch (event.type) {
      case 'register':
        this.#hasStarted = true;
        return this.#send();
      case 'timer-due':
        return this.#send();
      case 'metadata-applied':
        return this.#onMetadataApplied(event.offset);
      case 'controller-changed':
        // The channel resends an in-flight request to the new controller.
        if (this.#inFlight === null && this.#hasStarted) this.#armTimer(0);
        return;
      case 'capacity-changed':
        if (this.#isReady && this.state !== 'stopped') this.#sendSoon();
        return;
      case 'ready':
        this.#isReady = true;
        return this.#sendSoon();
      case 'stop':
        return this.#stop();
      case 'shutdown-limit':
        return this.#end(false, 'Timed out waiting for permission to stop; stopping without it');
      case 'registration-response':
        if (this.#completeRequest(event.requestId)) this.#onRegistrationResponse(event.response);
        return;
      case 'heartbeat-response':
        if (this.#completeRequest(event.requestId)) this.#onHeartbeatResponse(event.response);
        return;
      case 'request-failed':
        if (!this.#completeRequest(event.requestId)) return;
        return this.#armTimer(this.#state === 'starting' ? REGISTRATION_BACKOFF_MS : FAST_HEARTBEAT_INTERVAL_MS);
    }
  }

  #send(): void {
    if (this.#inFlight !== null) return;
    this.#lastRequestId += 1;
    const requestId = this.#lastRequestId;
    this.#inFlight = requestId;
    if (this.#state === 'starting') {
      const previousBrokerEpoch = this.#brokerEpoch === -1 ? this.#settings.previousBrokerEpoch : this.#brokerEpoch;
      this.#effects.push({ type: 'send-registration', requestId, previousBrokerEpoch });
      return;
    }
    const wantShutDown = this.#state === 'controlled-shutdown';
    this.#effects.push({
      type: 'send-heartbeat',
      requestId,
      brokerEpoch: this.#brokerEpoch,
      currentMetadataOffset: this.#metadataOffset,
      wantFence: !this.#isReady && !wantShutDown,
      wantShutDown,
    });
  }

  /** Sends the next request immediately, or after the response to the in-flight one. */
  #sendSoon(): void {
    if (this.#inFlight === null) this.#armTimer(0);
    else this.#shouldSendAgain = true;
  }

  #onMetadataApplied(offset: number): void {
    const before = this.#metadataOffset;
    this.#metadataOffset = Math.max(before, offset);
    const isNowCaughtUp = before < this.#brokerEpoch && this.#metadataOffset >= this.#brokerEpoch;
    if (this.#state === 'recovery' && isNowCaughtUp) this.#sendSoon();
  }

  #stop(): void {
    if (this.#state === 'controlled-shutdown') return;
    if (this.#state === 'starting') return this.#end(true, 'Stopped before the registration');
    this.#state = 'controlled-shutdown';
    this.#effects.push({ type: 'arm-shutdown-limit' });
    this.#sendSoon();
  }

  #onRegistrationResponse({ errorCode, brokerEpoch }: RegistrationResponse): void {
    if (errorCode === ErrorCode.NONE) {
      this.#brokerEpoch = brokerEpoch;
      this.#isFenced = true;
      this.#state = 'recovery';
      this.#effects.push({ type: 'registered', brokerEpoch });
      return this.#armTimer(0);
    }
    const { name, message } = errorByCode(errorCode);
    if (permanentRegistrationErrors.has(errorCode)) {
      this.#state = 'stopped';
      this.#effects.push({ type: 'rejected', errorCode, message: `${name}: ${message}` });
      return;
    }
    const reason =
      errorCode === ErrorCode.DUPLICATE_BROKER_REGISTRATION
        ? 'another process with this node.id was active recently; if it has exited, its session will expire soon'
        : message;
    this.#log('warn', `Registration rejected with ${name} (${reason}); retrying`);
    this.#armTimer(REGISTRATION_BACKOFF_MS);
  }

  #onHeartbeatResponse({ errorCode, isFenced, shouldShutDown }: HeartbeatResponse): void {
    if (registrationRemovedErrors.has(errorCode)) return this.#onRegistrationRemoved(errorCode);
    if (errorCode !== ErrorCode.NONE) {
      this.#log('warn', `Heartbeat rejected with ${errorByCode(errorCode).name}`);
      return this.#armTimer(Math.min(REGISTRATION_BACKOFF_MS, this.#settings.heartbeatIntervalMs));
    }
    const wasFenced = this.#isFenced;
    this.#isFenced = isFenced;
    if (this.#state === 'controlled-shutdown') {
      if (shouldShutDown) return this.#end(true, 'The controller permitted the shutdown');
      return this.#armTimer(FAST_HEARTBEAT_INTERVAL_MS);
    }
    if (!isFenced && this.#state === 'recovery') {
      this.#state = 'running';
      this.#effects.push({ type: 'unfenced' });
    }
    if (isFenced && !wasFenced) this.#log('warn', 'Broker was fenced; requesting to be unfenced');
    const isWaitingToBeUnfenced = isFenced && this.#isReady;
    this.#armTimer(
      isWaitingToBeUnfenced
        ? Math.min(FAST_HEARTBEAT_INTERVAL_MS, this.#settings.heartbeatIntervalMs)
        : this.#settings.heartbeatIntervalMs,
    );
  }

  #onRegistrationRemoved(errorCode: number): void {
    const { name } = errorByCode(errorCode);
    if (this.#state === 'controlled-shutdown') {
      return this.#end(false, `Registration of this broker was removed (${name}); no leaderships to hand over`);
    }
    this.#log('warn', `Registration of this broker was removed (${name}); registering again`);
    this.#state = 'starting';
    this.#isFenced = true;
    this.#armTimer(0);
  }

  #end(permitted: boolean, message: string): void {
    this.#state = 'stopped';
    this.#log(permitted ? 'info' : 'warn', message);
    this.#effects.push({ type: 'stopped', permitted });
  }

  #completeRequest(requestId: number): boolean {
    if (this.#inFlight !== requestId) return false;
    this.#inFlight = null;
    return true;
  }

  #armTimer(delayMs: number): void {
    this.#effects.push({ type: 'arm-timer', delayMs: this.#shouldSendAgain ? 0 : delayMs });
    this.#shouldSendAgain = false;
  }

  #log(level: 'info' | 'warn', message: string): void {
    this.#effects.push({ type: 'log', level, message });
  }
}
