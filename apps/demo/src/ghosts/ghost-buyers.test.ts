import { join } from 'node:path';
import { folderOfTest, useVirtualTime } from '@seatlog/local-stack/testing';
import { Visit } from '@seatlog/shop-client';
import { expect, it, vi } from 'vitest';
import { GhostBuyers } from './ghost-buyers.ts';

const { pass } = useVirtualTime();
const HOUR_MS = 3_600_000;

it('stops an hour after the rate was set, until it is set again', async () => {
  const visit = vi.spyOn(Visit.prototype, 'run').mockResolvedValue({ type: 'left' } as never);
  const ghosts = new GhostBuyers({
    bookingApiUrl: 'http://shop.invalid',
    eventId: 'gala',
    ticketFile: join(folderOfTest(), 'tickets.json'),
  });
  for (const perMinute of [2, 1]) {
    visit.mockClear();
    ghosts.configure({ perMinute });
    await pass(1.5 * HOUR_MS);
    expect(visit.mock.calls.length).toBeCloseTo(60 * perMinute, -1);
    expect(ghosts.settings.perMinute).toBe(0);
  }
  await ghosts.stop();
});
