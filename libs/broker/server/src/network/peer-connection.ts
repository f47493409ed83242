/**
 * The connection to one peer and its states:
 *
 *     idle ──request──▶ connecting ──▶ connected
 *     connecting ──refused, timed out──▶ backing-off ──end of the backoff──▶ idle, or connecting if requests wait
 *     connected ──closed, invalid response, request timed out──▶ idle
 *
 * SASL authentication is part of `connecting`. Requests also wait during a re-authentication (KIP-368).
 *
 * When a connection ends, all requests that were sent or waiting on it fail. Responses arrive in the order of the
 * requests.
 */
import {
  type Api,
  decodeCorrelationId,
  decodeResponse,
  encodeRequest,
  FrameSplitter,
  ProtocolError,
  authenticate,
  type SaslClient,
  type SaslTransport,
} from '@seatlog/kafka-protocol';
import { backoffMs, type ByteStream, type Cancel, type ConnectingReceiver, totalLength } from '@seatlog/runtime';
import type { Peer, PeerChannelLimits, PeerChannelOptions, PeerOutcome } from './peer-channel.ts';

const READ_BYTES = 65_536;
/** Maximum size of the memory that a connection reuses for its responses. */
const MAX_REUSED_BYTES = 2 * 1024 * 1024;

type PeerFailure = Omit<Extract<PeerOutcome<never>, { readonly type: 'failed' }>, 'type'>;

interface PeerRequest {
  readonly correlationId: number;
  readonly frame: readonly Uint8Array[];
  readonly cancelTimeout: Cancel;
  /** Decodes the response; throws if it is malformed. Returns the callback that delivers it. */
  read(frame: Uint8Array): () => void;
  fail(failure: PeerFailure): void;
}

type State =
  | { readonly type: 'idle' }
  | { readonly type: 'connecting'; readonly stream: ByteStream; readonly cancelTimeout: Cancel }
  | { readonly type: 'connected'; readonly stream: ByteStream }
  | { readonly type: 'backing-off'; readonly cancel: Cancel };

export class PeerConnection {
  readonly peer: Peer;
  readonly #options: PeerChannelOptions;
  readonly #limits: PeerChannelLimits;
  #state: State = { type: 'idle' };
  readonly #inFlight: PeerRequest[] = [];
  #unsent: PeerRequest[] = [];
  #reauthenticateAt = Infinity;
  #isAuthenticating = false;
  #lastFailure = '';
  #nextCorrelationId = 1;
  #failedAttempts = 0;

  constructor(peer: Peer, options: PeerChannelOptions, limits: PeerChannelLimits) {
    this.peer = peer;
    this.#options = options;
    this.#limits = limits;
  }

