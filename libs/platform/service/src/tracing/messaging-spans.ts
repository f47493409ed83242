/** https://opentelemetry.io/docs/specs/semconv/messaging/kafka/ */
import { type Attributes, propagation, ROOT_CONTEXT, type SpanContext, SpanKind, trace } from '@opentelemetry/api';
import {
  activeSpans,
  contextOf,
  endAfter,
  type SpanDescription,
  startSpan,
  toTraceContext,
  type TraceContext,
  withSpans,
} from './spans.ts';

interface RecordPosition {
  readonly partition: number;
  readonly offset: number;
}

interface TracedRecord extends RecordPosition {
  readonly headers: readonly { readonly key: string; readonly value: Uint8Array | null }[];
}

interface ConsumerStep {
  readonly type: 'process' | 'commit';
  readonly groupId: string | undefined;
  readonly batches: readonly { readonly topic: string; readonly records: readonly TracedRecord[] }[];
}

const decoder = new TextDecoder();

/**
 * Calls `send` with the headers that continue the active trace, or the `stored` one. Without a trace, there are no
 * headers.
 */
export function traceSend<T extends RecordPosition>(
  topic: string,
  send: (headers?: TraceContext) => Promise<T>,
  stored?: TraceContext,
): Promise<T> {
  const [active] = activeSpans();
  const parent = stored === undefined ? active && contextOf(active) : propagation.extract(ROOT_CONTEXT, stored);
  if (parent === undefined) return send();
  const attributes = operationAttributes('send', topic);
  const span = startSpan({ name: `send ${topic}`, kind: SpanKind.PRODUCER, attributes }, parent);
  return endAfter([span], async () => {
    const position = await send(span.isRecording() ? toTraceContext(span) : stored);
    span.setAttributes(positionAttributes(position));
    return position;
  });
}

/**
 * An interceptor for `KafkaModule`. Each trace among the records of a poll gets one span, which is a child of the send
 * of its first record and has links to the sends of all its records.
 */
export function traceConsumer<T>({ type, groupId, batches }: ConsumerStep, next: () => Promise<T>): Promise<T> {
  // Without the SDK, there is no propagator.
  if (propagation.fields().length === 0) return next();
  const topic = batches[0]?.topic ?? '';
  const records = batches.flatMap((batch) => batch.records);
  const allLinks = records.flatMap((record) => {
    const context = senderOf(record);
    return context === undefined ? [] : [{ context, attributes: positionAttributes(record) }];
  });
  const description = {
    name: `${type} ${topic}`,
    kind: type === 'process' ? SpanKind.CONSUMER : SpanKind.CLIENT,
    attributes: {
      ...operationAttributes(type, topic),
      'messaging.consumer.group.name': groupId,
      'messaging.batch.message_count': records.length,
    },
  };
  const spans = [...Map.groupBy(allLinks, ({ context }) => context.traceId).values()]
    .map((links) =>
      startSpan({ ...description, links }, trace.setSpanContext(ROOT_CONTEXT, links[0]?.context as SpanContext)),
    )
    .filter((span) => span.isRecording());
  return spans.length === 0 ? next() : endAfter(spans, () => withSpans(spans, next));
}

/** Returns the context of the span that is processing the record, to be stored with work that continues later. */
export function traceContextOf(record: TracedRecord): TraceContext | undefined {
  const spans = activeSpans();
  if (spans.length === 0) return undefined;
  const traceId = senderOf(record)?.traceId;
  const span = spans.find((each) => each.spanContext().traceId === traceId);
  return span && toTraceContext(span);
}

/** Adds a span that ends at this moment to the trace of the record, if it has one. */
export function traceUntilNow(record: TracedRecord, description: SpanDescription): void {
  const sender = senderOf(record);
  if (sender !== undefined) startSpan(description, trace.setSpanContext(ROOT_CONTEXT, sender)).end(new Date());
}

function senderOf({ headers }: TracedRecord): SpanContext | undefined {
  if (headers.length === 0) return undefined;
  const carrier = Object.fromEntries(headers.map(({ key, value }) => [key, decoder.decode(value ?? undefined)]));
  return trace.getSpanContext(propagation.extract(ROOT_CONTEXT, carrier));
}

function operationAttributes(name: 'send' | ConsumerStep['type'], topic: string): Attributes {
  return {
    'messaging.system': 'kafka',
    'messaging.operation.name': name,
    'messaging.operation.type': name === 'commit' ? 'settle' : name,
    'messaging.destination.name': topic,
  };
}

function positionAttributes({ partition, offset }: RecordPosition): Attributes {
  return { 'messaging.destination.partition.id': String(partition), 'messaging.kafka.offset': offset };
}
