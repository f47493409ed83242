import { type Queue, Rooms } from '@seatlog/waiting-room';
import { setImmediate } from 'node:timers/promises';
import type { SeatLock } from '@seatlog/seat-lock';
import { createLogger } from '@seatlog/service';
import { expect, it, vi } from 'vitest';
import type { CatalogueEntry } from '../catalogue/catalogue.service.ts';
import { SeatCounter } from './seat-counter.ts';

it('Q5: knows whose basket has expired, also if a count has failed in between', async () => {
  const readings = [
    async () => [{ state: 'HELD', sessionId: 'ann', lockedUntil: 0 }],
    () => Promise.reject(new Error('Redis is too slow')),
  ];
  const seatLock = { readHall: () => readings.shift()?.() ?? [{ state: 'FREE' }], isLoaded: () => true };
  const counter = new SeatCounter(seatLock as unknown as SeatLock, createLogger({ service: 'test', level: 'silent' }));
  const entry = { event: { eventId: 'gala' }, prices: new Map([['gala:A-1-1', 50]]), parkedSeats: new Set() };
  const queue = {} as Queue;
  const count = () => {
    counter.refresh(new Rooms().shopCapacity, new Map([[queue, entry as unknown as CatalogueEntry]]));
    return counter.countOf(queue);
  };

  await expect.poll(count).toMatchObject({ free: 1 });
  expect(count()?.expired).toEqual(new Set(['ann']));
});

it('Q14: counts a hundred halls within one budget, and the one that is nearly sold out most often', async () => {
  const counted: string[] = [];
  const readHall = ([eventId]: string[]) => {
    counted.push(eventId!);
    return Array.from({ length: eventId === '0' ? 2 : 2000 }, () => ({ state: 'FREE' }));
  };
  const logger = createLogger({ service: 'test', level: 'silent' });
  const counter = new SeatCounter({ readHall, isLoaded: () => true } as never, logger);
  const hallOf = (eventId: string) =>
    ({ event: { eventId }, prices: { size: 2000, keys: () => [eventId] }, parkedSeats: new Set() }) as never;
  const halls = new Map(Array.from({ length: 100 }, (_, date) => [{} as Queue, hallOf(`${date}`)]));
  using clock = vi.spyOn(performance, 'now');
  for (let now = 0; now < 60_000; now += 100) {
    clock.mockReturnValue(now);
    counter.refresh({ busyQueues: [...halls.keys()], pace: { strength: 1 } } as never, halls);
    await setImmediate();
    if (now === 2000) expect(new Set(counted.splice(0)).size).toBe(100);
  }
  expect(2000 * counted.length).toBeLessThanOrEqual(600_000);
  expect(new Set(counted).size).toBe(100);
  expect(counted.filter((eventId) => eventId === '0').length).toBeGreaterThan(20);
});
