import { expect, it } from 'vitest';
import { HallCache } from './hall-cache.ts';

const halls = { a: { size: 40 }, b: { size: 40 }, c: { size: 40 }, club: { size: 10 }, stadium: { size: 500 } };

function cacheOf100Seats(idleBytes = Infinity) {
  const cache = new HallCache<object>({ bytesPerSeat: 1, maxBytes: 100, idleBytes: () => idleBytes });
  const created: string[] = [];
  const use = (name: keyof typeof halls, work = Promise.resolve()) =>
    cache.use(
      halls[name],
      () => [created.push(name)],
      () => work,
    );
  return { created, use };
}

it('E24: drops the hall that was used longest ago, and keeps a small one beside one that exceeds the limit', async () => {
  const { created, use } = cacheOf100Seats();
  for (const name of ['a', 'b', 'a', 'c', 'a', 'b', 'stadium', 'club', 'stadium', 'club'] as const) await use(name);
  expect(created).toEqual(['a', 'b', 'c', 'b', 'stadium', 'club']);
});

it('E24: charges an idle hall only for what it keeps', async () => {
  const { created, use } = cacheOf100Seats(20);
  for (const name of ['a', 'b', 'c', 'a', 'b', 'c', 'stadium', 'c', 'a'] as const) await use(name);
  expect(created).toEqual(['a', 'b', 'c', 'stadium', 'a']);
});

it('E24: waits while the halls that are in use fill it, also if their work fails', async () => {
  const { created, use } = cacheOf100Seats();
  const work = Promise.withResolvers<void>();
  const first = Promise.allSettled([use('a', work.promise), use('b', work.promise)]);
  const waiting = [use('c'), use('c')];
  await use('a');
  expect(created).toEqual(['a', 'b']);
  work.reject(new Error('failed'));
  await Promise.all([first, ...waiting]);
  expect(created).toEqual(['a', 'b', 'c']);
});
