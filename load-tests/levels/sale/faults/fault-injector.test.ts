import type { Stack } from '@seatlog/ticketing-stack';
import { expect, it } from 'vitest';
import { defaultSettings } from '../../../engine/plan/settings.ts';
import { FaultInjector } from './fault-injector.ts';

it('does not wait for a fault that is due after the end of the sale, and reports it', async () => {
  const settings = { ...defaultSettings, profile: 'fans', fault: 'kill-worker@1h' } as const;
  using injector = new FaultInjector({ cluster: null } as Stack, settings);
  const ended = Promise.resolve();
  expect(await injector.run(1, ended, 100)).toMatchObject({
    killed: [],
    noEffect: 'it was due at 3600 s, after the end of the sale',
  });
});
