import { expect, it, vi } from 'vitest';
import { ProgressWatch } from './progress-watch.ts';

function startWatch() {
  let time = 0;
  const activity = { isMigrating: false, blockers: [] as string[] };
  const calls = { onWait: vi.fn(), onGiveUp: vi.fn(), readActivity: vi.fn(async () => activity) };
  const watch = new ProgressWatch({ maxWaitMs: 120_000, now: () => time, ...calls });
  void watch.run('the events', () => new Promise(() => {}));
  const pass = async (seconds: number): Promise<void> => {
    for (let second = 0; second < seconds; second += 1) {
      time += 1000;
      await watch.check();
    }
  };
  return { watch, activity, pass, ...calls };
}

it('waits for as long as a migration works or events are stored, but counts no work twice', async () => {
  const { watch, activity, pass, onGiveUp } = startWatch();
  activity.isMigrating = true;
  await pass(600);
  activity.isMigrating = false;
  for (const work of ['a', 'b', 'c']) {
    watch.markDone(work);
    await pass(119);
  }
  expect(onGiveUp).not.toHaveBeenCalled();
  watch.markDone('a');
  await pass(1);
  expect(onGiveUp).toHaveBeenCalledExactlyOnceWith({ waitsFor: 'the events', waitedMs: 120_000 });
});

it('names the holder of a lock, also between two attempts, and a database that does not respond', async () => {
  const { activity, pass, onWait, onGiveUp, readActivity } = startWatch();
  activity.blockers = ['process 7 (psql)'];
  await pass(5);
  activity.blockers = [];
  await pass(10);
  expect(onWait.mock.calls).toMatchObject([[{ reason: expect.stringContaining('process 7 (psql)') }]]);
  readActivity.mockRejectedValue(new Error('timeout expired'));
  await pass(105);
  expect(onGiveUp.mock.calls).toMatchObject([[{ reason: expect.stringContaining('timeout expired') }]]);
});
