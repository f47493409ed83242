// @module-tag long
// The expected lines are those of the tools of Apache Kafka 4.4.0.
import { expect, it } from 'vitest';
import { withBroker } from '../testing/run-seatlog.ts';

it("perf produce and consume print the lines of Kafka's tools", async () => {
  const { ok, run } = await withBroker();
  const { stdout, stderr } = await run(
    'perf produce --topic seats --num-records 512 --record-size 1024 --throughput 10000 --warmup-records 12 --producer-props acks=all linger.ms=1',
  );
  expect(stdout).toMatch(
    /^512 records sent, \d+\.\d{6} records\/sec \([\d.]+ MB\/sec\), [\d.]+ ms avg latency, [\d.]+ ms max latency, \d+ ms 50th, \d+ ms 95th, \d+ ms 99th, \d+ ms 99.9th\.\n500 steady state records sent/m,
  );
  expect(stderr).toMatch(/^Latency from schedule: .*\nLost: 0 of 512 /);
  expect(await ok('perf consume --topic seats --messages 512 --timeout 60000')).toMatch(
    /^start.time, end.time, .*\n([\d-]{10} [\d:]{12}, ){2}0\.5000, [\d.]+, 512(, [\d.]+){5}\n$/,
  );
});

it('perf produce counts records that acks=0 loses', async () => {
  const { cluster, run } = await withBroker();
  cluster.onRequest('produce', { dropConnection: 'before' });
  const { code, stdout } = await run('perf produce seats --num-records 3 --acks 0 --format json');
  expect(JSON.parse(stdout)).toMatchObject({ lost: 3, notCommitted: 0 });
  expect(code).toBe(1);
});

it('perf e2e ignores older records', async () => {
  const { ok } = await withBroker();
  await ok('produce seats', 'older');
  expect(await ok('perf e2e --topic seats --num-records 20 --producer-acks 1 --record-size 10')).toMatch(
    /^0\t[\d.]+\nAvg latency: \d+\.\d{4} ms\nPercentiles: 50th = \d+, 99th = \d+, 99.9th = \d+\n$/,
  );
});
