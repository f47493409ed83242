import type { Queue } from '@seatlog/waiting-room';
import type { SeatLock } from '@seatlog/seat-lock';
import { createLogger } from '@seatlog/service';
import { expect, it } from 'vitest';
import type { CatalogueEntry } from '../catalogue/catalogue.service.ts';
import { SeatCounter } from './seat-counter.ts';

it('Q5: knows whose basket has expired, also if a count has failed in between', async () => {
  const readings = [
    async () => [{ state: 'HELD', sessionId: 'ann', lockedUntil: 0 }],
    () => Promise.reject(new Error('Redis is too slow')),
  ];
  const seatLock = { readSeats: () => readings.shift()?.() ?? [{ state: 'FREE' }], isLoaded: () => true };
  const counter = new SeatCounter(seatLock as unknown as SeatLock, createLogger({ service: 'test', level: 'silent' }));
  const entry = { event: { eventId: 'gala' }, prices: new Map([['gala:A-1-1', 50]]), parkedSeats: new Set() };
  const queue = { pace: { strength: 1 } } as Queue;
  const count = () => counter.count(queue, entry as unknown as CatalogueEntry);

  await expect.poll(count).toMatchObject({ free: 1 });
  expect((await count())?.expired).toEqual(new Set(['ann']));
});
