/** https://opentelemetry.io/docs/specs/semconv/http/http-spans/ */
import { propagation, ROOT_CONTEXT, SpanKind } from '@opentelemetry/api';
import type { onRequestHookHandler } from 'fastify';
import { requestTraceId } from '../logging/logger.ts';
import { markFailed, startSpan, withSpans } from './spans.ts';

const OPERATIONS_ROUTE = /^\/(health\/|metrics$)/;

export const traceRequest: onRequestHookHandler = (request, reply, done) => {
  const { method, headers, url, protocol } = request;
  const route = request.routeOptions.url;
  if (route === undefined || OPERATIONS_ROUTE.test(route)) return done();
  const attributes = {
    'http.request.method': method,
    'http.route': route,
    'url.scheme': protocol,
    // A status token is enough to cancel its order.
    'url.path': route.includes(':token') ? route.replace(':token', 'REDACTED') : url.split('?', 1)[0],
  };
  const parent = propagation.extract(ROOT_CONTEXT, headers);
  const span = startSpan({ name: `${method} ${route}`, kind: SpanKind.SERVER, attributes }, parent);
  if (!span.isRecording()) return done();
  reply.raw.once('close', () => {
    const { headersSent, statusCode } = reply.raw;
    if (headersSent) span.setAttribute('http.response.status_code', statusCode);
    if (!headersSent) markFailed(span, 'connection_closed');
    else if (statusCode >= 500) markFailed(span, String(statusCode));
    span.end();
  });
  requestTraceId.run(span.spanContext().traceId, () => withSpans([span], done));
};
