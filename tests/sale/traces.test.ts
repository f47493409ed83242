// @module-tag long
// The services run as processes, and export their spans over OTLP to a collector in the test.
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { Journal } from '@seatlog/audit';
import { type ApiRequest, BookingApi, Buyer } from '@seatlog/shop-client';
import { SaleStack } from './faults/sale-stack.ts';

interface WithAttributes {
  readonly attributes: readonly { key: string; value: object }[];
}
type Span = WithAttributes & Readonly<Record<'name' | 'traceId' | 'spanId' | 'parentSpanId', string>>;
interface ExportRequest {
  readonly resourceSpans: readonly { resource: WithAttributes; scopeSpans: readonly { spans: readonly Span[] }[] }[];
}

const attributesOf = ({ attributes }: WithAttributes): Record<string, unknown> =>
  Object.fromEntries(attributes.map(({ key, value }) => [key, Object.values(value)[0]]));

const spans: (Span & { service: unknown })[] = [];
const collector = createServer((request, response) => {
  void json(request).then(
    (body) => {
      for (const { resource, scopeSpans } of (body as ExportRequest).resourceSpans) {
        const service = attributesOf(resource)['service.name'];
        spans.push(...scopeSpans.flatMap((scope) => scope.spans.map((span) => ({ ...span, service }))));
      }
      response.end('{}');
    },
    () => response.destroy(),
  );
});

/** Sends all its requests as part of one trace. */
class TracedApi extends BookingApi {
  readonly traceId = randomBytes(16).toString('hex');
  flags = '01';

  get spans() {
    return spans.filter(({ traceId }) => traceId === this.traceId);
  }

  /** Returns `service: parent > span` for each span. */
  tree(): string[] {
    const names = new Map(this.spans.map(({ spanId, name }) => [spanId, name]));
    return this.spans.map(
      ({ service, parentSpanId, name }) => `${String(service)}: ${names.get(parentSpanId) ?? 'client'} > ${name}`,
    );
  }

  protected override send(request: ApiRequest) {
    const traceparent = `00-${this.traceId}-00f067aa0ba902b7-${this.flags}`;
    return super.send({ ...request, headers: { ...request.headers, traceparent } });
  }
}

const resources = new AsyncDisposableStack();
let stack: SaleStack;
let eventId: string;
let seatNumber = 0;

beforeAll(async () => {
  await once(resources.use(collector).listen(0, '127.0.0.1'), 'listening');
  const appEnvironment = {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
    OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json',
    OTEL_BSP_SCHEDULE_DELAY: '100',
  };
  stack = resources.use(await SaleStack.start({ appEnvironment }));
  eventId = await stack.putOnSale();
});
afterAll(() => resources.disposeAsync());

const connect = () => resources.adopt(new TracedApi(stack.endpoints.bookingApiUrl, 1), (api) => api.close());

async function buy(api: BookingApi) {
  seatNumber += 1;
  const buyer = new Buyer(api, new Journal());
  const seatIds = [`${eventId}:A-1-${seatNumber}`];
  const result = await buyer.reserve({ userId: 'alice', eventId, idempotencyKey: randomUUID(), seatIds, card: 'good' });
  if (result.type !== 'accepted') throw new Error(`not accepted: ${JSON.stringify(result)}`);
  await buyer.follow(result.order);
  return result.order;
}

it('traces a sampled order from the request to the capture, and no other order', async () => {
  const [unsampled, api] = [Object.assign(connect(), { flags: '00' }), connect()];
  await buy(unsampled);
  const { orderId } = await buy(api);
  await expect
    .poll(() => api.tree())
    .toEqual(
      expect.arrayContaining([
        'booking-api: client > POST /events/:id/reservations',
        'booking-api: POST /events/:id/reservations > EVALSHA acquire',
        'booking-api: POST /events/:id/reservations > authorize payment',
        'booking-api: POST /events/:id/reservations > send reservation-events',
        'reservation-worker: send reservation-events > process reservation-events',
        'reservation-worker: send reservation-events > confirm order',
        'reservation-worker: process reservation-events > INSERT reservations',
        'reservation-worker: process reservation-events > COMMIT',
        'reservation-worker: process reservation-events > update seat locks',
        'reservation-worker: send reservation-events > commit reservation-events',
        'fulfilment: process payment-events > capture payment',
      ]),
    );
  for (const attributes of [
    { 'http.request.method': 'POST', 'http.response.status_code': 202 },
    { 'db.system.name': 'redis', 'db.stored_procedure.name': 'acquire' },
    { 'messaging.operation.type': 'send', 'messaging.kafka.offset': expect.any(Number) },
    { 'db.system.name': 'postgresql', 'db.query.summary': 'INSERT reservations' },
    { 'messaging.operation.type': 'settle', 'messaging.consumer.group.name': 'db-writer' },
  ]) {
    expect(api.spans.map(attributesOf)).toContainEqual(expect.objectContaining(attributes));
  }
  const ofWorker = api.spans.filter(({ service }) => service === 'reservation-worker');
  expect(ofWorker.map(attributesOf)).toContainEqual({ 'seatlog.order.id': orderId });
  expect(unsampled.spans).toEqual([]);
  // The requests of `putOnSale` have no trace context.
  expect(spans.filter(({ parentSpanId }) => !parentSpanId)).toEqual([]);
});

it('traces a cancellation through the outbox, without tokens or names', async () => {
  const buying = connect();
  const { token } = await buy(buying);
  await expect.poll(() => buying.tree().join()).toContain('capture payment');
  const api = connect();
  await expect.poll(async () => (await api.cancel(token)).status).toBe(202);
  await expect
    .poll(() => api.tree())
    .toEqual(
      expect.arrayContaining([
        'booking-api: DELETE /reservations/:token > send reservation-events',
        'reservation-worker: process reservation-events > INSERT outbox',
        'outbox-relay: process reservation-events > send refund-events',
        'fulfilment: send refund-events > process refund-events',
        'fulfilment: send refund-events > commit refund-events',
        'fulfilment: process payment-events > refund payment',
      ]),
    );
  for (const secret of [token, 'tok_ok', 'alice']) expect(JSON.stringify(spans)).not.toContain(secret);
});
