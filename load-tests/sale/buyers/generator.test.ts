// @module-tag long
import { createServer } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { json } from 'node:stream/consumers';
import { ManualClock } from '@seatlog/runtime/testing';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { defaultSettings } from '../../run/plan/settings.ts';
import { sum } from '../../run/statistics/sum.ts';
import { Generator, type GeneratorEvent, type GeneratorJob, type Phase } from './generator.ts';
import { createVenue } from '../venue.ts';

type Refusal = {
  readonly status: number;
  readonly code: string;
  readonly reason?: string;
  readonly retryAfter?: number;
};
type Reply = 'accept' | 'accept later' | 'hang up' | Refusal;

interface Seen {
  readonly key: string;
  readonly seats: readonly string[];
}

/** A booking API that returns the replies in turn and repeats the last one. */
async function scriptedApi(replies: readonly Reply[]) {
  const seen: Seen[] = [];
  const held: (() => void)[] = [];
  const connections = new Set<Socket>();
  const server = createServer((request, response) => {
    if (request.url === '/session') return void response.writeHead(201).end('{"session":"id.signature"}');
    const rows = [{ section: 'S2', row: '1', from: 1, states: '.'.repeat(50) }];
    if (request.method === 'GET') return void response.writeHead(200).end(JSON.stringify({ rows }));
    connections.add(request.socket);
    void (json(request) as Promise<Pick<Seen, 'seats'>>).then(({ seats }) => {
      const reply = replies[Math.min(seen.length, replies.length - 1)] ?? 'hang up';
      const key = String(request.headers['idempotency-key']);
      seen.push({ key, seats });
      if (reply === 'hang up') return void request.socket.destroy();
      const accepted = {
        orderId: `order-${key}`,
        token: key,
        statusUrl: `/reservations/${key}`,
        seats: seats.map((seatId) => ({ seatId, reservationId: `${key}-${seatId}` })),
      };
      const isRefusal = typeof reply === 'object';
      const respond = (): void => {
        response.writeHead(isRefusal ? reply.status : 202, {
          'content-type': 'application/json',
          ...(isRefusal && reply.retryAfter !== undefined && { 'retry-after': String(reply.retryAfter) }),
        });
        response.end(JSON.stringify(isRefusal ? reply : accepted));
      };
      if (reply === 'accept later') held.push(respond);
      else respond();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    seen,
    held,
    connections: () => connections.size,
  };
}

async function startGenerator(
  bookingApiUrl: string,
  {
    rate = 10,
    phase = 'measurement',
    seats = 100,
    withoutRetries,
    ...change
  }: Partial<GeneratorJob['settings'] & { rate: number; phase: Phase; seats: number; withoutRetries: boolean }> = {},
) {
  const clock = new ManualClock();
  const messages: GeneratorEvent[] = [];
  const venues = { 'warm-up': createVenue('rehearsal', 100), measurement: createVenue('gala', seats) };
  const sessions = change.crowd === 'on' ? 0 : 10;
  const job = { settings: { ...defaultSettings, ...change }, bookingApiUrl, venues, sessions, seed: 7, withoutRetries };
  const generator = await Generator.prepare(job, {
    clock,
    timers: clock,
    now: () => clock.monotonic(),
    emit: (event) => messages.push(event),
  });
  return { clock, messages, generator, run: generator.offer(phase, rate, 1) };
}

describe('the generator', () => {
  it('counts all types of responses, and records each of them', async () => {
    const taken = { status: 409, code: 'SEAT_TAKEN' };
    const { url, seen } = await scriptedApi(['accept', taken, 'hang up', taken, 'accept']);
    const { clock, run, generator } = await startGenerator(url, { connections: 1 });
    // One at a time, so that the replies match the order of the arrivals.
    for (let arrival = 1; arrival <= 10; arrival += 1) {
      await expect.poll(() => seen.length).toBe(arrival);
      clock.advance(100);
    }
    const { counts } = await run;
    expect(counts).toMatchObject({ offered: 10, started: 10, acked: 7, dropped: 0 });
    expect(counts.refused).toEqual({ SEAT_TAKEN: 2 });
    expect(counts.undecided).toBe(1);
    const outcomes = generator.journal.map((entry) =>
      entry.request === 'reserve' ? entry.outcome.type : entry.request,
    );
    expect(outcomes.toSorted()).toEqual([...Array(7).fill('accepted'), 'refused', 'refused', 'unknown']);
  });

  it('waits for a slow bank, and counts no failure', async () => {
    const working = { status: 503, code: 'RESERVATION_UNKNOWN', reason: 'payment_processing' };
    const { url, seen } = await scriptedApi([working, { status: 409, code: 'IDEMPOTENCY_IN_FLIGHT' }, 'accept']);
    const { clock, run } = await startGenerator(url, { rate: 1 });
    clock.advance(1000);
    expect(await run).toMatchObject({ counts: { acked: 1, undecided: 0 } });
    expect((await run).failures).toEqual({});
    expect([seen.length, new Set(seen.map(({ key }) => key)).size]).toEqual([3, 1]);
  });

  it('counts a buyer who gives up on an undecided payment as failed because of the provider', async () => {
    const working = { status: 503, code: 'RESERVATION_UNKNOWN', reason: 'payment_processing', searching: true };
    const { url } = await scriptedApi(['accept', working]);
    const { clock, run } = await startGenerator(url, { rate: 2, patience: 1 });
    clock.advance(1000);
    expect(await run).toMatchObject({
      failures: { PAYMENT_UNDECIDED: 1 },
      explanations: { PAYMENT_UNDECIDED: expect.stringContaining('provider') },
      failedBuyers: [{ reason: 'PAYMENT_UNDECIDED' }],
      turnedAway: 0,
      figures: { noResponseBuyers: 0 },
    });
  });

  it('counts no failure for a buyer who is in the queue when the test is interrupted', async () => {
    const poll = { minMs: 20, maxMs: 20, msPerPlace: 1, checkInMs: 0 };
    const place = { state: 'waiting', number: 5, queue: { phase: 'admitting', admitted: 0, poll } };
    let places = 0;
    await using server = createServer((request, response) => {
      if (request.url === '/session') return void response.writeHead(201).end('{"session":"id.signature"}');
      places += 1;
      response.writeHead(200, { 'content-type': 'application/json', connection: 'close' }).end(JSON.stringify(place));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { clock, run, generator } = await startGenerator(url, { rate: 1, profile: 'page' });
    clock.advance(1000);
    await expect.poll(() => places).toBeGreaterThan(1);
    generator.stop();
    const ticks = setInterval(() => clock.advance(10), 10);
    onTestFinished(() => clearInterval(ticks));
    expect(await run).toMatchObject({ counts: { offered: 1 }, failedBuyers: [], turnedAway: 0 });
  });

  it('lets a buyer who shops repeat an order that has timed out in the API, and notes the wait for the basket', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const seats = [{ seatId: 'gala:S2-1-1', reservationId: 'r' }];
    let orders = 0;
    await using server = createServer(({ url: path = '' }, response) => {
      const respond = (status: number, body: object) =>
        void response.writeHead(status, { connection: 'close' }).end(JSON.stringify(body));
      if (path === '/session') return respond(201, { session: 'id.signature' });
      if (path.endsWith('/best')) clock.advance(7000);
      if (!path.endsWith('/reservations'))
        return respond(200, { state: 'not-needed', queue: { phase: 'off' }, rows: [], seats, refused: [] });
      if ((orders += 1) > 1) return respond(202, { orderId: 'o', token: 't', statusUrl: '/reservations/t', seats });
      vi.advanceTimersByTime(5000);
      respond(503, { code: 'RESERVATION_UNKNOWN' });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const { clock, run } = await startGenerator(url, { rate: 1, profile: 'page', think: 0, mix: 'leaving=0' });
    using _ticks = setInterval(() => clock.advance(1000), 20);
    const { counts, failedBuyers, waitingSince = {} } = await run;
    expect([counts.acked, failedBuyers, Object.keys(waitingSince)]).toEqual([1, [], ['gala-0']]);
  });

  it('requests the same seats with the same keys if the seed is the same', async () => {
    const first = await scriptedApi(['accept']);
    const second = await scriptedApi(['accept']);
    for (const { url } of [first, second]) {
      const { clock, run } = await startGenerator(url);
      clock.advance(1000);
      await run;
    }
    const byKey = (seen: readonly Seen[]) => seen.toSorted((a, b) => a.key.localeCompare(b.key));
    expect(byKey(second.seen)).toEqual(byKey(first.seen));
    expect(new Set(first.seen.map(({ key }) => key)).size).toBe(10);
  });

  it('measures latencies from the scheduled time, including the wait for a connection', async () => {
    const { url, held } = await scriptedApi(['accept later', 'accept']);
    const { clock, run, generator } = await startGenerator(url, { rate: 2, connections: 1 });
    await expect.poll(() => held.length).toBe(1);
    // The second arrival is due at 500, when the only connection is in use. At 900 both requests get their responses
    // immediately.
    clock.advance(900);
    held[0]?.();
    await expect.poll(() => generator.journal).toHaveLength(2);
    clock.advance(100);
    const { fromSchedule, generatorDelayP99Ms } = await run;
    expect(fromSchedule.p50).toBeCloseTo(400, -1);
    expect(fromSchedule.max).toBeCloseTo(900, -1);
    expect(generatorDelayP99Ms).toBe(0);
  });

  it('drops and counts arrivals that wait for a connection for more than a second', async () => {
    const { url, held } = await scriptedApi(['accept later']);
    const { clock, run } = await startGenerator(url, { connections: 2 });
    await expect.poll(() => held.length).toBe(1);
    clock.advance(3000);
    await expect.poll(() => held.length).toBe(2);
    for (const respond of held) respond();
    expect((await run).counts).toMatchObject({ acked: 2, dropped: 8 });
  });

  it('records the arrivals of the warm-up, but does not measure them', async () => {
    const { url } = await scriptedApi(['accept']);
    const { clock, messages, run, generator } = await startGenerator(url, { phase: 'warm-up' });
    clock.advance(1000);
    await run;
    expect(messages).toEqual([]);
    const measurement = generator.offer('measurement', 10, 1);
    clock.advance(1000);
    expect((await measurement).counts).toMatchObject({ offered: 10, acked: 10 });
    expect(generator.journal).toHaveLength(20);
  });

  it('uses one connection or many, as configured', async () => {
    for (const keepAlive of [true, false]) {
      const { url, seen, connections } = await scriptedApi(['accept']);
      const { clock, run } = await startGenerator(url, { 'keep-alive': keepAlive ? 'on' : 'off', connections: 1 });
      for (let arrival = 1; arrival <= 10; arrival += 1) {
        await expect.poll(() => seen.length).toBe(arrival);
        clock.advance(100);
      }
      expect((await run).counts.acked).toBe(10);
      expect(connections()).toBe(keepAlive ? 1 : 10);
    }
  });

  it('counts the buyers whom the limit of connections holds back', async () => {
    const { url, held } = await scriptedApi(['accept later']);
    const { clock, run } = await startGenerator(url, { connections: 2 });
    clock.advance(3000);
    await expect.poll(() => held.length).toBe(2);
    for (const respond of held) respond();
    expect(await run).toMatchObject({ connectionLimit: 2, figures: { heldBackBuyers: 8 } });
  });

  it('sends each buyer of a crowd on its own connection, and counts those who get no response', async () => {
    const { url, connections } = await scriptedApi(['accept', 'accept', 'hang up', 'accept later']);
    const { clock, run, generator } = await startGenerator(url, {
      crowd: 'on',
      patience: 1,
      connections: 2,
      withoutRetries: true,
    });
    clock.advance(1000);
    const { counts, figures, failures } = await run;
    expect([connections(), counts.started, counts.dropped, figures['heldBackBuyers']]).toEqual([10, 10, 0, 0]);
    expect(figures['noResponseBuyers']).toBe(10 - counts.acked);
    expect(failures['TIMEOUT']).toBeGreaterThan(0);
    expect(generator.journal).toHaveLength(10);
  });

  it('lets the buyers of a crowd create sessions once the shop asks for them', async () => {
    const { url } = await scriptedApi([{ status: 401, code: 'SESSION_REQUIRED' }, 'accept']);
    const { clock, run, generator } = await startGenerator(url, { crowd: 'on', rate: 1 });
    await expect.poll(() => generator.journal).toHaveLength(2);
    using _ticks = setInterval(() => clock.advance(1000), 20);
    const { counts, failures } = await run;
    expect([counts.acked, failures]).toEqual([1, {}]);
    expect(generator.journal).toMatchObject([{ outcome: { type: 'refused' } }, { sessionId: 'id' }]);
  });

  it('lets a buyer of a spike wait for Retry-After, repeat the key, and try another seat after a taken one', async () => {
    const overloaded = { status: 503, code: 'OVERLOADED', retryAfter: 20 };
    const { url, seen } = await scriptedApi([overloaded, { status: 409, code: 'SEAT_TAKEN' }, 'accept']);
    const change = { crowd: 'on', rate: 1, patience: 60, mix: 'pairs=0' } as const;
    const { clock, run, generator, messages } = await startGenerator(url, change);
    await expect.poll(() => generator.journal).toHaveLength(1);
    clock.advance(19_999);
    await expect.poll(() => messages).toHaveLength(19);
    expect(seen).toHaveLength(1);
    clock.advance(1);
    await expect.poll(() => generator.journal).toHaveLength(3);
    using _ticks = setInterval(() => clock.advance(1000), 20);
    expect(await run).toMatchObject({
      counts: { acked: 1 },
      failedBuyers: [],
      fromSchedule: { max: expect.closeTo(20_000, -2) },
      spike: { unsoldSeats: 99, buyersByRequests: { 3: 1 } },
    });
    expect(seen[1]).toEqual(seen[0]);
    expect(
      [seen[2]?.key, seen[2]?.seats[0]].filter((one) => one === seen[0]?.key || one === seen[0]?.seats[0]),
    ).toEqual([]);
    expect(sum(messages.map((event) => (event.type === 'second' && event.point.retries) || 0))).toBe(2);
  });

  it('fails a buyer of a spike whose moment lies beyond the patience', async () => {
    const { url, seen } = await scriptedApi([{ status: 503, code: 'OVERLOADED', retryAfter: 20 }]);
    const { clock, run } = await startGenerator(url, { crowd: 'on', rate: 1, patience: 10 });
    await expect.poll(() => seen).toHaveLength(1);
    using _ticks = setInterval(() => clock.advance(1000), 20);
    expect(await run).toMatchObject({
      failedBuyers: [{ reason: 'OVERLOADED' }],
      figures: { requests: 1, retryAfterBuyers: 1 },
    });
  });

  it.each([
    ['every seat has an order', 'accept', 8],
    ['a declined card has left a seat free', { status: 402, code: 'PAYMENT_DECLINED' }, 0],
  ] as const)('knows whether the refused buyers found no free seat if %s', async (_, second, soldOutBuyers) => {
    const { url, seen } = await scriptedApi(['accept', second, { status: 409, code: 'SEAT_TAKEN' }]);
    const { clock, run } = await startGenerator(url, { seats: 2, mix: 'pairs=0', connections: 1 });
    for (let arrival = 1; arrival <= 10; arrival += 1) {
      await expect.poll(() => seen.length).toBe(arrival);
      clock.advance(100);
    }
    expect((await run).figures).toMatchObject({ soldOutBuyers });
  });

  it.each(['off', 'on'] as const)('L3 reports a shop that refuses free seats, with --crowd %s', async (crowd) => {
    const { url } = await scriptedApi([{ status: 409, code: 'SEAT_TAKEN' }, 'accept']);
    const { clock, run, generator } = await startGenerator(url, { crowd, rate: 1, patience: 6000 });
    using _ticks = setInterval(() => clock.advance(500), 20);
    await run;
    expect(await generator.refusals.violations()).toEqual([
      expect.stringMatching(/^In 1 case, the service refused a seat that no other buyer .* seat gala:S2-/),
    ]);
  });

  it('samples a few of the accepted orders', async () => {
    const { url } = await scriptedApi(['accept']);
    const { clock, messages, run } = await startGenerator(url, { rate: 50 });
    clock.advance(1000);
    await run;
    const samples = messages.flatMap((event) => (event.type === 'orders' ? event.orders : []));
    expect(samples.length).toBeGreaterThan(0);
    expect(samples.length).toBeLessThanOrEqual(6);
  });
});
