import { writeFileSync } from 'node:fs';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { waitingRoom } from '@seatlog/booking';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import type { Place } from '@seatlog/contracts';
import { SeatLock } from '@seatlog/seat-lock';
import { Progress, Registry } from '@seatlog/service';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import {
  type ApiFixture,
  apiFixture,
  type ApiFixtureOptions,
  EVENT,
  get,
  reserve,
  seat,
  sessionHeader,
} from '../testing/api-fixture.ts';
import { SeatCounter } from './seat-counter.ts';
import { TurnWaits } from './turn-waits.ts';
import { VisitorCounter } from './visitor-counter.ts';
import { WorkerSpeeds } from './worker-speeds.ts';

const pagesFolder = folderOfSuite();
let resources: AsyncDisposableStack;
let brokers: string;

beforeEach(async () => {
  resources = new AsyncDisposableStack();
  const topics = [{ name: waitingRoom.name, partitions: 1 }];
  brokers = resources.use(await createTestCluster({ listen: true, topics })).bootstrapServers;
});
afterEach(() => resources.disposeAsync());

/** Two visitors are a crowd, and one buyer shops at a time. Each API has an empty Redis of its own. */
async function startApi(options: ApiFixtureOptions = {}): Promise<ApiFixture> {
  const limits = { WAITING_ROOM_THRESHOLD: 2, WAITING_ROOM_MAX_SHOPPERS: 1, MAX_DRAWN_PLACES_PER_ADDRESS: 2 };
  const configuration = { ...limits, ...options.configuration, BROKERS: brokers, WAITING_ROOM: 'auto' } as const;
  const api = resources.use(await apiFixture({ ...options, configuration }));
  await expect.poll(() => phaseOf(api)).toBeDefined();
  return api;
}

const phaseOf = async ({ app }: ApiFixture) => (await get(app, `/waiting-room/${EVENT}`)).body['phase'];

const send = ({ app }: ApiFixture, buyer: string, method: 'PUT' | 'POST' | 'DELETE', path = 'place') =>
  app.inject({ method, url: `/waiting-room/${EVENT}/${path}`, headers: sessionHeader(buyer) });

const join = async (api: ApiFixture, buyer: string): Promise<Place> => (await send(api, buyer, 'PUT')).json();

const turnOf = (api: ApiFixture, buyer: string) =>
  expect.poll(() => join(api, buyer)).toMatchObject({ state: 'admitted' });

async function putBasket({ app }: ApiFixture, buyer: string, payload: { seats: string[]; token?: string }) {
  return (
    await app.inject({ method: 'PUT', url: `/events/${EVENT}/basket`, headers: sessionHeader(buyer), payload })
  ).json();
}

/** The visitors hold no seats, because their baskets do not exist. They get the places 1 and 2, and give them up. */
async function openQueue(api: ApiFixture): Promise<void> {
  const visit = (buyer: string) => putBasket(api, buyer, { seats: [seat(10)], token: crypto.randomUUID() });
  await expect.poll(() => Promise.all(['x', 'y'].map(visit)).then(() => phaseOf(api))).not.toBe('off');
  for (const buyer of ['x', 'y']) await join(api, buyer).then(() => send(api, buyer, 'DELETE'));
}

it('Q1: opens for a crowd, and lets earlier buyers finish', async () => {
  const api = await startApi();
  expect(await join(api, 'ann')).toMatchObject({ state: 'not-needed' });
  const earlier = await reserve(api.app);
  const { token } = await putBasket(api, 'ann', { seats: [seat(2), seat(3)] });
  await openQueue(api);

  expect((await get(api.app, `/waiting-room/${EVENT}`)).headers['cache-control']).toBe('public, max-age=1');
  expect(await putBasket(api, 'bob', { seats: [seat(4)] })).toMatchObject({ code: 'PLACE_REQUIRED' });
  expect((await reserve(api.app, { userId: 'bob', seats: [seat(4)] })).status).toBe(403);
  expect((await reserve(api.app, { userId: 'bob', seats: [seat(4)], basketToken: token })).status).toBe(409);
  expect((await reserve(api.app)).body).toEqual(earlier.body);
  expect((await reserve(api.app, { key: '2', seats: [seat(2)], basketToken: token })).status).toBe(202);
  expect((await reserve(api.app, { key: '3', seats: [seat(3)], basketToken: token })).status).toBe(403);
});

