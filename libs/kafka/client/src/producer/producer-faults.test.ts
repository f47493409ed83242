import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { KafkaClientError } from '../errors.ts';
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { createHarness, produceError } from '../testing/harness.ts';
import type { RequestAction, ScriptedCluster, SeenRequest } from '../testing/scripted-cluster.ts';
import type { ProducerOptions } from './types.ts';

interface SendResult {
  readonly value: string;
  readonly partition: number;
  readonly result: { readonly offset: number } | KafkaClientError;
}

const PARTITIONS = 3;
const BURSTS = 20;

const LOST: readonly RequestAction[] = ['close-before', 'close-after', 'drop-request', 'drop-response'];
const REJECTIONS = [
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
];
const AMBIGUOUS_ERRORS = [
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.UNKNOWN_SERVER_ERROR,
];

/**
 * Rejects the batch before the append, appends it but returns an ambiguous error, or loses the request or the
 * response.
 */
function randomFault(request: SeenRequest, pick: <T>(from: readonly T[]) => T): RequestAction {
  if (request.api.key !== apis.produce.key) return pick(LOST);
  const rejection = pick(REJECTIONS);
  const ambiguousError = pick(AMBIGUOUS_ERRORS);
  return pick<RequestAction>([
    pick(LOST),
    { response: produceError(request, rejection) },
    { alter: () => produceError(request, ambiguousError) },
  ]);
}

/** Sends numbered records in bursts under random faults and leader changes. Returns the result of each send. */
async function sendThroughFaults(
  seed: number,
  faultRate: number,
  options: ProducerOptions,
): Promise<{ cluster: ScriptedCluster; results: SendResult[] }> {
  const { mockTime, cluster, client } = createHarness({
    seed,
    brokerCount: 3,
    partitions: PARTITIONS,
    requestTimeoutMs: 400,
    connectTimeoutMs: 300,
  });
  cluster.latencyMs = 12;
  const producer = client.producer({ batchSize: 1, deliveryTimeoutMs: 20_000, ...options });
  const pick = <T>(from: readonly T[]): T => from[Math.floor(mockTime.fraction() * from.length)] as T;
  let hasFaultsEnded = false;
  cluster.onRequest = (request) =>
    hasFaultsEnded || mockTime.fraction() >= faultRate ? 'handle' : randomFault(request, pick);
  const results: SendResult[] = [];
  const sends: Promise<void>[] = [];
  for (let burst = 0; burst < BURSTS; burst++) {
    for (let i = 0; i < 6; i++) {
      const value = `${String(burst).padStart(2, '0')}-${i}`;
      const partition = i % PARTITIONS;
      const settle = (result: SendResult['result']): void => void results.push({ value, partition, result });
      sends.push(producer.send({ topic: 't', partition, value }).then(settle, settle));
    }
    await mockTime.advance(Math.floor(mockTime.fraction() * 40));
    if (mockTime.fraction() < faultRate / 2) {
      cluster.partition('t', Math.floor(mockTime.fraction() * PARTITIONS)).moveTo(pick([1, 2, 3]));
    }
  }
  await mockTime.advance(3000);
  hasFaultsEnded = true;
  await mockTime.until(Promise.all(sends));
  await mockTime.until(client.close());
  return { cluster, results };
}

/** Returns contradictions between the results, the log and the order of the sends. */
function contradictions(cluster: ScriptedCluster, results: readonly SendResult[]): string[] {
  const found: string[] = [];
  const logs = Array.from({ length: PARTITIONS }, (_, partition) => cluster.partition('t', partition).values);
  logs.forEach((values, partition) => {
    if (new Set(values).size < values.length) found.push(`partition ${partition} has duplicates: ${values.join(' ')}`);
    if (values.join() !== values.toSorted().join())
      found.push(`partition ${partition} is out of order: ${values.join(' ')}`);
  });
  for (const { value, partition, result } of results) {
    const values = logs[partition] ?? [];
    if (result instanceof KafkaClientError) {
      if (result.outcome === undefined) found.push(`${value}: no outcome in ${result.code}`);
      if (result.outcome === 'not-written' && values.includes(value))
        found.push(`${value} was written: ${result.message}`);
    } else if (result.offset < 0 ? !values.includes(value) : values[result.offset] !== value) {
      found.push(`${value} is not at ${result.offset}`);
    }
  }
  return found;
}

const seeds = fc.integer({ min: 1, max: 2 ** 31 });

describe('producer under faults', () => {
  it('K15 F29: writes each record once and in order despite faults, and returns its offset', async () => {
    await fc.assert(
      fc.property(seeds, fc.constantFrom(0.1, 0.3, 0.5), async (seed, rate) => {
        const { cluster, results } = await sendThroughFaults(seed, rate, {});
        expect(results.length).toBe(BURSTS * 6);
        expect(contradictions(cluster, results)).toEqual([]);
      }),
      { numRuns: 60 },
    );
  });

  it('T2: a record that is reported as not-written is not in the log, even after delivery timeouts', async () => {
    let failures = 0;
    await fc.assert(
      fc.property(seeds, async (seed) => {
        const { cluster, results } = await sendThroughFaults(seed, 0.7, { deliveryTimeoutMs: 500 });
        failures += results.filter(({ result }) => result instanceof KafkaClientError).length;
        expect(contradictions(cluster, results)).toEqual([]);
      }),
      { numRuns: 60 },
    );
    expect(failures).toBeGreaterThan(0);
  });

  it('control: without idempotence the same faults create duplicates', async () => {
    let duplicates = 0;
    for (let seed = 1; seed <= 10; seed++) {
      const { cluster, results } = await sendThroughFaults(seed, 0.4, { enableIdempotence: false });
      duplicates += contradictions(cluster, results).filter((text) => text.includes('duplicates')).length;
    }
    expect(duplicates).toBeGreaterThan(0);
  });
});
