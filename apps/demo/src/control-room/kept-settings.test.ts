import { expect, it } from 'vitest';
import { KeptSettings } from './kept-settings.ts';

it('restores each setting once when its service is back, also after a second run of the lab', async () => {
  const kept = new KeptSettings();
  const changes: object[] = [];
  const restore = (isApiUp: boolean) =>
    kept.restore(async (settings) =>
      'acks' in settings && !isApiUp ? Promise.reject(new Error('down')) : changes.push(settings),
    );
  kept.keep({ acks: '1', providerLimit: 25, workers: 3 });
  await restore(true);
  expect(changes).toEqual([]);
  kept.release();
  await restore(false);
  expect(changes).toEqual([{ providerLimit: 25 }]);
  kept.keep({ acks: 'all' });
  kept.release();
  await restore(true);
  await restore(true);
  expect(changes).toEqual([{ providerLimit: 25 }, { acks: '1' }]);
});
