// @module-tag long
import { until } from '@seatlog/local-stack';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { fakeClock } from '../../fake-clock.ts';
import { AckedJournal } from './acked-journal.ts';
import { BrokerOnDisk } from './broker-on-disk.ts';
import { startWithEnvironment } from './tracer.ts';

const TOPIC = 'seats';
const HOUR_MS = 3_600_000;
const CHECK_MS = 100;
const CHECKS = 10;

describe('F14: the clock jumps', { tags: 'faketime' }, () => {
  it.each([
    ['ahead', '+3h', 3],
    ['back', '-3h', -3],
  ])('%s: retention keeps the records, and the broker continues', async (_, jump, hours) => {
    const properties = { 'log.retention.check.interval.ms': String(CHECK_MS) };
    const broker = await BrokerOnDisk.start({ properties });
    // The timestamps come from the clock of the broker. Records are kept for an hour.
    const configs = { 'message.timestamp.type': 'LogAppendTime', 'retention.ms': String(HOUR_MS) };
    await broker.createTopic(TOPIC, 2, configs);
    await broker.server.stop();
    const clock = join(broker.folder, 'clock');
    writeFileSync(clock, '+0\n');
    await startWithEnvironment(broker, fakeClock(clock));
    const journal = new AckedJournal(broker.client, TOPIC);
    expect(await journal.write(40)).toBe(true);
    expect(broker.files(TOPIC, 0, '.log').length).toBeGreaterThan(2);

    writeFileSync(clock, `${jump}\n`);
    const producer = broker.client.producer();
    await until('timestamps after the jump', async () => {
      const { timestamp } = await producer.send({ topic: TOPIC, partition: 1, value: 'what time is it' });
      return Math.abs(timestamp - Date.now() - hours * HOUR_MS) < HOUR_MS;
    });
    // Retention runs several times during this pause.
    await pause(CHECKS * CHECK_MS);
    expect(await journal.differences()).toEqual([]);
    expect(await journal.write(10)).toBe(true);
    expect(await journal.differences()).toEqual([]);
    expect(await broker.isHealthy()).toBe(true);
  });
});