async function startWithPages() {
  writeFileSync(`${pagesFolder}/index.html`, 'shop');
  writeFileSync(
    `${pagesFolder}/waiting.html`,
    '<title>Seatlog</title><script type="application/json" id="data">null</script>',
  );
  const api = await startApi({ pagesFolder });
  const open = async (buyer: string, url = `/hall/${EVENT}`, headers = {}) => {
    const { body } = await api.app.inject({ url, headers: { ...sessionHeader(buyer), ...headers } });
    return body === 'shop' ? body : JSON.parse(/^<title>[^<]*<\/title>.*"data">([^<]*)<\/script>$/.exec(body)![1]!);
  };
  return { api, open };
}

it('Q9: counts visitors at their first request, and gives the next one the waiting page and then a place', async () => {
  const { api, open } = await startWithPages();
  const [event] = api.repository.events;
  const name = '</script><b>$& "Gala"';
  api.repository.events = [{ ...event!, name, revision: event!.revision + 1 }];
  await expect.poll(() => api.catalogue.refresh().then(() => api.catalogue.find(EVENT).event.name)).toBe(name);
  expect([await open('ann'), await open('bob')]).toEqual(['shop', 'shop']);
  const waitingPage = { takesPlace: true, events: [{ eventId: EVENT, name, hasQueue: true }] };
  expect([await open('cy'), await open('cy', '/')]).toMatchObject([waitingPage, waitingPage]);
  const [basket, place] = await Promise.all([putBasket(api, 'ann', { seats: [seat(1)] }), join(api, 'cy')]);
  expect([basket, place]).toMatchObject([{ refused: [] }, { state: 'waiting', number: 3 }]);
  expect([await open('ann'), await open('cy'), await open('cy', '/tickets')]).toMatchObject([
    'shop',
    waitingPage,
    'shop',
  ]);
  for (const buyer of ['ann', 'bob']) await send(api, buyer, 'DELETE');
  await turnOf(api, 'cy');
  expect(await open('cy')).toBe('shop');
});

it('L16: lets a visitor of the shop choose seats while a slow count delays the first round', async () => {
  const { api, open } = await startWithPages();
  const counter = api.app.get(SeatCounter);
  const slowCount = vi.spyOn(counter, 'countOf').mockReturnValue(undefined);
  for (const buyer of ['ann', 'bob']) await open(buyer);
  expect(await join(api, 'cy')).toMatchObject({ state: 'waiting', number: 3 });
  expect(await join(api, 'ann')).toMatchObject({ state: 'not-needed' });
  expect(await putBasket(api, 'ann', { seats: [seat(1)] })).toMatchObject({ refused: [] });
  slowCount.mockRestore();
  await expect.poll(() => join(api, 'ann')).toMatchObject({ state: 'admitted', number: 1 });
});

it('Q9: neither counts nor places crawlers and link previews', { tags: 'long' }, async () => {
  const { api, open } = await startWithPages();
  const crawlers = ['Twitterbot/1.0', 'WhatsApp/2.23.20.0', 'facebookexternalhit/1.1', 'Slackbot-LinkExpanding 1.0'];
  const openAs = (agent: string) => open(agent, undefined, { 'user-agent': agent });
  for (const agent of crawlers) expect(await openAs(agent)).toBe('shop');
  await openQueue(api);
  for (const agent of crawlers) expect(await openAs(agent)).toMatchObject({ takesPlace: false });
  expect(await openAs('Mozilla/5.0 (Linux; Android 10; CUBOT X30) Chrome/130')).toMatchObject({ takesPlace: true });
  expect(await join(api, 'ann')).toMatchObject({ number: 3 });
});

it('Q9: gives a crowd at the start page the small page, before any event has a queue', async () => {
  const { open } = await startWithPages();
  expect([await open('ann', '/'), await open('bob', '/')]).toMatchObject(['shop', { events: [{ hasQueue: false }] }]);
});

