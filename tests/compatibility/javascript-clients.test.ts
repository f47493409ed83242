import { startBroker } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { reportLogTails } from '../log-tails.ts';
import { longUnless } from '../long-run.ts';
import { keyOf, type ScenarioArguments, type ScenarioOutcome, runClientScenario, valueOf } from './client-scenario.ts';

const RECORDS = 300;
const PARTITIONS = 3;

const directory = folderOfSuite();
const broker = fixtureOfSuite(() => startBroker({ dataDirectory: directory }));
beforeEach(() => reportLogTails(() => [broker.process]));

function checkOutcome({ consumed, committed, ends }: ScenarioOutcome): void {
  const sent = Array.from({ length: RECORDS }, (_, index) => `${keyOf(index)}=${valueOf(index)}`);
  const records = consumed.map((line) => line.split(':'));
  expect(records.map(([, , record = '']) => record).sort()).toEqual(sent.sort());

  const partitionsOf = new Map<string, Set<string>>();
  const offsetsOf = new Map<string, number[]>();
  for (const [partition = '', offset = '', record = ''] of records) {
    const key = record.split('=')[0] ?? '';
    partitionsOf.set(key, (partitionsOf.get(key) ?? new Set()).add(partition));
    offsetsOf.set(partition, [...(offsetsOf.get(partition) ?? []), Number(offset)]);
  }
  for (const partitions of partitionsOf.values()) expect(partitions.size).toBe(1);
  for (const [partition, offsets] of offsetsOf) {
    const inOrder = offsets.sort((left, right) => left - right);
    expect(inOrder).toEqual(inOrder.map((_, index) => index));
    expect(ends[partition]).toBe(inOrder.length);
    expect(committed[partition]).toBe(inOrder.length);
  }
}

const clients = [
  { name: 'kafkajs 2.2.4', script: 'kafkajs.ts', other: 'platformatic.ts', codecs: ['gzip'] },
  {
    name: '@platformatic/kafka 2.12.1',
    script: 'platformatic.ts',
    other: 'kafkajs.ts',
    codecs: ['gzip', 'snappy', 'lz4', 'zstd'],
  },
] as const;

describe.each(clients)('$name', ({ script, other, codecs }) => {
  const scenario = (what: string): ScenarioArguments => {
    const topic = `${script.replace('.ts', '')}-${what}`;
    return {
      brokers: broker.address,
      topic,
      group: `${topic}-group`,
      partitions: PARTITIONS,
      records: RECORDS,
    };
  };

  it('K13: creates a topic, produces, consumes in a group and fetches its committed offsets', async () => {
    checkOutcome(await runClientScenario(script, scenario('plain')));
  });

  it('K15: produces idempotently', { tags: 'long' }, async () => {
    checkOutcome(await runClientScenario(script, { ...scenario('idempotent'), idempotent: true }));
  });

  it('K15: commits and aborts transactions with offsets, and is fenced by a successor', { tags: 'long' }, async () => {
    const outcome = await runClientScenario(script.replace('.ts', '-transactions.ts'), scenario('transactions'));
    expect(outcome).toMatchObject({ consumed: ['committed', 'last'], committed: { 0: 1 } });
  });

  for (const compression of codecs) {
    it(`K14: writes and reads ${compression}`, longUnless(script === 'kafkajs.ts'), async () => {
      checkOutcome(await runClientScenario(script, { ...scenario(compression), compression }));
    });
  }

  it('K1: writes records that the other client reads in its own group', { tags: 'long' }, async () => {
    const written = scenario('read-by-other');
    await runClientScenario(script, { ...written, compression: 'gzip' });
    checkOutcome(await runClientScenario(other, { ...written, group: `${written.topic}-other`, onlyConsume: true }));
  });
});
