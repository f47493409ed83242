import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { type CrowdWatch, giveWayBeforePoll } from './crowd.ts';

it('F72: holds the records of a poll back while there is a crowd, but never its commit', async () => {
  const crowd = Promise.withResolvers<void>();
  const modules = { get: () => ({ giveWay: () => crowd.promise }) as CrowdWatch };
  const process = vi.fn();
  const processing = giveWayBeforePoll(modules, { type: 'process', groupId: 'a', batches: [] }).then(process);
  await giveWayBeforePoll(modules, { type: 'commit', groupId: 'a', batches: [] });
  await nextTurn();
  expect(process).not.toHaveBeenCalled();
  crowd.resolve();
  await processing;
  expect(process).toHaveBeenCalledOnce();
});
