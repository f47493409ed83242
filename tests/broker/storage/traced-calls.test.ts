// @module-tag long
import { describe, expect, it } from 'vitest';
import { ONE_RETRY } from './acked-journal.ts';
import { startFlushingBroker } from './broker-on-disk.ts';
import { attach } from './tracer.ts';

const TOPIC = 'seats';

describe('F8: an I/O error on a sync', { tags: 'strace' }, () => {
  it('fences the log: it rejects appends and is not synced again, but other logs continue', async () => {
    const { broker, first, second } = await startFlushingBroker(TOPIC, 2);
    const [active = ''] = broker.files(TOPIC, 0, '.log').slice(-1);
    const acked = first.acked.length;
    const tracer = await attach(broker, active, { call: 'fdatasync', effect: 'error=EIO' });
    expect(await first.write(1, ONE_RETRY)).toBe(false);
    expect(tracer.calls()).toEqual([expect.stringContaining('EIO')]);
    expect(await first.write(1, ONE_RETRY)).toBe(false);
    expect(tracer.calls()).toHaveLength(1);
    await tracer.detach();

    // The disk works again, but it is unknown what was lost. The log stays fenced.
    expect(await first.write(1, ONE_RETRY)).toBe(false);
    expect(first.acked).toHaveLength(acked);
    expect(first.errorCodes).toEqual(Array(3).fill('KAFKA_STORAGE_ERROR'));
    expect(broker.output()).toContain('Log failed and rejects appends');
    expect(await second.write(20)).toBe(true);
    expect(await second.differences()).toEqual([]);
    expect(await broker.isHealthy()).toBe(true);

    await broker.end('crash');
    await broker.restart();
    expect(await first.write(5)).toBe(true);
    for (const journal of [first, second]) expect(await journal.differences()).toEqual([]);
  });
});

/** Longer than the other writes take on a slow machine. */
const DELAY_MS = 5000;

describe('F9: a slow disk', { tags: 'strace' }, () => {
  it('acknowledges nothing before its sync has finished, and serves other partitions meanwhile', async () => {
    const { broker, first, second } = await startFlushingBroker(TOPIC, 2);
    const [active = ''] = broker.files(TOPIC, 0, '.log').slice(-1);
    const delay = { call: 'fdatasync', effect: `delay_enter=${DELAY_MS * 1000}` };
    const tracer = await attach(broker, active, delay);
    const startedAt = performance.now();
    let durationMs = 0;
    const slow = first.write(1).then((acked) => {
      durationMs = performance.now() - startedAt;
      return acked;
    });
    expect(await second.write(3)).toBe(true);
    const durationBeforeSync = durationMs;
    expect(await slow).toBe(true);
    expect(durationBeforeSync).toBe(0);
    expect(durationMs).toBeGreaterThanOrEqual(DELAY_MS);
    expect(tracer.calls()).toEqual([expect.stringContaining('DELAYED')]);
    await tracer.detach();
    for (const journal of [first, second]) expect(await journal.differences()).toEqual([]);
  });
});
