/**
 * Lets a test kit intercept requests between the router and the handlers, to fail or delay them or to drop their
 * responses. Without an interceptor the router calls the handlers directly, at no cost.
 *
 * An interceptor responds to each request exactly once: through `handle`, which calls the handler, or through
 * `respond`. The bytes fields of a pipelined request (Produce) are only valid until the interceptor returns, so call
 * `handle` before that or never. The response may be delayed for any time.
 */
import type { AnyApi } from '@seatlog/kafka-protocol';
import type { Handler, RequestContext, Respond } from './handler.ts';

export interface InterceptedRequest {
  readonly api: AnyApi;
  readonly body: unknown;
  readonly context: RequestContext;
  readonly respond: Respond<object>;
  /** Calls the handler. Its response is passed to `respond`; null if the request has no response. */
  handle(respond: Respond<object>): void;
}

export type RequestInterceptor = (request: InterceptedRequest) => void;

export function withInterceptor(
  api: AnyApi,
  handler: Handler<unknown, object>,
  interceptor: RequestInterceptor | undefined,
): Handler<unknown, object> {
  if (interceptor === undefined) return handler;
  return (body, context, respond) =>
    interceptor({
      api,
      body,
      context,
      respond,
      handle: (respond) => handler(body, context, respond),
    });
}