it('T20, T21: opens and admits although the queue of another event always fails, and a record is invalid', {
  tags: 'long',
}, async () => {
  const api = await startApi();
  await using client = createClient({ brokers });
  await client.producer().send({ topic: waitingRoom.name, key: EVENT, value: 'invalid' });
  const [visitors, [entry]] = [api.app.get(VisitorCounter), api.catalogue.events];
  using failed = vi.spyOn(Progress.prototype, 'fail');
  const visited = visitors.visitedEvents.bind(visitors);
  vi.spyOn(visitors, 'visitedEvents').mockImplementation((now) => ['bad', ...visited(now)]);
  vi.spyOn(api.catalogue, 'lookUp').mockImplementation((id) => (id === 'bad' ? expect.unreachable('fails') : entry));
  await openQueue(api);
  await turnOf(api, 'ann');
  expect(failed.mock.calls.map(([cause]) => cause)).toContainEqual(expect.stringContaining('the queue of bad'));
});

it('L16: places the visitors of all processes ahead of those who come after the queue has opened', {
  tags: 'long',
}, async () => {
  const [first, second] = [await startApi(), await startApi()];
  expect(await join(second, 'ann')).toMatchObject({ state: 'not-needed' });
  await join(first, 'bob');
  await join(first, 'cy');
  await expect.poll(() => phaseOf(first), { interval: 5 }).not.toBe('off');
  expect(await join(first, 'late')).toMatchObject({ number: 4 });
  await expect.poll(async () => (await join(first, 'ann')).number).toBeLessThan(4);
});

it('Q3, Q4, Q6: shares places between processes, and sells once to a buyer who orders at two of them', async () => {
  const first = await startApi();
  await openQueue(first);
  await turnOf(first, 'ann');
  await join(first, 'bob');
  const second = await startApi();
  expect(await join(second, 'cy')).toMatchObject({ state: 'waiting', number: 5, ahead: 1 });
  expect(await join(second, 'bob')).toMatchObject({ state: 'waiting', number: 4, ahead: 0 });

  const orders = [first, second].map(({ app }, index) =>
    reserve(app, { key: `key-${index}`, seats: [seat(index + 1)], cardToken: 'tok_slow_100' }),
  );
  expect(new Set((await Promise.all(orders)).map(({ status }) => status))).toEqual(new Set([202, 403]));
  for (const { payments, publisher } of [first, second]) {
    expect(payments.authorized.length - payments.voided.length).toBe(publisher.written.length);
  }
  await turnOf(second, 'bob');
  expect((await send(second, 'ann', 'POST', 'place/renewal')).json()).toMatchObject({ state: 'waiting', number: 6 });
  expect((await send(second, 'bob', 'DELETE')).statusCode).toBe(204);
  await turnOf(first, 'cy');
});

it('Q4, F60: keeps the place after a declined card, and for its order after a failure and the loss of Redis', {
  tags: 'long',
}, async () => {
  const api = await startApi();
  await openQueue(api);
  await turnOf(api, 'ann');
  expect((await reserve(api.app, { key: 'declined', cardToken: 'tok_declined' })).status).toBe(402);
  api.publisher.outcomes.push('not-written');
  expect((await reserve(api.app)).body['code']).toBe('RESERVATION_UNKNOWN');
  await api.reset();
  expect((await reserve(api.app, { key: 'another' })).status).toBe(403);
  expect((await reserve(api.app)).status).toBe(202);
});

it.each([1, 2])(
  'T14: starts on a topic that has grown, and whose records before %i are deleted',
  { tags: 'long' },
  async (offset) => {
    await using client = createClient({ brokers });
    const [producer, admin] = [client.producer(), client.admin()];
    const fields = { eventId: EVENT, queueId: 1, at: 1 };
    const record = { topic: waitingRoom, key: EVENT };
    await producer.send({ ...record, value: { type: 'Opened', ...fields, draw: null } });
    await producer.send({ ...record, value: { type: 'Joined', ...fields, sessionId: 'bob' } });
    await admin.deleteRecords([{ topic: waitingRoom.name, partition: 0, offset }]);
    await admin.createPartitions({ [waitingRoom.name]: 12 });
    const api = await startApi();
    expect(await phaseOf(api)).toBe('off');
    await openQueue(api);
    await turnOf(api, 'ann');
    expect((await reserve(api.app)).status).toBe(202);
  },
);

it('Q5: admits nobody until the worker has caught up', { tags: 'long' }, async () => {
  let drainMs = 5000;
  const api = await startApi({ estimatedDrainMs: () => drainMs });
  await openQueue(api);
  await expect.poll(() => join(api, 'ann')).toMatchObject({ state: 'waiting', queue: { phase: 'paused' } });
  drainMs = 0;
  await turnOf(api, 'ann');
});

