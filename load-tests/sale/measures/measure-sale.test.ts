import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { sum } from '../../run/statistics/sum.ts';
import type { BrokerOutage, ClusterState } from './broker-outages.ts';
import { measureSale } from './measure-sale.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { parseSteps } from './order-stages.ts';

const usual = { rate: 30, workers: 4, partitions: 4, seats: 1, key: 'seat', seatMs: 0.2, batchMs: 5, maxBatch: 3 };
const delays = { lock: 0, payment: 0, publish: 0, noiseMs: 4, stallMs: 0, stallAt: 2000 };
/** What only worker 3, partition 3 or the API `b` adds. */
const sick = { workerMs: 0, partitionMs: 0, apiMs: 0 };
type Model = Partial<typeof usual & typeof delays & typeof sick>;

/** Sells for 6 s. The machine is always busy, and adds a random time to each step. */
function measure(model: Model, signs: Partial<MeasuredSale> = {}) {
  const shop = { ...usual, ...delays, ...sick, ...model };
  const random = new SeededRandom(1);
  const noise = () => 0.3 - shop.noiseMs * Math.log(1 - random.fraction());
  const orders = Array.from({ length: 6 * shop.rate }, (_, n) => {
    const stepsMs = {
      arrival: n % 3 === 0 ? shop.apiMs : 0,
      lock: shop.lock + noise(),
      payment: shop.payment,
      publish: shop.publish + noise() + (n % 4 === 3 ? shop.partitionMs : 0),
    };
    const numbers = Array.from({ length: shop.seats }, (_, seat) => n * shop.seats + seat);
    const section = Number(n % 10 === 0);
    const partitions = numbers.map((seat) => ({ event: 1, section })[shop.key] ?? seat % shop.partitions);
    const orderedAt = (1000 * n) / shop.rate;
    const acceptedAt = orderedAt + sum(Object.values(stepsMs)) + noise();
    return {
      orderId: `${n}`,
      userId: '',
      orderedAt,
      acceptedAt,
      stepsMs,
      api: n % 3 === 0 ? 'b' : 'a',
      partitions,
      seatIds: numbers.map((seat) => `gala:S${section}-1-${seat + 1}`),
    };
  });
  const decisions = new Map<string, { at: number; isRejected: false }>();
  const records = orders
    .toSorted((a, b) => a.acceptedAt - b.acceptedAt)
    .flatMap((order) => order.partitions.map((partition) => ({ ...order, partition })));
  for (const queue of Map.groupBy(records, ({ partition }) => partition % shop.workers).values()) {
    for (let at = 0; queue.length > 0;) {
      at = Math.max(at, queue[0]!.acceptedAt);
      const batch = queue.splice(0, Math.min(shop.maxBatch, queue.filter(({ acceptedAt }) => acceptedAt <= at).length));
      at +=
        shop.batchMs + batch.length * shop.seatMs + (at > shop.stallAt && at < shop.stallAt + 500 ? shop.stallMs : 0);
      if (batch[0]!.partition % shop.workers === 3) at += shop.workerMs;
      for (const { orderId } of batch)
        decisions.set(orderId, { at: Math.max(at, decisions.get(orderId)?.at ?? 0), isRejected: false });
    }
  }
  const sale = measureSale({
    ...{ orders, decisions, seconds: 6, beganAt: 0, sellingMs: 6000, observedUntil: 99_000, workers: shop.workers },
    owners: Array.from({ length: shop.partitions }, (_, partition) => partition % shop.workers),
    states: [stateAt(0, [1, 2, 3])],
    ...signs,
  });
  const largest = (column: 'typicalMs' | 'slowMs') => sale.stages.toSorted((a, b) => b[column] - a[column])[0]?.id;
  return { ...sale, ...sale.members, largest };
}

/** Broker 2 leads only partition 3. */
function stateAt(at: number, isr: readonly number[]): ClusterState {
  const partitions = [1, 3, 1, 2].map((leader, partition) => ({ partition, leader, isr, replicas: 3 }));
  return { at, silent: [], partitions };
}

/** Holds up the workers from second 2 to 5, like `stalled`. */
const outage = (type: BrokerOutage['type'], brokers = [2]): Partial<MeasuredSale> => ({
  outages: [{ type, from: 2000, to: 5000, brokers, didRespond: false }],
  sessionTimeoutMs: 3000,
  minInsyncReplicas: 2,
});
const stalled = { stallMs: 3000, maxBatch: 500 };
const slow = { seatMs: 100, batchMs: 0 };
const percents = (shares: readonly number[]): number[] => shares.map((share) => 10 * Math.round(10 * share));

