/**
 * Decodes a request, calls its handler and encodes the response.
 *
 * Like Kafka, closes the connection if a request is malformed, its API is unknown or its version is not supported. The
 * exception is ApiVersions: an unsupported version gets a version 0 response with the supported range (F45). If a
 * handler throws, only the connection of its client is closed.
 */
import {
  type AnyApi,
  type Api,
  apis,
  decodeRequestBody,
  decodeRequestHeader,
  ErrorCode,
  encodeResponse,
  ProtocolError,
  type RequestHeader,
} from '@seatlog/kafka-protocol';
import type { DirectHandler, Handler, HandlerDefinition, RequestContext, Respond } from './handler.ts';
import type { Logger } from '../logger.ts';
import type { BrokerMetrics, RequestCounter } from '../metrics.ts';
import type { RequestProcessor } from '../network/connection.ts';
import type { SystemCalls } from '../network/system-calls.ts';
import { ANONYMOUS, type Exchange } from '../network/exchange.ts';
import { withInterceptor, type RequestInterceptor } from './request-interceptor.ts';
import type { BrokerServices } from './services.ts';

/** An API with erased types. Its handler comes from the same definition, so their types match. */
type UntypedApi = Api<unknown, unknown, never, object>;

type AuthorizingHandler = (
  request: unknown,
  context: RequestContext,
  respond: Respond<object>,
  principal: string,
) => void;

/** Wraps the handler of an API, so that it gets only what the principal may request. */
export type RequestAuthorizer = (api: AnyApi, handle: Handler<unknown, object>) => AuthorizingHandler;

interface Route {
  readonly api: UntypedApi;
  readonly pipelined: boolean;
  readonly handle: AuthorizingHandler;
  readonly direct: DirectHandler | null;
  readonly counter: RequestCounter;
}

interface RouterServices {
  readonly log: Logger;
  readonly metrics: BrokerMetrics;
}

export class Router<Services extends RouterServices = BrokerServices> implements RequestProcessor {
  readonly #routes: readonly (Route | undefined)[];
  readonly #log: Logger;

  constructor(
    table: readonly HandlerDefinition<Services>[],
    services: Services,
    interceptor?: RequestInterceptor,
    authorizer?: RequestAuthorizer,
  ) {
    this.#log = services.log;
    const routes: (Route | undefined)[] = [];
    for (const definition of table) {
      const { api, pipelined, create, createDirect } = definition;
      const handle = withInterceptor(api, create(services), interceptor);
      routes[api.key] = {
        api,
        pipelined,
        handle: authorizer?.(api, handle) ?? handle,
        // A direct handler would bypass both.
        direct: interceptor === undefined && authorizer === undefined ? (createDirect?.(services) ?? null) : null,
        counter: counterOf(services.metrics, api.key),
      };
    }
    this.#routes = routes;
  }

  isPipelined(frame: Uint8Array): boolean {
    return this.#routes[apiKeyOf(frame)]?.pipelined ?? false;
  }

  begin(exchange: Exchange): void {
    const isInPlace = isReadInPlace(exchange);
    try {
      const bytes = isInPlace ? exchange.frame.bytes : copyAndRelease(exchange);
      if (exchange.authenticator?.intercept?.(exchange, apiKeyOf(bytes), bytes)) return;
      if (this.#handleDirectly(exchange, bytes)) return;
      const header = decodeRequestHeader(bytes);
      const route = this.#routes[header.apiKey];
      if (route === undefined || !header.isSupported) this.#rejectUnsupported(exchange, header);
      else this.#dispatch(exchange, header, route, bytes);
    } catch (error) {
      this.#fail(exchange, error);
    } finally {
      if (isInPlace) exchange.frame.release();
    }
  }

  #handleDirectly(exchange: Exchange, bytes: Uint8Array): boolean {
    const route = this.#routes[apiKeyOf(bytes)];
    if (route === undefined || route.direct === null || !route.direct(bytes, exchange)) return false;
    route.counter.count += 1;
    return true;
  }

