import { expect, it } from 'vitest';
import { VisitorCounter } from './visitor-counter.ts';

it.each([
  ['a rush on the page', { gapMs: 1, isPage: true }, 100],
  ['a steady stream on the page', { gapMs: 10, isPage: true }, 500],
  ['a rush of programs', { gapMs: 1, isPage: false }, 500],
])('Q1: recognises a crowd in %s', (_name, { gapMs, isPage }, expected) => {
  const counter = new VisitorCounter({ WAITING_ROOM_THRESHOLD: 500 });
  let count = 0;
  for (; count < 1000 && !counter.isCrowd('gala', count * gapMs); count += 1)
    counter.add(
      { eventId: 'gala', saleStartsAt: null },
      { sessionId: `${count}`, isOrder: false, isPage, at: count * gapMs },
    );
  expect(count).toBe(expected);
  expect(counter.isCrowd('gala', 60_000)).toBe(false);
});