describe('L8 L19 the tables show', () => {
  it('no event and no uneven member in a healthy shop', () => {
    const { timeline, workers } = measure({});
    expect(timeline).toEqual([]);
    expect(Math.max(...workers.map(({ busyShare }) => busyShare))).toBeLessThan(0.1);
  });

  it('a hot key as one partition with all records, and one busy worker', () => {
    const { partitions, workers } = measure({ ...slow, key: 'event' });
    expect(partitions.map(({ records }) => records)).toEqual([0, 180, 0, 0]);
    expect(percents(workers.map(({ busyShare }) => busyShare))).toEqual([0, 100, 0, 0]);
  });

  it('idle workers as rows without a partition', () => {
    const { workers } = measure({ ...slow, partitions: 2 });
    expect(workers.map(({ partitions }) => partitions)).toEqual([[0], [1], [], []]);
  });

  it('too few workers as a wait in the partitions while all are busy', () => {
    const { workers, largest } = measure({ ...slow, workers: 2 });
    expect([largest('typicalMs'), ...percents(workers.map(({ busyShare }) => busyShare))]).toEqual([
      'partition',
      100,
      100,
    ]);
  });

  it('a slow database as the stage of the worker, with the workers inside it', () => {
    const { largest, figures } = measure(
      { batchMs: 600, maxBatch: 500 },
      { workersInDatabase: 3.9, longestQueryMs: 590 },
    );
    expect([largest('typicalMs'), figures]).toMatchObject(['worker', { workersInDatabase: 3.9, longestQueryMs: 590 }]);
  });

  it('a slow provider as the stage of the payment', () => {
    expect(measure({ payment: 800 }).largest('typicalMs')).toBe('payment');
  });

  it('one slow partition, worker or API in its own row', () => {
    const { partitions, workers, apis } = measure({ partitionMs: 400, workerMs: 60, apiMs: 200, noiseMs: 1 });
    expect(partitions.map(({ acknowledgement }) => acknowledgement!.typicalMs > 300)).toEqual([
      false,
      false,
      false,
      true,
    ]);
    expect(workers.map(({ msPerSeat }) => msPerSeat! > 30)).toEqual([false, false, false, true]);
    expect(apis.map(({ name, response }) => [name, response!.typicalMs > 150])).toEqual([
      ['a', false],
      ['b', true],
    ]);
  });

  it('a failover in the timeline, with the setting that bounds it', () => {
    expect(measure(stalled, outage('failover')).timeline).toMatchObject([
      {
        fromMs: 2000,
        toMs: 5000,
        text: 'Partitions of broker-2 had no leader that responded to the test. Then their leader changed.',
        setting: 'broker.session.timeout.ms=3000',
      },
      { type: 'stall' },
    ]);
  });

  it('too few replicas in the timeline, with the size of the ISR', () => {
    const states = [stateAt(0, [1, 2, 3]), stateAt(3000, [1]), stateAt(5000, [1, 2, 3])];
    expect(measure({}, { ...outage('few-replicas', [2, 3]), states }).timeline).toMatchObject([
      { text: expect.stringContaining('broker-2 and broker-3 did not'), setting: 'min.insync.replicas=2' },
      { fromMs: 3000, toMs: 5000, text: 'The smallest ISR had 1 of 3 replicas.' },
    ]);
  });

  it('a saturated API as the stage before its first step', () => {
    expect(measure({ apiMs: 900 }).largest('slowMs')).toBe('arrival');
  });
});

it('L8 the stages add up to the time of an order, and leave out what the shop does not show', () => {
  const { stages } = measure({ ...slow, workers: 1, rate: 20, maxBatch: 1, payment: 200, noiseMs: 0 });
  const typical = Object.fromEntries(stages.map(({ id, typicalMs }) => [id, Math.round(typicalMs)]));
  expect(typical).toEqual({ arrival: 0, lock: 0, payment: 200, publish: 0, unknown: 0, partition: 2975, worker: 100 });
  expect(parseSteps('lock;dur=1.5, cdn;dur=9, store;dur=2, total;dur=5, gate;dur=0.5')).toEqual({
    lock: 3.5,
    gate: 0.5,
  });
  expect(parseSteps('total;dur=5, gate;dur=1', 30)).toEqual({ gate: 1, arrival: 24 });
});

it('a relay that stands still shows in the stage of the capture, in a figure and in the timeline', () => {
  const orders = Array.from({ length: 80 }, (_, index) => ({
    orderId: String(index),
    userId: '',
    orderedAt: 100 * index,
    acceptedAt: 100 * index + 5,
  }));
  const { stages, figures, timeline } = measureSale({
    ...{ orders, beganAt: 0, sellingMs: 8000, observedUntil: 20_000 },
    decisions: new Map(orders.map(({ orderId, orderedAt }) => [orderId, { at: orderedAt + 50, isRejected: false }])),
    captureMs: new Map(orders.map(({ orderId, orderedAt }) => [orderId, orderedAt < 1000 ? 20 : 17_000 - orderedAt])),
  });
  expect([stages.at(-1)?.id, figures['noCaptureMs']]).toEqual(['capture', 16_000]);
  expect(timeline).toMatchObject([{ type: 'capture', fromMs: 1050, toMs: 17_050 }]);
});

it('counts the wait for the brokers as time in the partition, and a stalled database as time of the worker', () => {
  const workerMs = (signs: Partial<MeasuredSale>) =>
    measure(stalled, signs).stages.find(({ id }) => id === 'worker')?.slowMs;
  expect(workerMs(outage('failover'))).toBeLessThan(100);
  expect(workerMs({})).toBeGreaterThan(1000);
});
