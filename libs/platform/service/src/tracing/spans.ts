/**
 * Creates spans for sampled traces. One transaction of a worker serves many orders, so several traces can be active at
 * once, and each of them gets a span for every operation. OpenTelemetry's context manager supports only one.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import {
  type Context,
  propagation,
  ROOT_CONTEXT,
  type Span,
  type SpanOptions,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api';

export interface SpanDescription extends SpanOptions {
  readonly name: string;
}

/** `traceparent` and `tracestate` of W3C Trace Context. */
export type TraceContext = Readonly<Record<string, string>>;

/** Has no cost until the first sampled trace uses it. */
const storage = new AsyncLocalStorage<readonly Span[]>({ defaultValue: [] });

export function activeSpans(): readonly Span[] {
  return storage.getStore() ?? [];
}

export function withSpans<T>(spans: readonly Span[], work: () => T): T {
  return storage.run(spans, work);
}

export function startSpan({ name, ...options }: SpanDescription, parent: Context): Span {
  return trace.getTracer('seatlog').startSpan(name, options, parent);
}

export function contextOf(span: Span): Context {
  return trace.setSpan(ROOT_CONTEXT, span);
}

export function toTraceContext(span: Span): TraceContext {
  const carrier = {};
  propagation.inject(contextOf(span), carrier);
  return carrier;
}

/** For log lines. A `traceparent` consists of a version, the id of the trace, the id of a span, and flags. */
export function traceIdOf(context: TraceContext | undefined): string | undefined {
  return context?.['traceparent']?.split('-')[1];
}

/** Ends the spans when `work` has settled. Error messages are not recorded, because they can contain personal data. */
export async function endAfter<T>(spans: readonly Span[], work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    const type = error instanceof Error ? String('code' in error ? error.code : error.name) : '_OTHER';
    for (const span of spans) markFailed(span, type);
    throw error;
  } finally {
    for (const span of spans) span.end();
  }
}

export function markFailed(span: Span, errorType: string): void {
  span.setAttribute('error.type', errorType).setStatus({ code: SpanStatusCode.ERROR });
}

/** Records `work` as a span without children in each active trace. Without one, `describe` is not called. */
export function traceCall<T>(describe: () => SpanDescription, work: () => Promise<T>): Promise<T> {
  const parents = activeSpans();
  if (parents.length === 0) return work();
  const description = describe();
  const spans = parents.map((parent) => startSpan(description, contextOf(parent)));
  return endAfter(spans, () => withSpans([], work));
}

/** Records `work` as a span in a trace whose context was stored for later. */
export function traceStored<T>(stored: TraceContext, description: SpanDescription, work: () => Promise<T>): Promise<T> {
  return endAfter([startSpan(description, propagation.extract(ROOT_CONTEXT, stored))], work);
}
