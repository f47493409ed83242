import type { SeatLock } from '@seatlog/seat-lock';
import { Rooms } from '@seatlog/waiting-room';
import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { VisitorCounter } from './visitor-counter.ts';

interface Stream {
  gapMs: number;
  isPage?: boolean;
  coreShare?: number;
  maxPace?: number;
  pace?: number;
  seatsPerSecond?: number | null;
  apis?: number;
  dates?: number;
  shopPace?: number;
  add?: () => Promise<number>;
}

it.each<[string, Stream, number]>([
  ['a rush on the page', { gapMs: 1 }, 100],
  ['a rush that is spread over three APIs', { gapMs: 4, apis: 3 }, 102],
  ['a rush that is spread over 100 dates', { gapMs: 1, dates: 100 }, 100],
  ['a steady stream for 100 dates', { gapMs: 10, dates: 100 }, 500],
  ['a stream above the pace of the shop', { gapMs: 50, dates: 10, shopPace: 3 }, 30],
  ['a stream for 100 dates that each have a maximum pace', { gapMs: 10, dates: 100, maxPace: 3 }, 500],
  ['a rush while Redis is down', { gapMs: 1, add: () => Promise.reject(new Error('no Redis')) }, 500],
  ['a rush while Redis does not respond', { gapMs: 1, add: () => new Promise(() => {}) }, 500],
  ['a steady stream on the page', { gapMs: 10 }, 500],
  ['a rush of programs', { gapMs: 1, isPage: false }, 500],
  ['a rush on a fifth of a core', { gapMs: 10, coreShare: 0.2 }, 20],
  ['a steady stream on a fifth of a core', { gapMs: 50, coreShare: 0.2 }, 100],
  ['a stream above the maximum pace', { gapMs: 50, maxPace: 3 }, 30],
  ['a stream above the pace that is set', { gapMs: 50, pace: 3 }, 30],
  ['a steady stream before the workers have shown their speed', { gapMs: 50, seatsPerSecond: null }, 100],
  ['a stream that slow workers cannot confirm', { gapMs: 125, seatsPerSecond: 10 }, 50],
])('Q1: recognises a crowd in %s', async (_name, stream, expected) => {
  const { gapMs, isPage = true, coreShare = 1, maxPace = 0, pace = 0, seatsPerSecond = 5000, apis = 1 } = stream;
  let count = 0;
  const windows = new Map<string, number>();
  const add =
    stream.add ??
    (async (name: string, windowMs: number) => {
      if (!windows.has(name)) windows.set(name, windowMs);
      return (count % (windows.get(name)! / gapMs)) + 1;
    });
  const seatLock = { newVisitors: { add } } as SeatLock;
  const configuration = {
    WAITING_ROOM_THRESHOLD: 500,
    WAITING_ROOM_SHOP_PACE: stream.shopPace ?? 0,
    WAITING_ROOM_PACE: pace,
    WAITING_ROOM_MAX_PACE: maxPace,
  };
  const counters = Array.from(
    { length: apis },
    () => new VisitorCounter(configuration, seatLock, { seatsPerSecond } as never, { rooms: new Rooms() } as never),
  );
  for (const counter of counters) counter.readCoreShare = () => coreShare;
  for (
    ;
    count < 2000 && !counters[count % apis]!.isCrowd({ eventId: '0', saleStartsAt: null }, count * gapMs);
    count += 1
  ) {
    const visit = { sessionId: `${count}`, isOrder: false, isPage, at: count * gapMs };
    counters[count % apis]!.add({ eventId: `${count % (stream.dates ?? 1)}`, saleStartsAt: null }, visit);
    await setImmediate();
  }
  expect(count).toBe(expected);
  expect(counters[0]!.isCrowd({ eventId: '0', saleStartsAt: null }, 60_000)).toBe(false);
});

it.each([
  ['repeat their orders', () => 'first', false],
  ['place new orders', (round: number) => `order ${round}`, true],
])('F74: buyers who have come slowly, and then all %s', (_, orderOf, isCrowd) => {
  const settings = { WAITING_ROOM_SHOP_PACE: 0, WAITING_ROOM_PACE: 0, WAITING_ROOM_MAX_PACE: 0 };
  const configuration = { ...settings, WAITING_ROOM_THRESHOLD: 10 } as never;
  const counter = new VisitorCounter(configuration, {} as never, {} as never, { rooms: new Rooms() } as never);
  counter.readCoreShare = () => 1;
  const sale = { eventId: 'gala', saleStartsAt: null };
  const order = (buyer: number, round: number, at: number) =>
    counter.add(sale, { sessionId: `${buyer}`, isOrder: true, orderId: orderOf(round), at });
  for (let buyer = 0; buyer < 20; buyer++) order(buyer, 0, 5000 * buyer);
  for (let buyer = 0; buyer < 20; buyer++) order(buyer, 1, 200_000);
  expect(counter.isCrowd(sale, 200_000)).toBe(isCrowd);
});