  send<Response, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
    timeoutMs: number,
    done: (outcome: PeerOutcome<Response>) => void,
  ): void {
    const { timers } = this.#options;
    if (this.#inFlight.length + this.#unsent.length >= this.#limits.maxInFlight) {
      const reason = `${this.#limits.maxInFlight} requests to node ${this.peer.id} are already in flight`;
      timers.schedule(0, () => done({ type: 'failed', reason }));
      return;
    }
    this.#unsent.push(this.#createRequest(api, version, body, timeoutMs, done));
    if (this.#state.type === 'idle') this.#connect();
    else if (this.#state.type === 'connected') this.#sendWhenAuthenticated(this.#state.stream);
  }

  #createRequest<Response, RequestIn>(
    api: Api<unknown, Response, RequestIn, never>,
    version: number,
    body: RequestIn,
    timeoutMs: number,
    done: (outcome: PeerOutcome<Response>) => void,
  ): PeerRequest {
    const { timers, clientId } = this.#options;
    const correlationId = this.#nextCorrelationId;
    this.#nextCorrelationId = correlationId === 0x7f_ff_ff_ff ? 1 : correlationId + 1;
    const request: PeerRequest = {
      correlationId,
      frame: encodeRequest(api, version, correlationId, clientId, body),
      cancelTimeout: timers.schedule(timeoutMs, () => this.#onTimeout(request, api.name, timeoutMs)),
      read: (frame) => {
        const response = decodeResponse(api, version, frame);
        if (response.correlationId !== correlationId) throw new UnexpectedResponse(response.correlationId);
        return () => done({ type: 'response', response: response.body });
      },
      fail: (failure) => done({ type: 'failed', ...failure }),
    };
    return request;
  }

  close(reason: string): void {
    this.#resetState();
    this.#failAll({ reason });
  }

  #connect(): void {
    const { network, timers } = this.#options;
    const { host, port } = this.peer;
    const { connectTimeoutMs } = this.#limits;
    const cancelTimeout = timers.schedule(connectTimeoutMs, () =>
      this.#onConnectionFailed({ reason: `no connection within ${connectTimeoutMs} ms` }),
    );
    const stream = network.connect({ host, port }, this.#receiver());
    this.#state = { type: 'connecting', stream, cancelTimeout };
  }

  #receiver(): ConnectingReceiver {
    const { maxResponseBytes } = this.#limits;
    const reusesMemory = this.#options.reusesResponseMemory === true;
    const splitter = new FrameSplitter(
      (frame, isBorrowed) => this.#onResponse(isBorrowed && !reusesMemory ? Buffer.from(frame) : frame),
      { maxFrameBytes: maxResponseBytes, ...(reusesMemory ? { allocate: reusedMemory() } : {}) },
    );
    const shared = Buffer.allocUnsafeSlow(READ_BYTES);
    return {
      connected: () => this.#onConnected(),
      refused: (reason) => this.#onConnectionFailed({ reason, closed: true }),
      ended: () => this.#disconnect({ reason: 'the peer closed the connection', closed: true }),
      memory: () => splitter.receiveBuffer ?? shared,
      received: (memory, length) => {
        try {
          splitter.receive(memory, length);
        } catch (error) {
          if (!(error instanceof ProtocolError || error instanceof UnexpectedResponse)) throw error;
          this.#disconnect({ reason: `invalid response: ${error.message}` });
        }
      },
    };
  }

  #onConnected(): void {
    if (this.#state.type !== 'connecting') return;
    const { sasl } = this.#options.network;
    if (sasl === undefined) this.#onAuthenticated(this.#state.stream);
    else void this.#authenticate(sasl, this.#state.stream);
  }

  #sendWhenAuthenticated(stream: ByteStream): void {
    if (this.#isAuthenticating) return;
    const { network, clock } = this.#options;
    if (network.sasl === undefined || clock.monotonic() < this.#reauthenticateAt)
      this.#write(stream, this.#unsent.splice(0));
    else void this.#authenticate(network.sasl, stream);
  }

  async #authenticate(sasl: SaslClient, stream: ByteStream): Promise<void> {
    const isCurrent = (): boolean => 'stream' in this.#state && this.#state.stream === stream;
    let lastSentAt = 0;
    const send: SaslTransport = (api, body) =>
      new Promise((resolve, reject) => {
        if (!isCurrent()) throw new Error('the connection was closed');
        lastSentAt = this.#options.clock.monotonic();
        const request = this.#createRequest(api, api.maxVersion, body, this.#limits.connectTimeoutMs, (outcome) =>
          outcome.type === 'response' ? resolve(outcome.response) : reject(new Error(outcome.reason)),
        );
        this.#write(stream, [request]);
      });
    this.#isAuthenticating = true;
    try {
      const validMs = await authenticate(sasl, send);
      if (!isCurrent()) return;
      this.#reauthenticateAt = lastSentAt + validMs;
      this.#onAuthenticated(stream);
    } catch (error) {
      if (isCurrent()) this.#onConnectionFailed({ reason: (error as Error).message });
    }
  }

  #onAuthenticated(stream: ByteStream): void {
    if (this.#state.type === 'connecting') this.#state.cancelTimeout();
    this.#isAuthenticating = false;
    if (this.#failedAttempts > 0) this.#log('Connection restored');
    this.#failedAttempts = 0;
    this.#state = { type: 'connected', stream };
    this.#write(stream, this.#unsent.splice(0));
  }

  #write(stream: ByteStream, requests: readonly PeerRequest[]): void {
    this.#inFlight.push(...requests);
    for (const request of requests) write(stream, request);
  }

  #onConnectionFailed(failure: PeerFailure): void {
    this.#failedAttempts += 1;
    if (this.#failedAttempts === 1 || failure.reason !== this.#lastFailure)
      this.#log('Connection failed', failure.reason);
    this.#lastFailure = failure.reason;
    this.#resetState();
    const { reconnectBackoffMs, reconnectBackoffMaxMs } = this.#limits;
    const pauseMs = backoffMs(this.#failedAttempts - 1, reconnectBackoffMs, reconnectBackoffMaxMs);
    const cancel = this.#options.timers.schedule(pauseMs, () => this.#onBackoffElapsed());
    this.#state = { type: 'backing-off', cancel };
    this.#failAll(failure);
  }

  #onBackoffElapsed(): void {
    this.#state = { type: 'idle' };
    if (this.#unsent.length > 0) this.#connect();
  }

  #disconnect(failure: PeerFailure): void {
    if (this.#state.type === 'connecting') return this.#onConnectionFailed(failure);
    this.#resetState();
    this.#failAll(failure);
  }

  /** A request that was still waiting for the connection times out alone. */
  #onTimeout(request: PeerRequest, apiName: string, timeoutMs: number): void {
    const reason = `no response to ${apiName} within ${timeoutMs} ms`;
    if (this.#state.type === 'connected') {
      this.#disconnect({ reason });
      return;
    }
    this.#unsent = this.#unsent.filter((other) => other !== request);
    request.fail({ reason });
  }

  #onResponse(frame: Uint8Array): void {
    const request = this.#inFlight[0];
    if (this.#state.type !== 'connected' && !this.#isAuthenticating) return;
    if (request === undefined) throw new UnexpectedResponse(decodeCorrelationId(frame));
    const deliver = request.read(frame);
    this.#inFlight.shift();
    request.cancelTimeout();
    deliver();
  }

  #resetState(): void {
    const state = this.#state;
    this.#state = { type: 'idle' };
    this.#isAuthenticating = false;
    if (state.type === 'backing-off') state.cancel();
    if (state.type === 'connecting') state.cancelTimeout();
    if (state.type === 'connecting' || state.type === 'connected') state.stream.destroy();
  }

  /** Requests that callers send from their callbacks belong to the next connection. */
  #failAll(failure: PeerFailure): void {
    const failed = [...this.#inFlight.splice(0), ...this.#unsent.splice(0)];
    for (const request of failed) {
      request.cancelTimeout();
      request.fail(failure);
    }
  }

  #log(message: string, reason?: string): void {
    const { log, name } = this.#options;
    const { id, host, port } = this.peer;
    log.info(`${message}: node ${id} at ${host}:${port} (${name})`, reason === undefined ? {} : { reason });
  }
}

/** Returns the same memory for each response. It grows on demand; a buffer above `MAX_REUSED_BYTES` is used only once. */
function reusedMemory(): (size: number) => Uint8Array {
  let reused = Buffer.allocUnsafeSlow(READ_BYTES);
  return (size) => {
    if (size <= reused.length) return reused;
    const larger = Buffer.allocUnsafeSlow(
      Math.min(Math.max(size, reused.length * 2), Math.max(size, MAX_REUSED_BYTES)),
    );
    if (larger.length <= MAX_REUSED_BYTES) reused = larger;
    return larger;
  };
}

function write(stream: ByteStream, { frame }: PeerRequest): void {
  const rest = stream.writeNow?.(frame) ?? frame;
  if (rest.length > 0) stream.write(rest, totalLength(rest), () => {});
}

/** A protocol violation by the peer, because responses must arrive in the order of the requests. */
class UnexpectedResponse extends Error {
  constructor(correlationId: number) {
    super(`unexpected response with correlation id ${correlationId}`);
    this.name = 'UnexpectedResponse';
  }
}
