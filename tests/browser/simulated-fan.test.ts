// @module-tag long
/** The fans of `seatlog load --fans`, beside Chromium and in a shop that fails. Requires built apps (npm run build). */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { createVenue } from '@seatlog/load-tests';
import { SeededRandom } from '@seatlog/runtime/testing';
import { BookingApi, createSession, Fan, SeatMap, Site } from '@seatlog/shop-client';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { isolateLab, runCommand } from '../command.ts';
import { SaleStack } from '../sale/faults/sale-stack.ts';
import { openPage, useBrowser } from './browser.ts';
import { chooseSeats, heldFor, pay } from './shop-page.ts';

const THRESHOLD = 30;
const PATIENT = { timeout: 60_000 };
const hall = (eventId: string, seatsPerRow: number) => ({
  ...createVenue(eventId, 1).event,
  sections: [{ name: 'A', rows: 1, seatsPerRow, price: 9500 }],
});

let stack: SaleStack;
let api: BookingApi;
beforeAll(async () => {
  // With two seats, one buyer is admitted at a time.
  const events = [
    hall('open', 10),
    hall('queued-1', 2),
    hall('queued-2', 2),
    hall('slow', 2),
    hall('refused', 2),
    hall('club', 6),
    hall('faulty', 20),
    hall('paced', 20),
    ...['listed', 'june-1', 'june-2'].map((eventId) => hall(eventId, 10)),
    ...['queued-3', 'queued-4', 'may-1', 'may-2'].map((eventId) => hall(eventId, 2)),
  ];
  const appEnvironment = { WAITING_ROOM: 'auto', WAITING_ROOM_THRESHOLD: String(THRESHOLD), SEND_MAIL: 'true' };
  stack = await SaleStack.start({ seatMap: true, durable: false, events, appEnvironment });
  api = new BookingApi(stack.endpoints.bookingApiUrl, 8);
});
afterAll(() => Promise.all([api?.destroy(), stack?.[Symbol.asyncDispose]()]));

describe('a simulated fan sends the requests of Chromium', { tags: 'chromium' }, () => {
  useBrowser();
  type Buy = (eventId: string, choice: 'own' | 'best', record: (method: string, path: string) => void) => Promise<void>;

  const inChromium =
    (startsAtFrontPage: boolean): Buy =>
    async (eventId, choice, record) => {
      const page = await openPage('about:blank');
      page.context().on('request', (request) => record(request.method(), new URL(request.url()).pathname));
      await page.goto(stack.endpoints.bookingApiUrl + (startsAtFrontPage ? '/' : `/hall/${eventId}`));
      if (startsAtFrontPage) await page.locator(`a[href="/hall/${eventId}"]:has(h2)`).click();
      if (choice === 'own') await chooseSeats(page, 'A-1-1', 'A-1-2');
      else await page.getByRole('button', { name: 'Find seats' }).click();
      await heldFor(page).waitFor();
      await pay(page);
      await page.getByRole('region', { name: 'Codes for the door' }).waitFor();
      await page.close();
    };

  const asFan =
    (startsAtFrontPage: boolean): Buy =>
    async (eventId, choice, record) => {
      const random = new SeededRandom(1);
      const fan = new Fan({
        ...{ api, eventId, random, userId: `fan-${eventId}`, patienceMs: 60_000, pause: (ms) => sleep(ms, true) },
        site: new Site({ url: stack.endpoints.bookingApiUrl }),
        seatMap: new SeatMap(api, eventId, random),
        startsAtFrontPage,
        wish: { count: 2, choice, thinkMs: 0, leaves: false, isDeclined: false },
        onResponse: (_step, _response, { method, path }) => record(method, path),
      });
      expect(await fan.run()).toMatchObject({ type: 'bought' });
    };

  /** Returns the requests of each document, sorted. A poll counts once, because its number depends on the time. */
  async function requestsOf(buy: Buy, eventId: string, choice: 'own' | 'best', onPoll = () => {}): Promise<string[][]> {
    const documents: string[][] = [];
    await buy(eventId, choice, (method, path) => {
      const line = `${method} ${path.replace(`/${eventId}`, '/:id').replace(/^\/reservations\/[^/]+/, '/reservations/:token')}`;
      if (path === '/' || path.startsWith('/hall/')) documents.push([]);
      if (line === 'GET /waiting-room/:id') onPoll();
      if (!/^\/(waiting-room\/|reservations\/|halls$)/.test(path) || !documents.at(-1)?.includes(line))
        documents.at(-1)?.push(line);
    });
    return documents.map((lines) => lines.toSorted());
  }

  /** A crowd opens the queue, and leaves when the buyer behind it has polled. */
  async function behindCrowd(buy: Buy, eventId: string): Promise<string[][]> {
    const sessions = await Promise.all(Array.from({ length: THRESHOLD }, () => createSession(api)));
    const all = (method: 'PUT' | 'DELETE') => Promise.all(sessions.map((one) => api.place(method, one, eventId)));
    await expect.poll(async () => (await all('PUT')).every(({ body }) => body['number']), PATIENT).toBe(true);
    return requestsOf(buy, eventId, 'best', () => void all('DELETE'));
  }

  it.each([
    ['a link', false, 'open'],
    ['the front page', true, 'listed'],
  ])('from %s without a queue, for seats of their own choice', async (_, isListed, eventId) => {
    const expected = await requestsOf(inChromium(isListed), eventId, 'own');
    expect(expected).toEqual([expect.arrayContaining(['GET /halls/:id/stream', 'PUT /events/:id/basket'])]);
    expect(await requestsOf(asFan(isListed), eventId, 'own')).toEqual(expected);
  });

  it.each([
    ['/hall/:id', 'queued-1', 'queued-2'],
    ['/', 'queued-3', 'queued-4'],
  ])('from %s through a queue, for the best seats', async (path, ofChromium, ofFan) => {
    const [expected, sent] = await Promise.all([
      behindCrowd(inChromium(path === '/'), ofChromium),
      behindCrowd(asFan(path === '/'), ofFan),
    ]);
    expect(expected[0]).toEqual([`GET ${path}`, 'GET /waiting-room/:id', 'PUT /waiting-room/:id/place']);
    expect(sent).toEqual(expected);
  });
});

