import { setImmediate as nextTurn } from 'node:timers/promises';
import type { FactoryProvider } from '@nestjs/common';
import { expect, it, vi } from 'vitest';
import type { GiveWayPolicy } from './give-way-policy.ts';
import { giveWayBeforePoll, GiveWayModule } from './give-way.module.ts';

it('F72: holds the records of a poll back while it gives way, but never its commit', async () => {
  const pressure = Promise.withResolvers<void>();
  const modules = { get: () => ({ wait: () => pressure.promise }) as GiveWayPolicy };
  const process = vi.fn();
  const processing = giveWayBeforePoll(modules, { type: 'process' }).then(process);
  await giveWayBeforePoll(modules, { type: 'commit' });
  await nextTurn();
  expect(process).not.toHaveBeenCalled();
  pressure.resolve();
  await processing;
  expect(process).toHaveBeenCalledOnce();
});

it('F72: gives way while the topic grows on a busy machine, unless GIVE_WAY is off', async () => {
  const admin = {
    describeTopics: async () => [{ partitions: [{ partition: 0 }] }],
    listOffsets: async () => [{ offset: performance.now() }],
  };
  const [{ useFactory }] = GiveWayModule.register('kafka', { name: 'orders' }, () => () => 1).providers as [
    FactoryProvider,
  ];
  const policies = [true, false].map((GIVE_WAY): GiveWayPolicy => useFactory({ admin: () => admin }, { GIVE_WAY }));
  await expect.poll(() => policies.map((policy) => policy.isActive())).toEqual([true, false]);
});
