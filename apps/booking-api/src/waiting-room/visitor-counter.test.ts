import { expect, it } from 'vitest';
import { VisitorCounter } from './visitor-counter.ts';

it.each<[string, { gapMs: number; isPage: boolean; coreShare?: number; maxPace?: number }, number]>([
  ['a rush on the page', { gapMs: 1, isPage: true }, 100],
  ['a steady stream on the page', { gapMs: 10, isPage: true }, 500],
  ['a rush of programs', { gapMs: 1, isPage: false }, 500],
  ['a rush on a fifth of a core', { gapMs: 10, isPage: true, coreShare: 0.2 }, 20],
  ['a steady stream on a fifth of a core', { gapMs: 50, isPage: true, coreShare: 0.2 }, 100],
  ['a stream above the maximum pace', { gapMs: 50, isPage: true, maxPace: 3 }, 30],
])('Q1: recognises a crowd in %s', (_name, { gapMs, isPage, coreShare = 1, maxPace = 0 }, expected) => {
  const counter = new VisitorCounter({ WAITING_ROOM_THRESHOLD: 500, WAITING_ROOM_MAX_PACE: maxPace });
  counter.readCoreShare = () => coreShare;
  let count = 0;
  for (; count < 1000 && !counter.isCrowd('gala', count * gapMs); count += 1)
    counter.add(
      { eventId: 'gala', saleStartsAt: null },
      { sessionId: `${count}`, isOrder: false, isPage, at: count * gapMs },
    );
  expect(count).toBe(expected);
  expect(counter.isCrowd('gala', 60_000)).toBe(false);
});
