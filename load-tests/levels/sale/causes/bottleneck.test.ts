import { SeededRandom } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { causeSentences } from '../../../engine/statistics/cause-sentences.ts';
import { sum } from '../../../engine/statistics/sum.ts';
import { judgeSale } from './bottleneck.ts';
import type { BrokerOutage } from './broker-outages.ts';
import type { MeasuredSale } from './measured-sale.ts';
import { parseSteps } from './order-stages.ts';

const usual = { rate: 30, workers: 4, partitions: 4, seats: 1, key: 'seat', seatMs: 0.2, batchMs: 5, maxBatch: 3 };
const delays = { lock: 0, payment: 0, publish: 0, noiseMs: 4, stallMs: 0, stallAt: 2000 };
/** What only worker 3, partition 3 or the API `b` adds. */
const sick = { workerMs: 0, partitionMs: 0, apiMs: 0, stutterMs: 0, pauseMs: 0, retryMs: 0 };
type Model = Partial<typeof usual & typeof delays & typeof sick>;

/** Sells for 6 s. The machine is always busy, and adds a random time to each step. */
function judge(model: Model, signs: Partial<MeasuredSale> = {}) {
  const shop = { ...usual, ...delays, ...sick, ...model };
  const random = new SeededRandom(1);
  const noise = () => 0.3 - shop.noiseMs * Math.log(1 - random.fraction());
  const orders = Array.from({ length: 6 * shop.rate }, (_, n) => {
    const stepsMs = {
      arrival: (n % 3 === 0 ? shop.apiMs : 0) + (n % 20 < 8 ? shop.pauseMs : 0),
      lock: shop.lock + noise(),
      payment: shop.payment + (n % 60 === 0 ? shop.retryMs : 0),
      publish: shop.publish + noise() + (n % 4 === 3 ? shop.partitionMs : 0) + (n % 7 < 5 ? shop.stutterMs : 0),
    };
    const numbers = Array.from({ length: shop.seats }, (_, seat) => n * shop.seats + seat);
    const section = Number(n % 10 === 0);
    const partitions = numbers.map((seat) => ({ event: 1, section })[shop.key] ?? seat % shop.partitions);
    const orderedAt = (1000 * n) / shop.rate;
    const acceptedAt = orderedAt + sum(Object.values(stepsMs)) + noise();
    return {
      orderId: `${n}`,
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
    for (let at = 0; queue.length > 0; ) {
      at = Math.max(at, queue[0]!.acceptedAt);
      const batch = queue.splice(0, Math.min(shop.maxBatch, queue.filter(({ acceptedAt }) => acceptedAt <= at).length));
      at +=
        shop.batchMs + batch.length * shop.seatMs + (at > shop.stallAt && at < shop.stallAt + 500 ? shop.stallMs : 0);
      if (batch[0]!.partition % shop.workers === 3) at += shop.workerMs;
      for (const { orderId } of batch)
        decisions.set(orderId, { at: Math.max(at, decisions.get(orderId)?.at ?? 0), isRejected: false });
    }
  }
  return judgeSale({
    ...{
      orders,
      decisions,
      seconds: 6,
      beganAt: 0,
      sellingMs: 6000,
      observedUntil: 99_000,
      notConfirmed: 0,
      hasFlags: true,
    },
    ...{ buyers: buyers({ offered: orders.length }), failures: [], generatorDelayP99Ms: 20, peakCores: new Map() },
    ...{ acks: 'all', replicas: 3, workers: shop.workers, workersInDatabase: 0, machineShare: 0.99 },
    owners: Array.from({ length: shop.partitions }, (_, partition) => partition % shop.workers),
    ...brokers(),
    ...signs,
  });
}

const buyers = (some: object) => ({ offered: 180, failed: 0, soldOut: 0, queued: 0, ...some });
const failing = (reason: string) => ({
  failures: [{ reason, count: 60, explanation: 'why' }],
  buyers: buyers({ offered: 240, failed: 60 }),
});
const brokers = (second: object = {}) => ({
  replicasBehind: 30,
  brokers: [1, 2, 3].map((id) => ({ id, slowResponseMs: 9, busyMs: 2, timesBehindAlone: 1, ...(id === 2 && second) })),
});
const onMac = (size: number) => ({ shortAcceptQueue: { setting: 'kern.ipc.somaxconn', size } });
/** Holds up the workers from second 2 to 5, like `stalled`. */
const outage = (type: BrokerOutage['type'], change: Partial<BrokerOutage> = {}) => ({
  ...brokers({ slowResponseMs: 1600 }),
  outages: [{ type, from: 2000, to: 4700, brokers: [2], didRespond: false, hasEnded: true, ...change }],
  sessionTimeoutMs: 3000,
  minInsyncReplicas: 2,
});
const stalled = { stallMs: 3000, maxBatch: 500 };
const slow = { seatMs: 100, batchMs: 0 };
const fast = { rate: 900, workers: 1, seatMs: 2, maxBatch: 100 };

it.each<[Model, Partial<MeasuredSale>, string, RegExp]>([
  [{ rate: 100 }, {}, 'none', /^Nothing needs to change/],
  [{}, { ...failing('NO_RESPONSE'), ...onMac(32) }, 'accept-queue', /only 32 new .*kern\.ipc\.somaxconn=4096/],
  [{}, { ...failing('NO_RESPONSE'), ...onMac(128) }, 'failure', /not the load/],
  [{ publish: 900 }, { ...failing('NOT_SENT'), standstillMs: 20_000 }, 'standstill', /stood still for 20.* again\.$/],
  [{}, failing('GENERATOR_LIMIT'), 'generator', /ran out of ports/],
  [{ noiseMs: 40 }, {}, 'none', /^Nothing needs to change/],
  [{ rate: 700, batchMs: 50, maxBatch: 500 }, {}, 'none', /room is left is unknown/],
  [{ ...slow, rate: 10 }, {}, 'none', /room for at least \d\d orders/],
  [{ key: 'event' }, {}, 'none', /^Nothing/],
  [
    { ...slow, key: 'event', partitions: 12 },
    {},
    'hot-key',
    /"gala" .*3 of 4 workers are idle.*`--key seat`: expect 30 instead of 10 /,
  ],
  [
    { ...slow, key: 'section' },
    { hasFlags: false },
    'hot-key',
    /"gala:S0".* 90 %.*Use the seat as the key: expect 30 instead of 13 /,
  ],
  [{ ...slow, key: 'event' }, { buyers: buyers({ offered: 150 }) }, 'hot-key', /expect 25 instead of 10 /],
  [{ ...slow, key: 'event', workers: 2 }, {}, 'hot-key', /`--key seat --workers 4`/],
  [
    { ...slow, partitions: 2 },
    {},
    'idle-workers',
    /2 of 4 workers are idle.*`--partitions 4`: expect 30 instead of 20 /,
  ],
  [{ ...slow, partitions: 1, noiseMs: 70 }, {}, 'idle-workers', /`--partitions 4`/],
  [{ ...slow, rate: 26, workers: 3 }, {}, 'uneven-partitions', /50 %.*`--partitions 6`: expect 26 instead of 23 /],
  [{ ...slow, workers: 2, partitions: 6 }, {}, 'few-workers', /`--workers 4 --partitions 8`: expect 30 instead of 20 /],
  [{ ...slow, seats: 2, workers: 2 }, {}, 'few-workers', /confirms 5(\.\d+)? orders.*expect 30 instead of 10 /],
  [{ ...slow, workers: 1 }, failing('SEAT_LOCK_UNAVAILABLE'), 'failure few-workers', /expect 40 instead of 10 /],
  [{ ...slow, workers: 1, maxBatch: 500 }, { workersInDatabase: 0.9 }, 'few-workers', /is the database.*--workers 4/],
  [{ ...slow, workers: 1 }, { owners: undefined, workersInDatabase: undefined }, 'few-workers', /or their database/],
  [{ ...slow, workers: 1 }, { workersInDatabase: undefined }, 'few-workers', /or their database.*--workers 4/],
  [{ ...slow, workers: 1, stallMs: 1500 }, {}, 'few-workers', /too few workers/],
  [{ ...slow, workers: 1, lock: 300 }, {}, 'redis', /^(?!.*too few workers).*Redis/],
  [{ lock: 400, publish: 100, noiseMs: 1 }, {}, 'redis brokers', /^(?!.*acks=1)/],
  [{ batchMs: 600, maxBatch: 500 }, { workersInDatabase: 3.5 }, 'slow-batches', /database.*keep up/],
  [{ stallMs: 3000, maxBatch: 500 }, {}, 'stall', /no order for 3/],
  [stalled, { longestQueryMs: 2800 }, 'stall', /is the database, in which a query of a worker took at least 2\.8 s/],
  [stalled, { longestQueryMs: 1300 }, 'stall', /is the reservation workers/],
  [{ stallMs: 3000, maxBatch: 500 }, { wasDatabaseDown: true }, 'database-down', /PostgreSQL/],
  [{ stallMs: 3000, maxBatch: 500 }, { maxLag: 1 }, 'brokers', /did not reach the workers/],
  [{ stallMs: 1700, maxBatch: 500, noiseMs: 90 }, {}, 'cpu', /this machine/],
  [{ stallMs: 5000, maxBatch: 500, noiseMs: 90 }, {}, 'stall', /no order for 5/],
  [{ ...slow, key: 'event', stallMs: 2000, stallAt: 17_700 }, {}, 'hot-key', /--key seat/],
  [{ stallMs: 1700, maxBatch: 500, noiseMs: 90, payment: 900 }, {}, 'cpu provider', /this machine/],
  [{ batchMs: 350, maxBatch: 500, noiseMs: 200, payment: 900 }, {}, 'cpu provider', /this machine/],
  [{ publish: 100 }, {}, 'replication', /`--acks 1`: expect .* about 10\d ms faster.*loses .* about 4 orders/],
  [{ publish: 400, partitions: 1000 }, brokers({ busyMs: 90 }), 'busy-brokers', /^(?!.*acks).*90 ms.*fewer partitions/],
  [{ publish: 400, rate: 100, workers: 1, seatMs: 12 }, brokers({ busyMs: 90 }), 'busy-brokers', /^[^`]*$/],
  [{ ...slow, publish: 400, workers: 1 }, brokers({ busyMs: 90 }), 'few-workers busy-brokers', /--workers 4/],
  [{ publish: 100 }, brokers({ busyMs: 20 }), 'busy-brokers', /^(?!.*acks).*more CPU time/],
  [{ publish: 100 }, { peakCores: new Map([['broker-2', 0.9]]) }, 'busy-brokers', /^(?!.*acks).*90 % of a core/],
  [{ publish: 100, partitions: 1000 }, {}, 'replication', /`--acks 1`/],
  [{ publish: 100 }, { replicas: 1 }, 'brokers', /^[^-]*$/],
  [{ lock: 60, noiseMs: 10 }, {}, 'redis', /seat lock in Redis/],
  [{ payment: 800 }, { missed: 'p99Ms' }, 'provider', /took 800 ms of the 8\d\d ms/],
  [{ payment: 800, publish: 100, lock: 50 }, {}, 'provider replication redis', /Another cause/],
  [{ ...slow, key: 'event', payment: 300 }, {}, 'hot-key provider', /--key seat/],
  [{ ...slow, key: 'event', payment: 300 }, { missed: 'p50Ms' }, 'provider hot-key', /--key seat/],
  [
    { payment: 900 },
    failing('PAYMENT_RATE_LIMITED'),
    'provider-limit',
    /`--provider-limit 100`: expect the shop to accept 40 /,
  ],
  [{}, { limitedPayments: 50 }, 'provider-limit', /rate limit/],
  [{ rate: 10 }, { buyers: buyers({ soldOut: 120 }) }, 'sold-out', /`--seats 300`: expect the shop to accept 30 /],
  [{}, { buyers: buyers({ queued: 90 }) }, 'waiting-room', /50 %/],
  [{ noiseMs: 150 }, failing('OVERLOADED'), 'cpu', /this machine.*99 %/],
  [{ noiseMs: 150 }, { ...failing('OVERLOADED'), machineShare: undefined }, 'gate', /refuses/],
  [{}, { ...failing('OVERLOADED'), peakCores: new Map([['booking-api', 0.95]]) }, 'cpu', /booking-api, at its CPU/],
  [
    {},
    { ...failing('NOT_SENT'), generatorDelayP99Ms: 900, peakCores: new Map([['generator', 0.95]]) },
    'generator',
    /900 ms late/,
  ],
  [{ payment: 900 }, failing('NOT_SENT'), 'provider connections', /--connections/],
  [fast, {}, 'cpu', /this machine/],
  [
    {},
    { ...failing('OVERLOADED'), apis: 2, idleCores: 2, peakCores: new Map([['booking-api-2', 0.95]]) },
    'cpu',
    /--apis 3/,
  ],
  [fast, { peakCores: new Map([['reservation-worker', 0.5]]) }, 'cpu', /this machine/],
  [fast, { peakCores: new Map([['reservation-worker', 0.15]]) }, 'few-workers', /--workers 3/],
  [{ ...slow, seats: 2, rate: 13, workers: 3 }, {}, 'uneven-partitions', /--partitions 6/],
  [
    { stutterMs: 400, publish: 30 },
    brokers({ slowResponseMs: 550 }),
    'slow-broker',
    /broker 2 of 3.*550 ms, against 9 ms/,
  ],
  [{ stutterMs: 400, batchMs: 400, maxBatch: 500 }, brokers({ slowResponseMs: 550 }), 'slow-broker', /^[^`]*$/],
  [{ stutterMs: 400, publish: 30 }, {}, 'brokers', /^[^`]*$/],
  [
    { publish: 100 },
    brokers({ timesBehindAlone: 18 }),
    'slow-broker',
    /broker 2 of 3, which gets new records later[^`]*$/,
  ],
  [{ publish: 100 }, { brokers: undefined }, 'brokers', /Set BROKERS[^`]*$/],
  [{}, brokers({ slowResponseMs: 300, timesBehindAlone: 18 }), 'none', /^Nothing/],
  [{ partitionMs: 300 }, { acks: '1', brokers: undefined }, 'slow-partition', /leader of partition 3:/],
  [{ publish: 100 }, failing('OVERLOADED'), 'cpu', /^[^`]*$/],
  [{ ...slow, workers: 1, noiseMs: 100 }, failing('OVERLOADED'), 'cpu', /^[^`]*$/],
  [{ apiMs: 400 }, {}, 'slow-api', /one of the 2 booking APIs \(b\)/],
  [{ pauseMs: 500 }, { peakCores: new Map([['booking-api', 0.9]]), missed: 'p99Ms' }, 'cpu', /booking-api, at its CPU/],
  [{ pauseMs: 500 }, {}, 'api', /did not see a request for 500 ms/],
  [
    { workerMs: 2500, maxBatch: 500, partitions: 8 },
    { workerNames: { 3: 'worker-4', 7: 'worker-4' } },
    'slow-worker',
    /one of the 4 workers \(worker-4, with partitions 3 and 7\)/,
  ],
  [{ workerMs: 500, maxBatch: 500, rate: 400 }, {}, 'slow-worker', /\(partition 3\)/],
  [
    stalled,
    outage('failover'),
    'failover',
    /broker 2 .* no leader for about 2\.7 s.*session timeout decides that .*\(3 s\) has passed/,
  ],
  [stalled, { ...outage('failover'), sessionTimeoutMs: 9000 }, 'failover', /new leader took over\.$/],
  [stalled, { ...outage('failover'), sessionTimeoutMs: 1000 }, 'failover', /longer than the brokers' session timeout/],
  [stalled, { ...outage('failover'), ...failing('RESERVATION_UNKNOWN') }, 'failover', /^(?!.*provider)/],
  [stalled, { ...outage('failover'), ...failing('SEAT_LOCK_UNAVAILABLE') }, 'failover failure', /Another cause/],
  [
    { ...stalled, stallAt: 3000, payment: 800 },
    outage('failover', { from: 3000, to: 5700 }),
    'failover provider',
    /took 800 ms/,
  ],
  [stalled, { ...outage('no-leader'), replicas: 1 }, 'no-leader', /until it was back.*one replica/],
  [stalled, outage('no-leader', { hasEnded: false }), 'no-leader', /at least 2\.7 s\. The controller replaces/],
  [
    stalled,
    outage('few-replicas', { brokers: [2, 3] }),
    'few-replicas',
    /brokers 2 and 3.*`min.insync.replicas` \(2\)/,
  ],
  [stalled, { ...outage('stuck-followers'), ...brokers() }, 'stuck-followers', /broker 2 got no new records/],
  [{ stutterMs: 400, publish: 30 }, outage('stuck-followers', { brokers: [1] }), 'slow-broker', /broker 2 of 3/],
  [{}, { ...outage('failover'), ...brokers() }, 'none', /^Nothing/],
  [
    { stutterMs: 2000, batchMs: 400, maxBatch: 500 },
    { brokers: undefined },
    'late-acks',
    /^(?!.*workers).*Set BROKERS/,
  ],
  [{}, { absentBrokers: [1] }, 'none', /^The other brokers took over the work of broker 1/],
  [{ retryMs: 700 }, {}, 'none', /change\. The payment, with any retries at the provider, took 700 ms/],
  [{}, failing('PAYMENT_UNDECIDED'), 'failure', /payment provider, which left payments undecided/],
  [{ workerMs: 900, partitions: 8 }, { owners: undefined }, 'slow-worker', /reads partitions 3 and 7/],
])('L8 L19 L24 a sale with %j and %j has the causes: %s', (model, signs, causes, text) => {
  const { bottleneck } = judge(model, signs);
  expect([bottleneck, ...bottleneck.others!].map(({ cause }) => cause).join(' ')).toBe(causes);
  expect(causeSentences(bottleneck, causes !== 'none')).toMatch(text);
});

it.each<[Model, Partial<MeasuredSale>, RegExp]>([
  [{}, failing('SEAT_LOCK_UNAVAILABLE'), /^The cause of the failed requests is not the load/],
  [{}, failing('PAYMENT_UNAVAILABLE'), /^The cause of the failed requests is the payment provider/],
  [{}, { buyers: buyers({ offered: 240, soldOut: 60 }) }, /^The limit is the hall/],
  [{ batchMs: 600, maxBatch: 500 }, {}, /^The longest waits come from/],
])('L8 a sale that passes with %j and %j speaks of waits only if orders waited', (model, signs, text) => {
  expect(causeSentences(judge(model, signs).bottleneck, false)).toMatch(text);
});

it('L8 the stages add up to the time of an order, and leave out what the shop does not show', () => {
  const { stages } = judge({ ...slow, workers: 1, rate: 20, maxBatch: 1, payment: 200, noiseMs: 0 });
  const typical = Object.fromEntries(stages.map(({ id, typicalMs }) => [id, Math.round(typicalMs)]));
  expect(typical).toEqual({ arrival: 0, lock: 0, payment: 200, publish: 0, unknown: 0, partition: 2975, worker: 100 });
  expect(parseSteps('lock;dur=1.5, cdn;dur=9, store;dur=2, total;dur=5, gate;dur=0.5')).toEqual({
    lock: 3.5,
    gate: 0.5,
  });
  expect(parseSteps('total;dur=5, gate;dur=1', 30)).toEqual({ gate: 1, arrival: 24 });
});

it.each([
  [0.99, 0.5, true],
  [0.2, 0.95, true],
  [0.2, 0.5, false],
])('with %d of the machine and %d of a core for the API, the CPU is full: %s', (machineShare, cores, isFull) => {
  expect(judge({}, { machineShare, peakCores: new Map([['booking-api', cores]]) }).wasCpuFull).toBe(isFull);
});

it('counts the wait for the brokers as time in the partition, and a stalled database as time of the worker', () => {
  const workerMs = (signs: Partial<MeasuredSale>) =>
    judge(stalled, signs).stages.find(({ id }) => id === 'worker')?.slowMs;
  expect(workerMs(outage('failover', { to: 5000 }))).toBeLessThan(100);
  expect(workerMs({})).toBeGreaterThan(1000);
});