it('a fan who thinks for longer than the hold extends it', async () => {
  const [eventId, random, paths] = ['slow', new SeededRandom(1), [] as string[]];
  const fan = new Fan({
    ...{ api, eventId, random, userId: 'slow-fan', patienceMs: 60_000, pause: () => sleep(20, true) },
    site: new Site({ url: stack.endpoints.bookingApiUrl }),
    seatMap: new SeatMap(api, eventId, random),
    wish: { count: 2, choice: 'best', thinkMs: 360_000, leaves: false, isDeclined: false },
    onResponse: (_step, { status }, { path }) => void paths.push(`${status} ${path}`),
  });
  expect(await fan.run()).toMatchObject({ type: 'bought' });
  expect(paths).toContain('200 /events/slow/basket/extension');
});

it('W28: a fan whose order waits for its retry extends the hold', async () => {
  const [eventId, random, requests] = ['refused', new SeededRandom(1), [] as string[]];
  const busy = { status: 503, body: { code: 'OVERLOADED' }, retryAfterMs: 200_000 };
  using _refusal = vi.spyOn(BookingApi.prototype, 'reserve').mockResolvedValueOnce(busy);
  const fan = new Fan({
    ...{ api, eventId, random, userId: 'refused-fan', patienceMs: 100_000, pause: () => sleep(20, true) },
    site: new Site({ url: stack.endpoints.bookingApiUrl }),
    seatMap: new SeatMap(api, eventId, random),
    wish: { count: 2, choice: 'best', thinkMs: 0, leaves: false, isDeclined: false },
    onResponse: (step, { status }, { path }) => void requests.push(`${step} ${status} ${path}`),
  });
  expect(await fan.run()).toMatchObject({ type: 'bought' });
  expect(requests.filter((request) => /extension|order/.test(request))).toEqual([
    'basket 200 /events/refused/basket/extension',
    'order 202 /events/refused/reservations',
  ]);
});

