/**
 * Spans of the ticketing services. They are recorded only if `bootstrapService` has started the SDK. The context of a
 * trace travels in the headers of records and in the rows of the outbox. The consumers of the seat projector and of the
 * statistics create no spans.
 */
export { traceRedisScript, traceStatement } from './tracing/database-spans.ts';
export { traceConsumer, traceContextOf, traceSend } from './tracing/messaging-spans.ts';
export { traceCall, type TraceContext, traceStored } from './tracing/spans.ts';
