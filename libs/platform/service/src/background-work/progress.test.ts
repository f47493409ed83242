import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { BackgroundLoop, type BackgroundTask } from './background-loop.ts';
import { FailingItems } from './failing-items.ts';
import { HealthRegistry } from '../health/health-registry.ts';
import { Progress, toReason } from './progress.ts';

let now = 0;
beforeEach(() => void vi.spyOn(performance, 'now').mockImplementation(() => now));
afterEach(() => vi.restoreAllMocks());

describe('a loop', () => {
  const health = new HealthRegistry();
  const stall = () => health.stalls().find(({ name }) => name === 'tested');

  async function start(run: BackgroundTask['run']) {
    const loop = new BackgroundLoop();
    onTestFinished(() => loop.stop());
    loop.start({ name: 'tested', run, pauseMs: 3_600_000, stallMs: 10_000, onError: () => {} });
    await nextTurn();
    return loop;
  }

  it.each<[string, BackgroundTask['run'], string]>([
    ['hangs', (signal) => once(signal, 'abort').then(() => {}), 'its current work does not end'],
    ['fails', () => Promise.reject(new Error('no database')), 'no database'],
    ['waits', async (_signal, round) => round.waitFor('the replay'), 'it waits for the replay'],
  ])('T20: is reported after its limit if it %s, and its service stays ready', async (_, run, reason) => {
    const loop = await start(run);
    now += 9999;
    expect(stall()).toBeUndefined();
    now += 1;
    expect(await health.ready()).toMatchObject({
      status: 'ok',
      stalled: expect.arrayContaining([{ name: 'tested', sinceMs: 10_000, reason }]),
    });
    await loop.stop();
    expect(stall()).toBeUndefined();
  });

  it('T21: retries less and less often up to a limit, and sooner again after a success', async () => {
    const [loop, fail] = [new BackgroundLoop(), vi.spyOn(Progress.prototype, 'fail')];
    onTestFinished(() => loop.stop());
    let rounds = 0;
    const run = async () => ((rounds += 1) === 5 ? 0 : Promise.reject(new Error('no')));
    loop.start({ name: 'tested', run, pauseMs: 1, maxRetryMs: 5, onError: () => {} });
    await expect.poll(() => fail.mock.calls.slice(0, 6).map(([, retryMs]) => retryMs)).toEqual([1, 2, 4, 5, 1, 2]);
  });

  it('T20: is not reported while it pauses, or after a round has succeeded again', async () => {
    let isBlocked = true;
    const loop = await start(async (_signal, round) => (isBlocked ? round.waitFor('it') : undefined));
    now += 10_000;
    expect(stall()).toBeDefined();
    isBlocked = false;
    loop.wake();
    await expect.poll(stall).toBeUndefined();
    now += 600_000;
    expect(stall()).toBeUndefined();
  });

  it('T20: that reads a stream is reported if an item hangs, but not while the stream has none', async () => {
    const stream = new PassThrough({ objectMode: true });
    await start(async (signal, round) => {
      for await (const item of round.follow(stream)) if (item === 'hang') return void (await once(signal, 'abort'));
    });
    for (const [item, sinceMs] of [['quick'], ['hang', 600_000]]) {
      now += 600_000;
      expect(stall()).toBeUndefined();
      stream.write(item);
      await nextTurn();
      now += 600_000;
      expect(stall()?.sinceMs).toBe(sinceMs);
    }
  });
});

it('T20: a consumer is reported once its work has waited for a minute', async () => {
  const health = new HealthRegistry();
  const progress = () =>
    [59_999, 60_000].map((waitingMs, index) => ({ groupId: `g${index}`, waitingMs, reason: 'no' }));
  health.registerConsumers({
    checkHealth() {},
    enableHandOver() {},
    startWhen() {},
    findHangs: async () => [],
    progress,
  });
  expect(health.stalls().filter(({ name }) => name.startsWith('consumer'))).toEqual([
    { name: 'consumer g1', sinceMs: 60_000, reason: 'no' },
  ]);
});

describe('attempts', () => {
  it('T20: stall while all of them fail, and no longer once their retry is overdue', () => {
    const progress = new Progress('calls');
    for (let attempt = 0; attempt < 6; attempt += 1) {
      progress.begin();
      progress.fail('refused', 10_000);
      now += 10_000;
    }
    expect(progress.stall()).toEqual({ name: 'calls', sinceMs: 60_000, reason: 'refused' });
    now += 15_000;
    expect(progress.stall()).toBeNull();
  });

  it('T20: do not stall beside one that hangs, as long as others finish', () => {
    const progress = new Progress('calls');
    progress.begin();
    now += 50_000;
    progress.begin();
    progress.finish();
    now += 50_000;
    expect(progress.stall()).toBeNull();
    now += 10_000;
    expect(progress.stall()?.sinceMs).toBe(60_000);
  });

  it('have a reason without addresses or characters that PostgreSQL refuses', () => {
    expect(toReason('550 <anna@example.org>:\0unknown\ud800')).toBe('550 … unknown\ufffd');
    expect(toReason('x'.repeat(5000))).toHaveLength(300);
  });
});

describe('failing items', () => {
  const create = () => new FailingItems({ name: 'items', isOutage: (error) => error === 'outage', onError: () => {} });

  it('T21: hold up no other item, are retried less and less often, and are reported with their reason', async () => {
    const [items, begin] = [create(), now];
    const [done, attemptedAt] = [[] as string[], [] as number[]];
    const work = async (part: readonly string[]) => {
      if (part.join() === 'bad') attemptedAt.push((now - begin) / 1000);
      if (part.includes('bad')) throw new Error('too long');
      done.push(...part);
    };
    expect(await items.run(['a', 'b', 'bad', 'c', 'd'], work)).toBe(5);
    expect([done, items.stall()]).toEqual([['a', 'b', 'c', 'd'], null]);
    for (; now - begin < 200_000; now += 1000) await items.run(['bad', 'e'], work);
    expect(done.filter((id) => id === 'e')).toHaveLength(200);
    expect(attemptedAt).toEqual([0, 1, 3, 7, 15, 31, 63, 123, 183]);
    expect(items.stall()).toEqual({ name: 'items', sinceMs: 200_000, reason: 'bad keeps failing: too long' });
    now += 45_000;
    expect(await items.run(['bad'], async () => {})).toBe(1);
    expect(items.stall()).toBeNull();
  });

  it('are forgotten when they are no longer offered', async () => {
    const items = create();
    await items.run(['bad'], () => Promise.reject(new Error('no')));
    now += 60_000;
    expect([items.stall(), items.size]).toEqual([null, 0]);
  });

  it('are not blamed for an outage', async () => {
    const [items, work] = [create(), vi.fn().mockRejectedValue('outage')];
    await expect(items.run(['a', 'b'], work)).rejects.toBe('outage');
    expect([work.mock.calls.length, items.size]).toEqual([1, 0]);
  });
});
