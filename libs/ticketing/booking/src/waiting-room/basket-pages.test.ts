import { expect, it } from 'vitest';
import { REOPEN_MS } from './basket-pages.ts';
import type { PageReport } from './queue-record.ts';
import { Queue } from './queue.ts';

const fields = { eventId: 'gala', queueId: 0, at: 0 };
const seen = (seenAt: number) => ({ sessionId: 'ann', seenAt, isClosed: false });
const closed = (seenAt: number) => ({ sessionId: 'ann', seenAt, isClosed: true });

/** Ann shops, and the queue has these reports of her pages. */
function shop(...pages: PageReport[]) {
  const queue = new Queue({ type: 'Opened', ...fields, draw: null });
  let at = 0;
  queue.apply({ type: 'Joined', ...fields, sessionId: 'ann' });
  queue.apply({ type: 'Admitted', ...fields, round: 1, upTo: 1, phase: 'admitting', seatsLeft: 2 });
  queue.apply({ type: 'Entered', ...fields, sessionId: 'ann' });
  queue.apply({ type: 'Present', ...fields, numbers: [], pages });
  const after = (ms: number, stepMs = 1000) => {
    for (const end = at + ms; at < end; ) queue.apply({ type: 'Present', ...fields, at: (at += stepMs), numbers: [] });
    return { abandoned: [...queue.pages.abandoned].length, shoppers: queue.shoppers.count(at) };
  };
  return { queue, after };
}

it('Q12: a basket is abandoned ten seconds after its page has closed, and its buyer keeps the turn', () => {
  const { queue, after } = shop(seen(5), closed(5));
  expect(after(REOPEN_MS - 1000)).toEqual({ abandoned: 0, shoppers: 1 });
  expect(after(1000)).toEqual({ abandoned: 1, shoppers: 0 });
  expect(queue.placeOf('ann', REOPEN_MS)?.state).toBe('admitted');
});

it.each([
  ['a reload', [seen(5), closed(5), seen(9)], 0],
  ['a reload that overtakes the report of the closed page', [seen(5), seen(9), closed(5)], 0],
  ['a closed page whose report overtakes that of its basket', [closed(5), seen(5)], 1],
  ['two tabs that both close', [seen(5), seen(9), closed(5), closed(9)], 1],
])('Q12: recognises %s', (_name, pages, abandoned) => {
  expect(shop(...pages).after(2 * REOPEN_MS).abandoned).toBe(abandoned);
});

it('Q12: does not count an outage against a buyer who cannot reload', () => {
  expect(shop(closed(5)).after(60_000, 60_000).abandoned).toBe(0);
});

it('Q12: forgets an abandoned basket when its buyer returns or orders', () => {
  const [returning, ordering] = [shop(closed(5)), shop(closed(5))];
  for (const { after } of [returning, ordering]) after(REOPEN_MS);
  returning.queue.apply({ type: 'Present', ...fields, numbers: [], pages: [seen(6)] });
  ordering.queue.apply({ type: 'Ordered', ...fields, sessionId: 'ann', orderId: 'one' });
  ordering.queue.apply({ type: 'Present', ...fields, numbers: [], pages: [closed(7)] });
  expect([returning, ordering].map(({ after }) => after(REOPEN_MS).abandoned)).toEqual([0, 0]);
});
