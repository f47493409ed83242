/**
 * Measures what the lab's accounting costs the client: the header in each value, the callback and the ledger. Sends to
 * the stub broker of the SDK benchmark, 1000 records at a time.
 */
import { join } from 'node:path';
import { createClient } from '@seatlog/kafka-client';
import { defaultSettings, LoadWindow, ProduceWorkload, type Settings } from '@seatlog/load-tests';
import { systemClock, systemTimers } from '@seatlog/runtime';
import { startChild } from './runner/child.ts';
import { compare, type ComparisonResult, formatComparison } from './runner/comparison.ts';
import { printReport } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';

const IN_FLIGHT = 1000;
const RECORDS = 100 * IN_FLIGHT;

async function compareSenders(brokers: string, recordBytes: number, rounds: number): Promise<ComparisonResult> {
  const topic = `produce-${recordBytes}`;
  const settings: Settings = { ...defaultSettings, key: 'none', concurrency: IN_FLIGHT, 'record-bytes': recordBytes };
  await using workload = new ProduceWorkload({ settings, brokers, isExternal: false, topic, attemptId: 1, seed: 1 });
  await using client = createClient({ brokers });
  const producer = client.producer();
  await Promise.all([workload.whenReady(), producer.whenReady(topic)]);
  const value = Buffer.alloc(recordBytes, 'seat');

  const withAccounting = async (): Promise<number> => {
    const window = new LoadWindow(workload, {
      rate: 'max',
      perSend: 1,
      seconds: Infinity,
      maxOperations: RECORDS,
      now: () => systemClock.monotonic(),
      timers: systemTimers,
    });
    return (await window.run()).counts.acked;
  };
  const inGroups = (send: () => unknown) => async (): Promise<number> => {
    for (let sent = 1; sent <= RECORDS; sent += 1) {
      send();
      if (sent % IN_FLIGHT === 0) await producer.flush();
    }
    return RECORDS;
  };
  const subjects = [
    { name: 'the lab', work: withAccounting },
    { name: 'send', work: inGroups(() => producer.send({ topic, value })) },
    { name: 'trySend without a callback', work: inGroups(() => producer.trySend({ topic, value })) },
  ];
  return await compare(
    { title: `records of ${recordBytes} B`, unitsPerCall: RECORDS, unit: 'records', subjects },
    rounds,
  );
}

const { rounds } = readArguments('accounting');
await using stubBroker = await startChild([join(import.meta.dirname, 'sdk', 'stub-broker.ts')]);
const results: ComparisonResult[] = [];
for (const bytes of [100, 1024]) results.push(await compareSenders(`127.0.0.1:${stubBroker.port}`, bytes, rounds));
printReport(results.map(formatComparison).join('\n'), { benchmark: 'accounting', rounds, results });
