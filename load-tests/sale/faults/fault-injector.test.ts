import type { ManagedProcess } from '@seatlog/local-stack';
import type { Stack } from '@seatlog/ticketing-stack';
import { expect, it } from 'vitest';
import { defaultSettings } from '../../run/plan/settings.ts';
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

it.each([
  ['goes on working', true, true, [expect.stringContaining('did not reach api, which went on working')]],
  ['is not running', false, false, [expect.stringContaining('did not reach api, which was not running')]],
  ['stands still', true, false, []],
])('L29 checks a pause whose process %s', async (_, takesSignal, isAlive, problems) => {
  const api = { name: 'api', pid: 1, isRunning: true, exited: new Promise(() => {}), kill: () => takesSignal };
  const processes: Stack['processes'] = new Map([['api', api as unknown as ManagedProcess]]);
  const settings = { ...defaultSettings, service: 'api', fault: 'pause:api:1ms@1ms' };
  using injector = new FaultInjector({ cluster: null, processes } as Stack, settings);
  injector.isAlive = async () => isAlive;
  injector.supervise();
  await injector.run(1, Promise.resolve(), 100);
  expect(injector.problems).toEqual(problems);
});