it('T8: reads the reports of closed pages that release 0.7.0 has stored, and keeps the basket', {
  tags: 'long',
}, async () => {
  const api = await startApi();
  await openQueue(api);
  await turnOf(api, 'ann');
  const { now } = await putBasket(api, 'ann', { seats: [seat(1)] });
  const request = { url: `/events/${EVENT}/basket`, headers: sessionHeader('ann') };

  const { queueId } = (await join(api, 'bob')).queue;
  const present = { type: 'Present', eventId: EVENT, queueId, at: now, numbers: [4] };
  const stored = JSON.stringify({ ...present, pages: [{ sessionId: 'ann', seenAt: now, isClosed: true }], version: 1 });
  expect(waitingRoom.value.decode(Buffer.from(stored))).toEqual(present);
  expect((await api.app.inject(request)).json()).toMatchObject({ seats: [{ seatId: seat(1) }] });
});

it('Q12: pauses admission for the operator, also without a crowd, and a new process knows the pause and the limit', {
  tags: 'long',
}, async () => {
  const secret = 'operator'.repeat(4);
  const configuration = { OPERATOR_SECRET: secret, WAITING_ROOM_MAX_PACE: 50 };
  const control = async ({ app }: ApiFixture, payload: object, bearer = secret) => {
    const headers = { authorization: `Bearer ${bearer}` };
    return (await app.inject({ method: 'POST', url: `/events/${EVENT}/admission`, headers, payload })).json();
  };
  const first = await startApi({ configuration });
  expect(await control(first, { isPaused: true }, 'wrong')).toMatchObject({ code: 'OPERATOR_REQUIRED' });
  expect(await control(first, { maxPace: 0 })).toMatchObject({ code: 'VALIDATION' });
  expect(await control(first, { isPaused: false })).toMatchObject({ defaultMaxPace: 50, queue: null });
  await control(first, { isPaused: true });
  expect(await control(first, { maxPace: 7 })).toMatchObject({ isPaused: true, maxPace: 7 });

  const second = await startApi({ configuration });
  await expect.poll(() => join(second, 'ann')).toMatchObject({ state: 'waiting', queue: { phase: 'paused' } });
  expect(await control(second, { isPaused: false })).toMatchObject({ isPaused: false, maxPace: 7 });
  await turnOf(first, 'ann');
});

it('L18: admits at the configured pace, at that of the console, or at that of slow workers, and says which', {
  tags: 'long',
}, async () => {
  const OPERATOR_SECRET = 'operator'.repeat(4);
  const api = await startApi({
    configuration: { OPERATOR_SECRET, WAITING_ROOM_PACE: 2, WAITING_ROOM_MAX_SHOPPERS: 9 },
  });
  const request = { url: `/events/${EVENT}/admission`, headers: { authorization: `Bearer ${OPERATOR_SECRET}` } };
  const read = async () => (await api.app.inject(request)).json();
  await api.app.inject({ ...request, method: 'POST', payload: { maxPace: 50 } });
  await expect.poll(read).toMatchObject({ pace: null, defaultPace: 2, queue: { pace: 2, limit: 'setting' } });
  await api.app.inject({ ...request, method: 'POST', payload: { pace: 3 } });
  await expect.poll(read).toMatchObject({ pace: 3, queue: { pace: 3, limit: 'setting' } });

  await api.app.get(SeatLock).workerReports.save('slow', { seatsPerSecond: 0.2, recentSeats: 1, at: Date.now() });
  await expect.poll(() => api.app.get(WorkerSpeeds).seatsPerSecond).toBe(0.2);
  await Promise.all(['ann', 'bob', 'cy', 'di'].map((buyer) => join(api, buyer)));
  const metrics = () => api.app.get(Registry).metrics();
  await expect.poll(metrics).toMatch(/^booking_admission_pace.* 0\.1$[^]*^booking_admission_limit.*"workers".* 1$/m);
});

function startSaleIn(api: ApiFixture, ms: number) {
  const [event] = api.repository.events;
  api.repository.events = [{ ...event!, saleStartsAt: new Date(Date.now() + ms), revision: event!.revision + 1 }];
  return api.catalogue.refresh();
}

