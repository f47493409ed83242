import { propagation, SpanStatusCode, trace } from '@opentelemetry/api';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { createLogger } from '../logging/logger.ts';
import { traceRedisScript, traceStatement } from './database-spans.ts';
import { traceRequest } from './http-spans.ts';
import { traceConsumer, traceContextOf, traceSend } from './messaging-spans.ts';
import { traceCall } from './spans.ts';
import { startTracing } from './start-tracing.ts';

const traceparent = (digit: string, flags = '01') => `00-${digit.repeat(32)}-${digit.repeat(16)}-${flags}`;
const record = (header: string | null) => ({
  partition: 0,
  offset: 7,
  headers: [{ key: 'traceparent', value: header === null ? null : Buffer.from(header) }],
});
const consume = <T>(headers: readonly (string | null)[], work: () => Promise<T>) =>
  traceConsumer(
    { type: 'process', groupId: 'writer', batches: [{ topic: 'orders', records: headers.map(record) }] },
    work,
  );
const done = () => Promise.resolve();

describe('without the SDK', () => {
  afterEach(() => void vi.unstubAllEnvs());

  it.each([{ OTEL_EXPORTER_OTLP_ENDPOINT: '' }, { OTEL_TRACES_EXPORTER: 'none' }, { OTEL_SDK_DISABLED: 'TRUE' }])(
    'tracing stays off with %o',
    async (variables) => {
      for (const name of Object.keys(process.env)) if (name.startsWith('OTEL_')) vi.stubEnv(name, undefined);
      vi.stubEnv('OTEL_EXPORTER_OTLP_ENDPOINT', 'http://127.0.0.1:4318');
      for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
      expect(await startTracing('test', createLogger({ service: 'test', level: 'fatal' }))).toBeNull();
    },
  );

  it('adds no promise and describes no span', () => {
    const work = done();
    expect(
      consume([traceparent('a')], () =>
        traceCall(
          () => expect.unreachable(),
          () => work,
        ),
      ),
    ).toBe(work);
  });

  it('passes a stored context on', async () => {
    const send = vi.fn(async () => record(null));
    await traceSend('refunds', send, { traceparent: traceparent('a') });
    expect(send).toHaveBeenCalledWith({ traceparent: traceparent('a') });
  });
});

describe('the spans of a poll', () => {
  const exporter = new InMemorySpanExporter();
  const finished = () => exporter.getFinishedSpans().map((span) => `${span.spanContext().traceId[0]}: ${span.name}`);

  beforeAll(() => {
    trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
    propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  });
  afterEach(() => exporter.reset());
  afterAll(() => {
    trace.disable();
    propagation.disable();
  });

  it('appear once in each sampled trace', async () => {
    const headers = [traceparent('a'), traceparent('b'), traceparent('a'), traceparent('c', '00'), 'malformed', null];
    await consume(headers, () => traceStatement('INSERT INTO seats (id) SELECT * FROM unnest($1)', done));
    expect(finished()).toEqual(['a: INSERT seats', 'b: INSERT seats', 'a: process orders', 'b: process orders']);
    expect(exporter.getFinishedSpans().map(({ links }) => links.length)).toEqual([0, 0, 2, 1]);
  });

  it('are continued only for their own records', async () => {
    const headers = [traceparent('a'), null, traceparent('b')];
    const contexts = await consume(headers, async () => headers.map(record).map(traceContextOf));
    expect(contexts.map((context) => context?.['traceparent']?.slice(0, 4))).toEqual(['00-a', undefined, '00-b']);
  });

  it('give their id to the log lines of a request, but not to those of a poll, which has other orders too', async () => {
    const ids: unknown[] = [];
    const destination = { write: (line: string) => void ids.push(JSON.parse(line).traceId) };
    const logger = createLogger({ service: 'test', destination });
    const request = { url: '/', routeOptions: { url: '/' }, headers: { traceparent: traceparent('a') } };
    traceRequest.call(null as never, request as never, { raw: { once: () => {} } } as never, () => logger.info('paid'));
    await consume([traceparent('b'), null], async () => logger.info('stored'));
    expect(ids).toEqual(['a'.repeat(32), undefined]);
  });

  it('omit the calls within a call', async () => {
    await consume([traceparent('a')], () =>
      traceCall(
        () => ({ name: 'update' }),
        () => traceRedisScript('sell', done),
      ),
    );
    expect(finished()).toEqual(['a: update', 'a: process orders']);
  });

  it('have the code of an error, but not its message', async () => {
    const error = Object.assign(new Error('alice already exists'), { code: '23505' });
    await expect(consume([traceparent('a')], () => Promise.reject(error))).rejects.toBe(error);
    const [span] = exporter.getFinishedSpans();
    expect(span?.status).toEqual({ code: SpanStatusCode.ERROR });
    expect(span?.attributes['error.type']).toBe('23505');
  });
});
