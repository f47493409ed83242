/**
 * Sends the requests that were sent to Apache Kafka 4.4.0, in every version and with most possible errors, and
 * compares the responses with the recorded ones (transcripts/recorded). Each known difference must still exist. With
 * `BROKERS`, the test uses those brokers and expects no differences, so that it can run against Apache Kafka.
 */
import { startBroker } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { describe, expect, inject, it } from 'vitest';
import { knownDifferences } from './transcripts/known-differences.ts';
import { readRecording } from './transcripts/recording.ts';
import { scenarios } from './transcripts/scenarios/index.ts';
import { Session } from './transcripts/session.ts';

const EXTERNAL_BROKERS = inject('brokers');
/** Properties that `transcripts/record.ts` requires, as far as the defaults differ. */
const PROPERTIES = {
  'node.id': '1',
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '8',
  'offsets.topic.replication.factor': '1',
};

const directory = folderOfSuite();
const broker =
  EXTERNAL_BROKERS === ''
    ? fixtureOfSuite(() => startBroker({ dataDirectory: directory, properties: PROPERTIES }))
    : null;

describe('responses equal those of Apache Kafka', () => {
  it.each(scenarios)('$name', async ({ name, run }) => {
    await using session = new Session(broker?.address ?? EXTERNAL_BROKERS);
    await run(session);
    const recorded = readRecording(name);
    const actual: Record<string, unknown> = { ...session.transcript };
    const expected: Record<string, unknown> = { ...recorded };
    for (const [step, reason] of Object.entries(EXTERNAL_BROKERS === '' ? (knownDifferences[name] ?? {}) : {})) {
      expect(actual[step], `${step} is no longer different (${reason})`).not.toEqual(expected[step]);
      delete actual[step];
      delete expected[step];
    }
    expect(actual).toEqual(expected);
  });
});