it('Q12, Q13: keeps a pause from weeks ahead through three starts, each of which has a queue of its own', {
  tags: 'long',
}, async () => {
  const OPERATOR_SECRET = 'operator'.repeat(4);
  const api = await startApi({ configuration: { OPERATOR_SECRET, WAITING_ROOM_THRESHOLD: 500 } });
  const admission = { url: `/events/${EVENT}/admission`, headers: { authorization: `Bearer ${OPERATOR_SECRET}` } };
  const weeksMs = 21 * 86_400_000;
  await startSaleIn(api, weeksMs);
  const paused = await api.app.inject({ ...admission, method: 'POST', payload: { isPaused: true } });
  expect(paused.json()).toMatchObject({ isPaused: true, queue: null });
  expect(await join(api, 'looker')).toMatchObject({ state: 'not-needed' });

  await startSaleIn(api, 600_000);
  await expect.poll(() => join(api, 'ann')).toMatchObject({ state: 'in-draw', queue: { places: 1 } });
  await startSaleIn(api, 0);
  await expect.poll(() => join(api, 'ann')).toMatchObject({ number: 1, queue: { phase: 'paused' } });
  await startSaleIn(api, 3_600_000);
  await expect.poll(() => phaseOf(api)).toBe('before-draw');
  expect(await join(api, 'bob')).toMatchObject({ state: 'in-draw', queue: { places: 2 } });

  await startSaleIn(api, weeksMs);
  await expect.poll(() => join(api, 'ann')).toMatchObject({ state: 'not-needed' });
  await startSaleIn(api, 0);
  expect(await putBasket(api, 'cy', { seats: [seat(1)] })).toMatchObject({ code: 'PLACE_REQUIRED' });
  await expect.poll(() => join(api, 'cy')).toMatchObject({ number: 1, queue: { phase: 'paused' } });
});

/** Adds two dates to the event. All three go on sale at this time. */
async function addDates(api: ApiFixture, startsAt: number) {
  const [event] = api.repository.events;
  const sale = { ...event!, saleStartsAt: new Date(startsAt), revision: event!.revision + 1 };
  api.repository.events = [EVENT, 'second', 'third'].map((eventId) => ({ ...sale, eventId }));
  await expect.poll(() => api.catalogue.refresh().then(() => api.catalogue.events.length)).toBe(3);
  return async (eventId: string, buyer: string): Promise<Place> =>
    (
      await api.app.inject({ method: 'PUT', url: `/waiting-room/${eventId}/place`, headers: sessionHeader(buyer) })
    ).json();
}

it('Q2, Q14: gives each date of a tour its draw, although none has a crowd of its own', async () => {
  const joinDate = await addDates(await startApi(), Date.now() + 600_000);
  expect(await joinDate(EVENT, 'ann')).toMatchObject({ state: 'not-needed' });
  await joinDate('second', 'bob');
  expect(await joinDate('third', 'cy')).toMatchObject({ state: 'in-draw', queue: { places: 1 } });
  await expect.poll(() => joinDate(EVENT, 'ann')).toMatchObject({ state: 'in-draw' });
  await expect.poll(() => joinDate('second', 'bob')).toMatchObject({ state: 'in-draw' });
});

it('Q14: gives a date its draw at a process that has seen none of the crowd', { tags: 'long' }, async () => {
  const [first, second] = [await startApi(), await startApi()];
  const startsAt = Date.now() + 600_000;
  const joinAtFirst = await addDates(first, startsAt);
  const joinAtSecond = await addDates(second, startsAt);
  for (const buyer of ['ann', 'bob']) await joinAtFirst(EVENT, buyer);
  await expect.poll(() => joinAtSecond('third', 'cy')).toMatchObject({ state: 'in-draw' });
});