describe('a rehearsal', () => {
  /** No step but the files can be too slow, however busy the machine is. */
  async function rehearse(options: string, target = stack.endpoints.bookingApiUrl) {
    isolateLab();
    const limits = ['page', 'place', 'seatMap', 'basket', 'order', 'ticket'].map(
      (step) => `--threshold ${step}P99Ms<2m`,
    );
    const line = `load --json --target ${target} --seconds 1 --think 0 --mix pairs=1,best=1,leaving=0 ${limits.join(' ')} ${options}`;
    const command = await runCommand('apps/cli/src/main.ts', line.split(' '));
    return command.parseResult() as { exitCode: number; report: string };
  }

  /** Returns the URL of a proxy that lets `onFile` delay a file, or refuse it by returning false. */
  async function startProxy(onFile: () => boolean | Promise<boolean>): Promise<string> {
    const proxy = createServer((request, response) => {
      const { url = '', method, headers } = request;
      void Promise.resolve(!url.startsWith('/assets/') || onFile()).then((isAllowed) => {
        if (!isAllowed) return response.writeHead(503).end();
        const upstream = forward(stack.endpoints.bookingApiUrl + url, { method, headers, agent: false });
        upstream.on('response', (reply) => reply.pipe(response.writeHead(reply.statusCode!, reply.headers)));
        return request.pipe(upstream.on('error', () => response.destroy()));
      });
    }).listen(0, '127.0.0.1');
    onTestFinished(() => proxy.close().closeAllConnections());
    await once(proxy, 'listening');
    return `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  }

  it('says when the hall was sold out, and how long fans waited', async () => {
    const { databaseUrl, redisUrl, brokers } = stack.endpoints;
    vi.stubEnv('DATABASE_URL', databaseUrl).stubEnv('REDIS_URL', redisUrl).stubEnv('BROKERS', brokers);
    // A sale of one second has no charts.
    const result = await rehearse('--event club --fans 8 --seconds 6 --seed 1 --threshold filesP99Ms<2m');
    const time = expect.any(Number);
    expect(result).toMatchObject({
      exitCode: 0,
      check: 'full',
      verdict: expect.arrayContaining([
        expect.stringMatching(/^The hall was sold out after .*: 8 fans came for 6 seats\./),
      ]),
      figures: { errorFans: 0, firstScreenP99Ms: time, payToTicketP99Ms: time, mailP99Ms: time },
    });
    expect(readFileSync(result.report, 'utf8')).toContain('aria-label="Where the fans were"');
  });

  it('sells several dates, also to fans from the front page', async () => {
    const result = await rehearse('--event may-1,may-2 --fans 16 --seed 1 --threshold filesP99Ms<2m');
    expect(result).toMatchObject({
      exitCode: 0,
      verdict: expect.arrayContaining([
        expect.stringMatching(/^All 2 dates were sold out after .*: 16 fans came for 4 seats\./),
      ]),
      figures: { frontPageFans: expect.toSatisfy((fans: number) => fans > 0) },
      rehearsal: { dates: ['may-1', 'may-2'].map((eventId) => ({ eventId, seats: { bought: 2, free: 0 } })) },
    });
    expect(readFileSync(result.report, 'utf8')).toContain('aria-label="Dates"');
  });

  it.each([
    ['paced', '/events/paced/admission'],
    ['june-1,june-2', '/admission'],
  ])('ends a search for the pace of %s when the seats run out, and restores %s', async (events, path) => {
    const { bookingApiUrl, operatorSecret } = stack.endpoints;
    const url = bookingApiUrl + path;
    const headers = { authorization: `Bearer ${operatorSecret}`, 'content-type': 'application/json' };
    await fetch(url, { method: 'POST', headers, body: JSON.stringify({ pace: 7 }) });
    vi.stubEnv('OPERATOR_SECRET', operatorSecret);
    // Abandoned baskets keep the hall from selling out, so the other fans wait until they are sent home.
    const result = await rehearse(`--event ${events} --fans 20 --pace find --seed 1 --mix pairs=1,best=1,leaving=0.5`);
    expect(result).toMatchObject({
      figures: { failedBuyers: 0 },
      rehearsal: { foundPace: { limit: 'seats', larger: { command: expect.stringContaining('--pace find') } } },
    });
    expect(readFileSync(result.report, 'utf8')).toContain('aria-label="The queue, per second"');
    expect(await (await fetch(url, { headers })).json()).toMatchObject({ pace: 7, maxPace: null });
  });

  it('fails behind a proxy that delays the files', async () => {
    expect(await rehearse('--event faulty --fans 1', await startProxy(() => sleep(1100, true)))).toMatchObject({
      exitCode: 99,
      verdict: expect.arrayContaining([expect.stringMatching(/^Missed limit: p99 of loading the files/)]),
    });
  });

  it('fails if one file is refused, although each fan gets a ticket', async () => {
    let files = 0;
    expect(await rehearse('--event faulty --fans 2', await startProxy(() => ++files > 1))).toMatchObject({
      exitCode: 99,
      verdict: expect.arrayContaining([
        expect.stringMatching(/^1 of 2 fans saw an error while loading the files: .*503/),
      ]),
    });
  });

  it('fails without the seat projector', { tags: 'long' }, async () => {
    stack.process('seat-projector').kill();
    expect(await rehearse('--event faulty --fans 2 --settle 1s')).toMatchObject({
      exitCode: 99,
      verdict: expect.arrayContaining([
        expect.stringMatching(/^2 of 2 fans saw an error while loading the seat map: .*seat projector/),
      ]),
    });
  });
});
