/**
 * Connection to one broker. Connects, negotiates API versions, authenticates, then sends requests. The broker responds
 * in the order of the requests, and each request has a deadline. Any error (timeout, malformed response, closed socket)
 * closes the connection and fails all requests in flight, so that a response cannot be matched with the wrong request.
 *
 * If `call` throws, nothing was sent. Otherwise `done` is called exactly once, and the broker may have received the
 * request even if `done` gets an error.
 */
import {
  type Api,
  apis,
  decodeResponse,
  encodeRequest,
  errorByCode,
  ErrorCode,
  FrameSplitter,
  authenticate,
  type SaslClient,
  type SaslTransport,
} from '@seatlog/kafka-protocol';
import { connectionChannel, requestChannel } from '../diagnostics.ts';
import { KafkaClientError } from '../errors.ts';
import type { Cancel, Link, LinkEvents, Ports } from '../ports.ts';
import { BrokerVersions } from './api-negotiation.ts';
import {
  connectionClosed,
  connectionFailed,
  malformedResponse,
  requestTimedOut,
  tlsRequired,
  authenticationFailed,
  saslRequired,
  tlsFailure,
} from './connection-errors.ts';

const CLIENT_SOFTWARE = { clientSoftwareName: 'seatlog-kafka-client', clientSoftwareVersion: '0.17.0' };
/** Size of the buffer that small responses are read into together. */
const READ_BYTES = 64 * 1024;
/** First byte of a TLS alert, with which a TLS listener responds to a request in plain text. */
const TLS_ALERT = 0x15;
/** Correlation ids wrap around after the maximum int32. */
const CORRELATION_ID_MASK = 0x7fffffff;
/** A response is overdue after this much silence, not counting the delay that its request allows. */
const OVERDUE_AFTER_MS = 400;

export interface ConnectionSettings {
  readonly clientId: string;
  readonly connectTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly receiveFrameMaxBytes: number;
  readonly sasl?: SaslClient | undefined;
  /** Whether a connection without `sasl` first checks that the listener does not require it. */
  readonly probesSasl?: boolean;
  /** Called when the connection begins to wait for the broker, with its `overdueAt`. */
  readonly onWaiting?: (overdueAt: number) => void;
  /** Called before a timeout closes the connection, with the time that its request has waited. */
  readonly onTimeout?: (connection: BrokerConnection, waitedMs: number) => void;
  /** Called when the other side closes a connection that has served a request. */
  readonly onLost?: (connection: BrokerConnection) => void;
  readonly ports: Ports;
}

export interface ConnectionListener {
  /** The connection is authenticated: `call` can be used. */
  ready(): void;
  drained(): void;
  /** Called once, even if the connection was never ready. */
  closed(error: KafkaClientError): void;
}

export type CallDone<Response> = (error: KafkaClientError | null, response: Response | null) => void;

export interface CallOptions {
  readonly timeoutMs?: number | undefined;
  /**
   * False if the broker sends no response (acks 0): `done` is then called as soon as the request is written to the
   * socket. Default true.
   */
  readonly expectsResponse?: boolean;
  /** How long a healthy broker may delay the response, as it does for a fetch. Default 0. */
  readonly maxWaitMs?: number;
  /** Returns whether the metadata names another broker for this request. */
  readonly isMisdirected?: () => boolean;
  /** Whether the request refreshes the client's metadata. */
  readonly isRefresh?: boolean;
}

interface InFlightRequest {
  readonly correlationId: number;
  readonly api: Api<unknown, unknown, never, never>;
  readonly version: number;
  readonly sentAt: number;
  readonly deadline: number;
  readonly requestBytes: number;
  readonly options: CallOptions;
  readonly done: (error: KafkaClientError | null, response: unknown) => void;
}

interface DelayedRequest {
  readonly request: InFlightRequest;
  readonly send: () => void;
}

export class BrokerConnection {
  readonly host: string;
  readonly port: number;
  readonly #settings: ConnectionSettings;
  readonly #listener: ConnectionListener;
  readonly #splitter: FrameSplitter;
  readonly #readBuffer = Buffer.allocUnsafeSlow(READ_BYTES);
  /** Memory of the current read. */
  #target: Uint8Array = this.#readBuffer;
  readonly #link: Link;
  readonly #inFlightRequests: InFlightRequest[] = [];
  #state: 'connecting' | 'ready' | 'closed' = 'connecting';
  #versions = new BrokerVersions([]);
  #nextCorrelationId = 0;
  #cancelConnectTimer: Cancel;
  #cancelDeadline: Cancel | null = null;
  #deadlineAt = Infinity;
  #lastUsedAt: number;
  /** Time of the last bytes from the broker, or of the attempt to connect. */
  #silentSince: number;
  #hasReceived = false;
  #hasServedRequest = false;
  #mayRequireSasl = false;
  #reauthenticateAt = Infinity;
  /** Requests that wait for the end of a re-authentication. */
  readonly #delayedRequests: DelayedRequest[] = [];
  #delayedBytes = 0;