it('Q12, Q14: pauses all events with one request, and a new process knows the pause and the pace of the shop', {
  tags: 'long',
}, async () => {
  const configuration = {
    OPERATOR_SECRET: 'operator'.repeat(4),
    WAITING_ROOM_THRESHOLD: 500,
    WAITING_ROOM_SHOP_PACE: 50,
  };
  const control = async ({ app }: ApiFixture, payload: object, bearer = configuration.OPERATOR_SECRET) =>
    (
      await app.inject({ method: 'POST', url: '/admission', headers: { authorization: `Bearer ${bearer}` }, payload })
    ).json();
  const first = await startApi({ configuration });
  const joinDate = await addDates(first, 0);
  expect(await control(first, { isPaused: true }, 'wrong')).toMatchObject({ code: 'OPERATOR_REQUIRED' });
  expect(await control(first, { maxPace: 5 })).toMatchObject({ code: 'VALIDATION' });
  expect(await control(first, { pace: 7 })).toMatchObject({ pace: 7, defaultPace: 50, queue: null });
  expect(await joinDate('third', 'cy')).toMatchObject({ state: 'not-needed' });
  await control(first, { isPaused: true });
  expect(await putBasket(first, 'ann', { seats: [seat(1)] })).toMatchObject({ code: 'PLACE_REQUIRED' });
  expect(await joinDate('second', 'bob')).toMatchObject({ state: 'waiting' });
  await expect.poll(() => join(first, 'ann')).toMatchObject({ state: 'waiting', queue: { phase: 'paused' } });

  const second = await startApi({ configuration });
  expect(await control(second, {})).toMatchObject({ isPaused: true, pace: 7, queue: { pace: 0, limit: 'operator' } });
  await control(second, { isPaused: false });
  await turnOf(first, 'ann');
});

it('Q2: draws the numbers of early buyers when the sale starts', async () => {
  const api = await startApi();
  await startSaleIn(api, 600_000);
  const early = () => Promise.all(['ann', 'bob'].map((buyer) => join(api, buyer)));
  await expect.poll(early).toMatchObject([{ state: 'in-draw' }, { state: 'in-draw' }]);
  expect(await join(api, 'cy')).toMatchObject({ state: 'after-draw', number: null });
  await startSaleIn(api, 0);
  await expect.poll(() => join(api, 'cy')).toMatchObject({ number: 3 });
  expect(new Set((await early()).map(({ number }) => number))).toEqual(new Set([1, 2]));
});

it('refuses to serve a queue with a record of a newer release, instead of skipping the record', async () => {
  const api = await startApi();
  await using client = createClient({ brokers });
  await client.producer().send({
    topic: waitingRoom.name,
    key: EVENT,
    value: JSON.stringify({ version: 99, type: 'Future', eventId: EVENT, queueId: 1, at: 1 }),
  });
  await expect
    .poll(async () => (await get(api.app, `/waiting-room/${EVENT}`)).body['code'])
    .toBe('WAITING_ROOM_UNAVAILABLE');
});

it('Q10: holds back a request that prefers to wait until the turn, unless its buyer has left', {
  tags: 'long',
}, async () => {
  const api = await startApi({ configuration: { WAITING_ROOM_MAX_SHOPPERS: 2 } });
  await openQueue(api);
  for (const buyer of ['ann', 'bob']) await turnOf(api, buyer);
  const url = `/waiting-room/${EVENT}/place`;
  const wait = (buyer: string, prefer: string) =>
    api.app.inject({ method: 'PUT', url, headers: { ...sessionHeader(buyer), prefer } });
  for (const prefer of ['wait=1', 'wait=0', 'wait=soon', 'return=minimal'])
    expect((await wait('cy', prefer)).json()).toMatchObject({ state: 'waiting', number: 5 });
  await join(api, 'dan');

  const waits = vi.spyOn(api.app.get(TurnWaits), 'wait');
  const closed = new AbortController();
  await api.app.listen(0, '127.0.0.1');
  const request = { method: 'PUT', headers: { ...sessionHeader('dan'), prefer: 'wait=4' }, signal: closed.signal };
  fetch((await api.app.getUrl()) + url, request).catch(() => {});
  await expect.poll(() => waits).toHaveBeenCalledOnce();
  const held = wait('cy', 'return=minimal, wait=3600');
  await expect.poll(() => waits).toHaveBeenCalledTimes(2);
  closed.abort();
  for (const buyer of ['ann', 'bob']) await send(api, buyer, 'DELETE');
  // A busy machine can exceed the limit of one request.
  for (let response = await held; response.json().state !== 'admitted';) response = await wait('cy', 'wait=4');
  expect(await Promise.all(waits.mock.results.slice(0, 2).map(({ value }) => value))).toEqual([false, true]);
});