  #dispatch(exchange: Exchange, header: RequestHeader, route: Route, bytes: Uint8Array): void {
    const { api } = route;
    route.counter.count += 1;
    const request = decodeRequestBody(api, header, bytes);
    const context = new RoutedRequest(exchange, header);
    const respond: Respond<object> = (response) => {
      if (exchange.hasResponse) {
        this.#log.error('Handler responded twice to one request', {
          api: api.name,
          clientId: header.clientId,
        });
        return;
      }
      let chunks: readonly Uint8Array[] | null = null;
      try {
        if (response !== null) {
          chunks = encodeResponse(api, header.apiVersion, header.correlationId, response);
        }
      } catch (error) {
        this.#fail(exchange, error);
      }
      exchange.respond(chunks);
    };
    route.handle(request, context, respond, exchange.authenticator?.principal ?? ANONYMOUS);
  }

  #rejectUnsupported(exchange: Exchange, header: RequestHeader): void {
    const route = this.#routes[header.apiKey];
    if (header.apiKey !== apis.apiVersions.key || route === undefined) {
      exchange.closeConnection(`API key ${header.apiKey} version ${header.apiVersion} is not supported`);
      return;
    }
    const { key, advertisedMinVersion, maxVersion } = route.api;
    const response = {
      errorCode: ErrorCode.UNSUPPORTED_VERSION,
      apiKeys: [{ apiKey: key, minVersion: advertisedMinVersion, maxVersion }],
    };
    exchange.respond(encodeResponse(apis.apiVersions, 0, header.correlationId, response));
  }

  #fail(exchange: Exchange, error: unknown): void {
    if (error instanceof ProtocolError) {
      exchange.closeConnection(`${error.code}: ${error.message}`);
      return;
    }
    this.#log.error('Request failed; closing its connection', {
      client: exchange.clientHost,
      error,
    });
    exchange.closeConnection('request failed');
  }
}

function apiKeyOf(frame: Uint8Array): number {
  return ((frame[0] ?? 0) << 8) | (frame[1] ?? 0);
}

function counterOf({ requestsByApi }: BrokerMetrics, key: number): RequestCounter {
  return requestsByApi.getOrInsert(key, { count: 0 });
}

/**
 * Pipelined requests are many and large, so they are handled in the receive buffer, and the log copies what it appends.
 * A decoded Fetch request does not refer to its frame. All others are copied, because parts of them may be kept for
 * long (member metadata).
 */
function isReadInPlace({ pipelined, frame }: Exchange): boolean {
  return pipelined || apiKeyOf(frame.bytes) === apis.fetch.key;
}

function copyAndRelease(exchange: Exchange): Uint8Array {
  const bytes = Uint8Array.prototype.slice.call(exchange.frame.bytes);
  exchange.frame.release();
  return bytes;
}

class RoutedRequest implements RequestContext {
  readonly #exchange: Exchange;
  readonly #header: RequestHeader;

  constructor(exchange: Exchange, header: RequestHeader) {
    this.#exchange = exchange;
    this.#header = header;
  }

  get apiKey(): number {
    return this.#header.apiKey;
  }

  get apiVersion(): number {
    return this.#header.apiVersion;
  }

  get correlationId(): number {
    return this.#header.correlationId;
  }

  get clientId(): string | null {
    return this.#header.clientId;
  }

  get listenerName(): string {
    return this.#exchange.listenerName;
  }

  get clientHost(): string {
    return this.#exchange.clientHost;
  }

  isConnected(): boolean {
    return this.#exchange.isConnected;
  }

  onDisconnect(action: () => void): void {
    this.#exchange.onDisconnect(action);
  }

  onSent(action: () => void): void {
    this.#exchange.onSent(action);
  }

  enableZeroCopy(calls: SystemCalls): boolean {
    return this.#exchange.enableZeroCopy(calls);
  }

  closeConnection(reason: string): void {
    this.#exchange.closeConnection(reason);
  }
}
