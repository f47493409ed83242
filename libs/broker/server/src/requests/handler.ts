/**
 * Defines request handlers.
 *
 * A handler gets a decoded request and must call `respond` exactly once, synchronously or later. This also applies if
 * the connection has closed in the meantime; the response is then dropped. A second response is an error. The
 * connection sends responses in the order of the requests, and sends nothing for `null` (acks=0).
 *
 * Until a request has its response, later requests of the same connection wait, as in Kafka. The exception is
 * `pipelined` APIs (Produce): consecutive requests start in order without waiting, and their responses keep that
 * order. The bytes fields of pipelined requests are valid only until the handler returns; other handlers may keep
 * them.
 */
import type { AnyApi, RequestOf, ResponseInput } from '@seatlog/kafka-protocol';
import type { DirectResponse } from '../network/exchange.ts';
import type { SystemCalls } from '../network/system-calls.ts';
import type { ControllerServices } from '../raft/controller-services.ts';
import type { BrokerServices } from './services.ts';

export interface RequestContext {
  readonly apiKey: number;
  readonly apiVersion: number;
  readonly correlationId: number;
  readonly clientId: string | null;
  /**
   * Name of the listener that received the request, such as `PLAINTEXT`. Responses contain addresses of this listener.
   */
  readonly listenerName: string;
  /** Address of the client without the port. Group handlers add the leading slash of Kafka's format. */
  readonly clientHost: string;
  /** False once the connection is closed. Lets delayed requests avoid useless work. */
  isConnected(): boolean;
  /** Calls `action` once if the connection closes before the response; never after it. */
  onDisconnect(action: () => void): void;
  /** Calls `action` once the bytes of the response are no longer needed: they were sent, or never will be. */
  onSent(action: () => void): void;
  /** Returns whether the response may contain file regions, which needs a TCP connection without TLS. */
  enableZeroCopy?(calls: SystemCalls): boolean;
  /** Closes the connection without a response to this request, for example after a failed Produce with acks=0. */
  closeConnection(reason: string): void;
}

export type Respond<Response> = (response: Response | null) => void;

export type Handler<Request, Response> = (
  request: Request,
  context: RequestContext,
  respond: Respond<Response>,
) => void;

/** Accepts the response of a direct handler, exactly once. */
export interface DirectExchange {
  readonly listenerName: string;
  respond(chunks: readonly Uint8Array[] | null): void;
  respondDirectly(response: DirectResponse): void;
  closeConnection(reason: string): void;
}

/**
 * Handles a request from its encoded frame, for request shapes that are frequent enough to justify it. Returns false
 * to leave the request to the regular handler. The frame is valid only until the function returns.
 */
export type DirectHandler = (frame: Uint8Array, exchange: DirectExchange) => boolean;

/**
 * A handler with its types erased, as stored in the router's table. `Services` are the dependencies that a broker's or
 * a controller's listeners provide.
 */
export interface HandlerDefinition<Services = BrokerServices> {
  readonly api: AnyApi;
  /**
   * Consecutive requests of a connection start without waiting for the responses to earlier ones. Responses keep their
   * order.
   */
  readonly pipelined: boolean;
  readonly create: (services: Services) => Handler<unknown, object>;
  readonly createDirect?: ((services: Services) => DirectHandler) | undefined;
}

export interface HandlerOptions {
  readonly pipelined?: boolean;
  readonly direct?: (services: BrokerServices) => DirectHandler;
}

/**
 * Declares the handler of one API. `create` runs once per broker, so the handler's state can live in its closure.
 *
 * ```ts
 * export const heartbeat = defineHandler(apis.heartbeat, (services) => (request, context, respond) => { ... });
 * ```
 */
export function defineHandler<A extends AnyApi>(
  api: A,
  create: (services: BrokerServices) => Handler<RequestOf<A>, ResponseInput<A>>,
  options: HandlerOptions = {},
): HandlerDefinition {
  return {
    api,
    pipelined: options.pipelined ?? false,
    // The cast is safe: the router decodes requests with `api` itself.
    create: create as HandlerDefinition['create'],
    createDirect: options.direct,
  };
}

/** Like `defineHandler`, for the listeners of a controller. */
export function defineControllerHandler<A extends AnyApi>(
  api: A,
  create: (services: ControllerServices) => Handler<RequestOf<A>, ResponseInput<A>>,
): HandlerDefinition<ControllerServices> {
  // The cast is safe, as in `defineHandler`.
  return { api, pipelined: false, create: create as HandlerDefinition<ControllerServices>['create'] };
}

/** Declares a handler that always sends the same response, for any listener. */
export function defineFixedResponse<A extends AnyApi>(
  api: A,
  response: ResponseInput<A> & object,
): HandlerDefinition<unknown> {
  return { api, pipelined: false, create: () => (_request, _context, respond) => respond(response) };
}
