// @module-tag long
/** Set BROKERS to run the sale on other brokers, such as Apache Kafka. */
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setSwitches } from '@seatlog/load-tests';
import { startRedisCluster } from '@seatlog/local-stack';
import { borrowedServices } from '@seatlog/ticketing-stack';
import { expect, inject, it, onTestFinished } from 'vitest';
import { SaleStack } from '../faults/sale-stack.ts';
import { Shop } from '../faults/shop.ts';
import { fakeClock } from '../../fake-clock.ts';
import { loggingProcessesIn, reportLogTails } from '../../log-tails.ts';
import { expectCleanSale, startSharedSale, TOKEN_SECRET } from './shared-sale.ts';

it('T33: a sale on three APIs, two projectors, two workers and a Redis Cluster ends with a clean audit', {
  tags: ['long', 'linux'],
}, async () => {
  const redis = await startRedisCluster();
  onTestFinished(async () => redis[Symbol.asyncDispose]());
  const appEnvironment = { TOKEN_SECRET, PARTITION_KEY: 'section' };
  const external = { ...borrowedServices({ BROKERS: inject('brokers') }), redisUrl: redis.url };
  const stack = await SaleStack.start({
    events: [],
    apis: 3,
    workers: 2,
    seatMap: true,
    durable: false,
    external,
    appEnvironment,
  });
  onTestFinished(() => stack[Symbol.asyncDispose]());
  reportLogTails(() => loggingProcessesIn(stack.dataDirectory));
  const projector = await stack.startAnother('seat-projector', 'seat-projector-2', appEnvironment);
  const { apps, bookingApiUrl: url } = stack.endpoints;
  const apiUrls = ['booking-api', 'booking-api-2', 'booking-api-3'].map((name) => apps[name] ?? '');
  const instances = { url, apiUrls, mapUrls: [apps['seat-projector'] ?? '', projector.url] };

  const sale = await startSharedSale(stack, instances);
  await expectCleanSale(stack, sale, instances);
  const spanning = `SELECT order_id FROM reservations WHERE status = 'CONFIRMED'
    GROUP BY order_id HAVING count(DISTINCT source_partition) > 1`;
  expect(await stack.rows(spanning)).not.toEqual([]);
});

it('L12: the metrics and the settings at the address of a shop cover all its APIs, also after a crash', {
  tags: ['long', 'linux'],
}, async () => {
  const stack = await SaleStack.start({ apis: 2, durable: false, appEnvironment: { SEATLOG_LAB: 'true' } });
  onTestFinished(() => stack[Symbol.asyncDispose]());
  reportLogTails(() => loggingProcessesIn(stack.dataDirectory));
  const { endpoints } = stack;
  const ofSecond = { ...endpoints, bookingApiUrl: endpoints.apps['booking-api-2'] ?? '' };
  const first = stack.process('booking-api');
  const acksAt = async ({ bookingApiUrl }: typeof endpoints) =>
    (await (await fetch(`${bookingApiUrl}/metrics`)).text()).match(/(?<=^booking_producer_acks\S+ ).+/gm);

  await setSwitches(endpoints, { acks: '1' });
  await expect.poll(() => acksAt(endpoints)).toEqual(['1', '1']);

  first.kill('SIGSTOP');
  await expect(setSwitches(ofSecond, { acks: 'all' })).rejects.toThrow('has not confirmed the change');
  await expect.poll(() => acksAt(ofSecond)).toEqual(['-1']);

  first.kill('SIGKILL');
  await first.exited;
  await expect.poll(() => setSwitches(endpoints, { acks: '0' })).toMatchObject({ acks: '0' });
  await first.restart();
  await expect.poll(() => acksAt(endpoints)).toEqual(['0', '0']);
});

it('T34: a queue sells again after the clock of a machine was wrong, and doctor names that clock', {
  tags: ['long', 'faketime'],
}, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-clock-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const setClock = (offset: string): void => {
    writeFileSync(join(folder, 'next'), `${offset}\n`);
    renameSync(join(folder, 'next'), join(folder, 'clock'));
  };
  setClock('+0');
  // The services of the stack share the wrong clock. The stores and a second API have the right one.
  const settings = { TOKEN_SECRET, WAITING_ROOM: 'auto', SEND_MAIL: 'true' };
  const stack = await SaleStack.start({
    durable: false,
    appEnvironment: { ...settings, ...fakeClock(join(folder, 'clock')) },
  });
  onTestFinished(() => stack[Symbol.asyncDispose]());
  reportLogTails(() => loggingProcessesIn(stack.dataDirectory));
  const { bookingApiUrl, operatorSecret } = stack.endpoints;
  const { url } = await stack.startAnother('booking-api', 'booking-api-2', settings);
  const shop = await Shop.open(stack, url);
  const admission = `${bookingApiUrl}/events/${shop.eventId}/admission`;
  const headers = { authorization: `Bearer ${operatorSecret}`, 'content-type': 'application/json' };
  await fetch(admission, { method: 'POST', headers, body: JSON.stringify({ pace: 10 }) });
  const doctor = () => stack.seatlog('doctor').catch(({ stdout }: { stdout: string }) => stdout);
  let seat = 0;
  const visitBoth = () => Promise.all([bookingApiUrl, url].map((each) => shop.visit(`fan-${++seat}`, seat, each)));
  const bought = [{ type: 'bought' }, { type: 'bought' }];
  expect(await visitBoth()).toMatchObject(bought);

  for (const [offset, words] of [
    ['+10m', 'ahead of'],
    ['-10m', 'behind'],
  ] as const) {
    setClock(offset);
    const meanwhile = visitBoth();
    await expect
      .poll(doctor)
      .toMatch(new RegExp(`✗ the clock of booking-api on \\S+ is \\d+ s ${words} that of PostgreSQL`));
    setClock('+0');
    expect(await visitBoth()).toMatchObject(bought);
    await meanwhile;
  }
  expect(await (await fetch(admission, { headers })).json()).toMatchObject({ queue: { waiting: 0 } });
  expect((await stack.auditWhenIdle(shop.journal)).violations).toEqual([]);
  await expect.poll(() => stack.queryNumber(`SELECT count(*) FROM mails WHERE status = 'DUE'`)).toBe(0);
  await expect.poll(doctor).toContain('✓ the clocks agree');
});
