/**
 * Spans of the ticketing services. They are recorded only if `bootstrapService` has started the SDK. The context of a
 * trace travels in the headers of records and in the rows of the outbox. The consumers of the seat projector and of the
 * statistics create no spans.
 */
export { traceRedisScript, traceStatement } from './tracing/database-spans.ts';
export { traceConsumer, traceContextOf, traceSend, traceUntilNow } from './tracing/messaging-spans.ts';
export { traceCall, type TraceContext, traceIdOf, traceStored } from './tracing/spans.ts';
