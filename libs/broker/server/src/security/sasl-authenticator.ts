/**
 * Authenticates one connection of a SASL listener (KIP-43, KIP-152, KIP-368).
 *
 *     initial ──SaslHandshake──▶ authenticating ──SaslAuthenticate──▶ authenticated, or failed
 *     authenticated ──SaslHandshake──▶ authenticating, for the same user
 *
 * Other requests reach their handlers only in the state `authenticated`, until the session expires. Otherwise they
 * close the connection. The exception is ApiVersions in the initial state.
 */
import {
  apis,
  ByteWriter,
  decodeRequestBody,
  decodeRequestHeader,
  encodeResponse,
  ErrorCode,
  type RequestHeader,
} from '@seatlog/kafka-protocol';
import type { Clock, Timers } from '@seatlog/runtime';
import { ANONYMOUS, type Authenticator, type Exchange } from '../network/exchange.ts';
import type { SaslServer } from './sasl-servers.ts';

const MAX_LOGGED_NAME_LENGTH = 256;

export interface SaslListener {
  readonly servers: ReadonlyMap<string, SaslServer>;
  /** 0 if sessions do not expire. */
  readonly sessionLifetimeMs: number;
  readonly failureDelayMs: number;
  readonly maxUnauthenticatedBytes: number;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly onFailure: (details: Readonly<Record<string, unknown>>) => void;
}

interface Authenticating {
  readonly type: 'authenticating';
  readonly mechanism: string;
  readonly server: SaslServer;
  /** After SaslHandshake 0, messages are frames without a request header. */
  readonly isRaw: boolean;
}

type State =
  | { readonly type: 'initial' | 'failed' }
  | Authenticating
  | { readonly type: 'authenticated'; readonly expiresAt: number };

export class SaslAuthenticator implements Authenticator {
  principal = ANONYMOUS;
  isComplete = false;
  readonly #listener: SaslListener;
  #state: State = { type: 'initial' };

  constructor(listener: SaslListener) {
    this.#listener = listener;
  }

  get maxFrameBytes(): number {
    return this.isComplete ? Infinity : this.#listener.maxUnauthenticatedBytes;
  }

  intercept(exchange: Exchange, apiKey: number, frame: Uint8Array): boolean {
    const state = this.#state;
    if (state.type === 'authenticating') {
      this.#continue(state, exchange, apiKey, frame);
    } else if (state.type !== 'failed' && apiKey === apis.saslHandshake.key) {
      this.#handshake(exchange, frame);
    } else if (state.type === 'authenticated') {
      if (this.#listener.clock.monotonic() < state.expiresAt) return false;
      exchange.closeConnection('the SASL session has expired (connections.max.reauth.ms)');
    } else {
      if (state.type === 'initial' && apiKey === apis.apiVersions.key) return false;
      exchange.closeConnection(`request with API key ${apiKey} before SASL authentication`);
    }
    return true;
  }

  #handshake(exchange: Exchange, frame: Uint8Array): void {
    const header = decodeRequestHeader(frame);
    const { mechanism } = decodeRequestBody(apis.saslHandshake, header, frame);
    const { servers } = this.#listener;
    const server = servers.get(mechanism);
    const response = encodeResponse(apis.saslHandshake, header.apiVersion, header.correlationId, {
      errorCode: server === undefined ? ErrorCode.UNSUPPORTED_SASL_MECHANISM : ErrorCode.NONE,
      mechanisms: [...servers.keys()],
    });
    if (server === undefined) return this.#fail(exchange, response, mechanism, 'the mechanism is not enabled');
    this.#state = { type: 'authenticating', mechanism, server, isRaw: header.apiVersion === 0 };
    exchange.respond(response);
  }

  #continue(state: Authenticating, exchange: Exchange, apiKey: number, frame: Uint8Array): void {
    if (!state.isRaw && apiKey !== apis.saslAuthenticate.key) {
      return exchange.closeConnection(`request with API key ${apiKey} during SASL authentication`);
    }
    const header = state.isRaw ? null : decodeRequestHeader(frame);
    const message = header === null ? frame : decodeRequestBody(apis.saslAuthenticate, header, frame).authBytes;
    const step = state.server(Buffer.from(message).toString());
    if (step.type === 'challenge') {
      this.#state = { ...state, server: step.next };
      return exchange.respond(successResponse(header, step.response, 0));
    }
    const principal = `User:${step.user}`;
    if (step.type === 'failed' || (this.isComplete && principal !== this.principal)) {
      const reason = step.type === 'failed' ? step.reason : 'a re-authentication cannot change the user';
      return this.#fail(exchange, failureResponse(header, state.mechanism), state.mechanism, reason, step.user);
    }
    const { clock, sessionLifetimeMs } = this.#listener;
    this.principal = principal;
    this.isComplete = true;
    this.#state = { type: 'authenticated', expiresAt: clock.monotonic() + (sessionLifetimeMs || Infinity) };
    exchange.respond(successResponse(header, step.response, sessionLifetimeMs));
  }

  /** The delay slows down clients that reconnect immediately (KIP-306). */
  #fail(exchange: Exchange, response: Uint8Array[] | null, mechanism: string, reason: string, user?: string): void {
    const { timers, failureDelayMs, onFailure } = this.#listener;
    this.#state = { type: 'failed' };
    onFailure({
      client: exchange.clientHost,
      mechanism: mechanism.slice(0, MAX_LOGGED_NAME_LENGTH),
      user: user?.slice(0, MAX_LOGGED_NAME_LENGTH),
      reason,
    });
    const close = (): void => exchange.closeConnection('authentication failed');
    const cancel = timers.schedule(failureDelayMs, () => {
      if (response === null) return close();
      exchange.onSent(close);
      exchange.respond(response);
    });
    exchange.onDisconnect(cancel);
  }
}

function successResponse(header: RequestHeader | null, message: string, sessionLifetimeMs: number): Uint8Array[] {
  const authBytes = Buffer.from(message);
  if (header === null) {
    const size = new ByteWriter();
    size.int32(authBytes.length);
    return [size.toBytes(), authBytes];
  }
  const body = { errorCode: ErrorCode.NONE, errorMessage: null, authBytes, sessionLifetimeMs };
  return encodeResponse(apis.saslAuthenticate, header.apiVersion, header.correlationId, body);
}

/** Raw messages cannot contain an error. */
function failureResponse(header: RequestHeader | null, mechanism: string): Uint8Array[] | null {
  if (header === null) return null;
  return encodeResponse(apis.saslAuthenticate, header.apiVersion, header.correlationId, {
    errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED,
    errorMessage: `Authentication failed: invalid username or password for SASL mechanism ${mechanism}`,
    authBytes: new Uint8Array(0),
  });
}