  constructor(host: string, port: number, settings: ConnectionSettings, listener: ConnectionListener) {
    this.host = host;
    this.port = port;
    this.#settings = settings;
    this.#listener = listener;
    this.#lastUsedAt = settings.ports.clock.monotonic();
    this.#silentSince = this.#lastUsedAt;
    this.#splitter = new FrameSplitter(
      (frame, isBorrowed) => this.#handleResponse(isBorrowed ? Buffer.from(frame) : frame),
      { maxFrameBytes: settings.receiveFrameMaxBytes },
    );
    this.#cancelConnectTimer = settings.ports.timers.schedule(settings.connectTimeoutMs, () =>
      this.close(connectionFailed(this, `no connection within ${settings.connectTimeoutMs} ms`)),
    );
    this.#link = settings.ports.connector.open(host, port, this.#linkEvents());
    settings.onWaiting?.(this.overdueAt);
  }

  get isReady(): boolean {
    return this.#state === 'ready';
  }

  get isClosed(): boolean {
    return this.#state === 'closed';
  }

  get inFlightCount(): number {
    return this.#inFlightRequests.length + this.#delayedRequests.length;
  }

  /** True if the broker closed the connection at the first request, as it does if a client has not authenticated. */
  get mayRequireSasl(): boolean {
    return this.#mayRequireSasl;
  }

  /** Bytes that the operating system has not accepted yet. */
  get pendingBytes(): number {
    return this.#link.pendingBytes + this.#delayedBytes;
  }

  get idleMs(): number {
    return this.inFlightCount > 0 ? 0 : this.#settings.ports.clock.monotonic() - this.#lastUsedAt;
  }

  /** The time from which the silence of the broker is unusual; Infinity if the connection waits for nothing. */
  get overdueAt(): number {
    const [request] = this.#inFlightRequests;
    if (request === undefined) return this.#state === 'connecting' ? this.#silentSince + OVERDUE_AFTER_MS : Infinity;
    return Math.max(request.sentAt + (request.options.maxWaitMs ?? 0), this.#silentSince) + OVERDUE_AFTER_MS;
  }

  /** Whether a request in flight belongs to another broker by now. */
  get isMisdirected(): boolean {
    return this.#inFlightRequests.some(({ options }) => options.isMisdirected?.() === true);
  }

  get awaitsOnlyRefresh(): boolean {
    return (
      this.#inFlightRequests.length > 0 && this.#inFlightRequests.every(({ options }) => options.isRefresh === true)
    );
  }

  get versions(): BrokerVersions {
    return this.#versions;
  }

  /** Sends a request. If it throws, nothing was sent. */
  call<Response, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
    done: CallDone<Response>,
    options: CallOptions = {},
  ): void {
    if (this.#state !== 'ready') throw connectionClosed(this, null);
    this.#dispatch(api, version, body, done, options);
  }

  /** Like `call`, but returns a promise and uses the highest version that both sides support, up to `cap`. */
  request<Response, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    body: RequestIn | ((version: number) => RequestIn),
    options: CallOptions & { readonly cap?: number | undefined } = {},
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const version = this.#versions.require(api, options.cap);
      // Safe, because a request body is never a function.
      const input = typeof body === 'function' ? (body as (version: number) => RequestIn)(version) : body;
      this.call(api, version, input, settle(resolve, reject), options);
    });
  }

  close(reason: KafkaClientError = connectionClosed(this, null)): void {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    this.#cancelConnectTimer();
    this.#cancelDeadline?.();
    this.#link.destroy();
    connectionChannel.publish({ ...this.#address(), state: 'closed', error: reason });
    for (const request of this.#inFlightRequests.splice(0)) this.#finish(request, reason, null);
    for (const { request } of this.#delayedRequests.splice(0)) this.#finish(request, reason, null);
    this.#listener.closed(reason);
  }

  #linkEvents(): LinkEvents {
    return {
      connected: () => this.#negotiate(apis.apiVersions.maxVersion),
      target: () => (this.#target = this.#splitter.receiveBuffer ?? this.#readBuffer),
      received: (length) => this.#receive(length),
      drained: () => {
        if (this.#state === 'ready') this.#listener.drained();
      },
      closed: (reason) => this.#linkClosed(reason),
    };
  }

  #linkClosed(reason: Error | null): void {
    if (this.#state !== 'connecting') {
      this.#mayRequireSasl = !this.#hasServedRequest;
      if (this.#state === 'ready' && this.#hasServedRequest) this.#settings.onLost?.(this);
      this.close(connectionClosed(this, reason));
      return;
    }
    // Some TLS listeners close the connection without an alert.
    const isNegotiating = this.#inFlightRequests.length > 0 && !this.#hasReceived;
    const detail = isNegotiating
      ? 'closed before the first response; the listener may require TLS or a client certificate'
      : reason?.message;
    this.close(
      tlsFailure(this, reason) ?? connectionFailed(this, detail ?? 'closed by the broker', reason ?? undefined),
    );
  }

  #negotiate(version: number): void {
    if (this.#state !== 'connecting') return;
    const done: CallDone<ApiVersionsResponse> = (error, response) => {
      if (error !== null || response === null) return;
      if (response.errorCode === ErrorCode.UNSUPPORTED_VERSION && version > 0) {
        const supportedRange = response.apiKeys.find(({ apiKey }) => apiKey === apis.apiVersions.key);
        this.#negotiate(Math.min(supportedRange?.maxVersion ?? 0, version - 1));
        return;
      }
      if (response.errorCode !== ErrorCode.NONE) {
        this.close(connectionFailed(this, `ApiVersions failed with ${errorByCode(response.errorCode).name}`));
        return;
      }
      this.#versions = new BrokerVersions(response.apiKeys, response.finalizedFeatures);
      const { sasl, probesSasl = false } = this.#settings;
      if (sasl !== undefined) void this.#authenticate(sasl);
      else if (probesSasl && this.#versions.choose(apis.saslHandshake) === 1) this.#probeSasl();
      else this.#becomeReady();
    };
    this.#dispatch(apis.apiVersions, version, CLIENT_SOFTWARE, done, {});
  }

  #becomeReady(): void {
    this.#state = 'ready';
    this.#cancelConnectTimer();
    connectionChannel.publish({ ...this.#address(), state: 'ready', error: null });
    this.#listener.ready();
  }

  /** Only a SASL listener responds to an unknown mechanism with those that it supports. */
  #probeSasl(): void {
    const done: CallDone<{ errorCode: number; mechanisms: readonly string[] }> = (_, response) => {
      if (response === null) return;
      if (response.errorCode === ErrorCode.UNSUPPORTED_SASL_MECHANISM)
        this.close(saslRequired(this, response.mechanisms));
      else this.#becomeReady();
    };
    this.#dispatch(apis.saslHandshake, 1, { mechanism: '' }, done, {});
  }

  /** Its requests have no deadline, because the connect timeout or the deadlines of the delayed requests apply. */
  async #authenticate(sasl: SaslClient): Promise<void> {
    const { clock } = this.#settings.ports;
    let lastSentAt = 0;
    const send: SaslTransport = (api, body) =>
      new Promise((resolve, reject) => {
        if (this.isClosed) throw connectionClosed(this, null);
        lastSentAt = clock.monotonic();
        this.#dispatch(api, this.#versions.require(api), body, settle(resolve, reject), { timeoutMs: Infinity });
      });
    try {
      const validMs = await authenticate(sasl, send);
      this.#reauthenticateAt = lastSentAt + validMs;
    } catch (cause) {
      this.close(authenticationFailed(this, cause));
    }
    if (this.#state === 'connecting') this.#becomeReady();
    else if (this.#state === 'ready') this.#sendDelayed();
  }

  /** The first delayed request starts the re-authentication (KIP-368), so an idle connection needs no timer. */
  #delay(sasl: SaslClient, delayed: DelayedRequest): void {
    this.#delayedBytes += delayed.request.requestBytes;
    this.#armDeadline(delayed.request.deadline, delayed.request.sentAt);
    if (this.#delayedRequests.push(delayed) === 1) void this.#authenticate(sasl);
  }

  /** Callbacks may add requests meanwhile. These join the queue, which keeps the order. */
  #sendDelayed(): void {
    let isLast = false;
    while (!isLast) {
      // A request from the last callback is either sent directly, or starts the next re-authentication.
      isLast = this.#delayedRequests.length <= 1;
      this.#delayedRequests.shift()?.send();
    }
    this.#delayedBytes = 0;
    if (this.isReady) this.#listener.drained();
  }

  #dispatch<Response, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
    done: CallDone<Response>,
    options: CallOptions,
  ): void {
    const { clientId, requestTimeoutMs, sasl, ports } = this.#settings;
    const correlationId = this.#nextCorrelationId;
    this.#nextCorrelationId = (correlationId + 1) & CORRELATION_ID_MASK;
    const parts = encodeRequest(api, version, correlationId, clientId, body);
    const sentAt = ports.clock.monotonic();
    this.#lastUsedAt = sentAt;
    const deadline = sentAt + (options.timeoutMs ?? requestTimeoutMs);
    let requestBytes = 0;
    for (const part of parts) requestBytes += part.length;
    const request: InFlightRequest = {
      correlationId,
      api,
      version,
      sentAt,
      deadline,
      requestBytes,
      options,
      done: done as InFlightRequest['done'],
    };
    if (sasl !== undefined && this.#mustDelay(request)) {
      this.#delay(sasl, { request, send: () => this.#send(request, parts) });
    } else {
      this.#send(request, parts);
    }
  }

  #mustDelay({ api, sentAt }: InFlightRequest): boolean {
    if (api.key === apis.saslHandshake.key || api.key === apis.saslAuthenticate.key) return false;
    return sentAt >= this.#reauthenticateAt || this.#delayedRequests.length > 0;
  }

  #send(request: InFlightRequest, parts: readonly Uint8Array[]): void {
    if (request.options.expectsResponse === false) {
      this.#link.write(parts);
      this.#finish(request, null, null);
      return;
    }
    this.#inFlightRequests.push(request);
    this.#settings.onWaiting?.(this.overdueAt);
    this.#armDeadline(request.deadline, request.sentAt);
    this.#link.write(parts);
  }

  #receive(length: number): void {
    if (this.#state === 'closed') return;
    if (!this.#hasReceived && this.#target[0] === TLS_ALERT) {
      this.close(tlsRequired(this));
      return;
    }
    this.#hasReceived = true;
    this.#silentSince = this.#settings.ports.clock.monotonic();
    try {
      this.#splitter.receive(this.#target, length);
    } catch (cause) {
      this.close(cause instanceof KafkaClientError ? cause : malformedResponse(this, cause));
    }
  }

  #handleResponse(frame: Uint8Array): void {
    const request = this.#state === 'closed' ? undefined : this.#inFlightRequests[0];
    if (request === undefined) {
      this.close(malformedResponse(this, 'response without a request'));
      return;
    }
    let decoded: { correlationId: number; body: unknown };
    try {
      decoded = decodeResponse(request.api, responseVersion(request, frame), frame);
    } catch (cause) {
      this.close(malformedResponse(this, cause));
      return;
    }
    if (decoded.correlationId !== request.correlationId) {
      this.close(
        malformedResponse(this, `correlation id ${decoded.correlationId} instead of ${request.correlationId}`),
      );
      return;
    }
    this.#inFlightRequests.shift();
    this.#hasServedRequest = this.#state === 'ready';
    this.#lastUsedAt = this.#silentSince;
    this.#finish(request, null, decoded.body);
  }

  #finish(request: InFlightRequest, error: KafkaClientError | null, body: unknown): void {
    if (requestChannel.hasSubscribers) {
      requestChannel.publish({
        ...this.#address(),
        api: request.api.name,
        version: request.version,
        durationMs: this.#settings.ports.clock.monotonic() - request.sentAt,
        requestBytes: request.requestBytes,
        error,
      });
    }
    request.done(error, body);
  }

  /** One timer serves all requests. It is armed for the earliest deadline, and again when it fires. */
  #armDeadline(deadline: number, now: number): void {
    if (deadline >= this.#deadlineAt) return;
    this.#cancelDeadline?.();
    this.#deadlineAt = deadline;
    this.#cancelDeadline = this.#settings.ports.timers.schedule(deadline - now, () => this.#checkDeadlines());
  }

  #checkDeadlines(): void {
    this.#deadlineAt = Infinity;
    this.#cancelDeadline = null;
    const now = this.#settings.ports.clock.monotonic();
    const requests = [...this.#inFlightRequests, ...this.#delayedRequests.map(({ request }) => request)];
    const expired = requests.find(({ deadline }) => deadline <= now);
    if (expired !== undefined) {
      this.#settings.onTimeout?.(this, now - expired.sentAt);
      this.close(requestTimedOut(this, expired.api.name, now - expired.sentAt));
      return;
    }
    const earliest = Math.min(...requests.map(({ deadline }) => deadline));
    if (earliest !== Infinity) this.#armDeadline(earliest, now);
  }

  #address(): { clientId: string; host: string; port: number } {
    return { clientId: this.#settings.clientId, host: this.host, port: this.port };
  }
}

function settle<Response>(resolve: (response: Response) => void, reject: (error: Error) => void): CallDone<Response> {
  return (error, response) => (error === null ? resolve(response as Response) : reject(error));
}

type ApiVersionsResponse = ReturnType<typeof apis.apiVersions.readResponse>;

/** A broker that does not support this version of ApiVersions responds in version 0 with UNSUPPORTED_VERSION. */
function responseVersion(request: InFlightRequest, frame: Uint8Array): number {
  if (request.api.key !== apis.apiVersions.key || frame.length < 6) return request.version;
  const errorCode = (((frame[4] as number) << 24) | ((frame[5] as number) << 16)) >> 16;
  return errorCode === ErrorCode.UNSUPPORTED_VERSION ? 0 : request.version;
}
