import { expect, it, vi } from 'vitest';
import { decodeOrSkip, type SkipOptions, unprocessedRecords } from './unprocessed-records.ts';

function read(topic: string, error: Error, options: SkipOptions): unknown {
  const decode = (): never => {
    throw error;
  };
  return decodeOrSkip({ value: { decode } }, { topic, partition: 1, offset: 7, valueBytes: null }, options);
}

const NEWER = Object.assign(new Error('Upgrade.'), { isOfNewerRelease: true });

it('T7: counts every skipped record, and logs a newer one even during a flood of foreign ones', async () => {
  const logger = { warn: vi.fn() };
  using _clock = vi.spyOn(performance, 'now').mockReturnValue(0);
  for (const error of [new Error('text'), new Error('text'), NEWER])
    expect(read('flooded', error, { logger, onNewer: 'skip' })).toBeNull();
  expect(logger.warn.mock.calls).toMatchObject([
    [{ offset: 7 }, 'skipping a foreign record in flooded'],
    [{ cause: 'Upgrade.' }, 'skipping a record of a newer release in flooded'],
  ]);
  const { values } = await unprocessedRecords.get();
  expect(values.find(({ labels }) => 'topic' in labels && labels.topic === 'flooded')?.value).toBe(3);
});

it('T20: names the record and the remedy if the reader needs a newer record', () => {
  const options = { logger: { warn: vi.fn() }, onNewer: 'throw' } as const;
  expect(read('queue', new Error('text'), options)).toBeNull();
  expect(() => read('queue', NEWER, options)).toThrow('queue-1 at offset 7: Upgrade.');
});
