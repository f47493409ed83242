// @module-tag long
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { syntheticRun, withLatency } from '../engine/testing/synthetic-run.ts';
import { calibrate } from './calibrate.ts';
import { capacityOf, roles } from './calibration.ts';
import { checkForecast, compareWithAttempts, labSale } from './check-forecast.ts';
import { forecastSale } from './forecast.ts';
import { latencyQuantileMs } from './latency.ts';
import type { SaleSettings } from './measure-sale.ts';
import { planCapacity, TARGET_UTILIZATION } from './plan-capacity.ts';
import type { Sale } from './sale.ts';
import { simulateSale } from './simulate-sale.ts';
import { dedicatedSystem, labSystem } from './system.ts';

const template = syntheticRun({ acks: ['all'] }).attempts[0]!;

function step(rate: number) {
  const latencies = { p50Ms: rate / 10, p95Ms: rate / 5, p99Ms: rate * 0.4, maxMs: rate * 0.9 };
  return { offeredPerSecond: rate, ackedPerSecond: Math.min(rate, 1000), ...latencies, held: rate <= 1000, missed: [] };
}

/** A machine that accepts 1,000 orders per second. */
async function measure({ profile, seconds, ...settings }: SaleSettings): Promise<Attempt> {
  const rate = Number(settings.rate);
  const started = rate * seconds;
  const hasOneSeat = profile === 'hot-seat' || profile === 'queue-polls' || settings.seats === 1;
  const apiMicroseconds = profile === 'crowd' ? 600 : profile === 'queue-polls' ? 900 : 100;
  const acked = hasOneSeat ? 1 : Math.min(rate, 1000) * seconds;
  return {
    ...template,
    ...withLatency(profile === 'crowd' ? rate / 4 : rate / 10),
    rate,
    seconds,
    machine: { ...template.machine!, probeBefore: 40, probeAfter: 40 },
    steps: settings.findsLimit && [100, 200, 400, 800, 1000, 1600].map(step),
    counts: { ...template.counts, started, acked },
    figures: { queuePolls: profile === 'queue-polls' ? 10 * started : 0 },
    cpuMsPerThousand: hasOneSeat
      ? { 'booking-api': apiMicroseconds * started, redis: 50 * started }
      : {
          'booking-api': 500,
          'broker-1': 300,
          'broker-2': 300,
          redis: 200,
          postgres: 300,
          'reservation-worker': 300,
        },
  };
}

const machine = { cpu: 'test', cores: 2, node: 'v24' };
const calibration = await calibrate(measure, machine);
const stadium: Sale = {
  buyers: 1_000_000,
  seats: 60_000,
  seconds: 600,
  rush: 0.5,
  seatsPerOrder: 2,
  shoppingSeconds: 60,
  abandoned: 0.1,
  declined: 0.05,
  retries: true,
  waitingRoom: true,
  maxShoppers: 5000,
  cache: true,
  providerLimit: 0,
  providerLatency: 0,
  seed: 1,
};
const plan = (changes: Partial<Sale> = {}) => planCapacity({ ...stadium, ...changes }, calibration, 4);
const inLab = (changes: Partial<Sale>) =>
  forecastSale(labSale({ ...stadium, seconds: 10, waitingRoom: false, ...changes }).sale, calibration);

describe('the calibration', () => {
  it('finds the capacity and the CPU time of a request', () => {
    expect(capacityOf(calibration)).toBe(1000);
    expect(calibration.orderCpuMs).toMatchObject({ 'booking-api': 0.5, broker: 0.6 });
    expect(calibration.lockCpuMs).toMatchObject({ 'booking-api': 0.1, broker: 0 });
    expect(calibration.arrivalCpuMs).toMatchObject({ 'booking-api': 0.6 });
    expect(calibration.pollCpuMs).toMatchObject({ 'booking-api': expect.closeTo(0.08, 5), redis: 0 });
    expect(calibration.warnings).toEqual([]);
  });

  it('ignores a slow period if it is repeated', async () => {
    let count = 0;
    const slowAtFirst = async (settings: SaleSettings) => ({
      ...(await measure(settings)),
      ...((count += 1) <= 9 ? { ...withLatency(900), cpuMsPerThousand: { 'booking-api': 1e9 } } : {}),
    });
    expect(await calibrate(slowAtFirst, machine, 3)).toEqual(calibration);
  });

  it('warns about a busy machine', async () => {
    const busy = await calibrate(async (settings) => ({ ...(await measure(settings)), signs: ['others'] }), machine);
    expect(busy.warnings).toEqual([expect.stringContaining('Other processes')]);
  });
});

describe('a forecast', () => {
  it('has the measured latency at a measured rate, and interpolates between rates', () => {
    expect(inLab({ buyers: 2000 })).toMatchObject({ ordersPerSecond: 200, p99Ms: expect.closeTo(80) });
    expect(inLab({ buyers: 2800 }).p99Ms).toBeCloseTo(100);
  });

  it('has the measured latency behind a queue, and interpolates between crowds', () => {
    const p99 = (buyers: number) => inLab({ buyers, seats: buyers, seconds: 15, waitingRoom: true }).p99Ms;
    expect([p99(3000), p99(6000)].map(Math.round)).toEqual([200, 400]);
    expect(p99(4500)).toSatisfy((ms: number) => ms > 220 && ms < 380);
  });

  it('averages measured latencies that fall as the load rises', () => {
    const [first, second, ...others] = calibration.steps;
    const swapped = { ...calibration };
    swapped.steps = [{ ...first, latencyMs: second!.latencyMs }, { ...second!, latencyMs: first.latencyMs }, ...others];
    const p99 = (utilization: number) =>
      latencyQuantileMs(swapped, [{ utilization, accepted: 1, hasQueue: false }], 0.99);
    expect([0.1, 0.2, 0.4].map(p99).map(Math.round)).toEqual([57, 57, 160]);
  });

  it('weights the latencies of each second by its orders', () => {
    const p50 = (accepted: number) =>
      latencyQuantileMs(
        calibration,
        [
          { utilization: 0.2, accepted: 1000, hasQueue: false },
          { utilization: 0.8, accepted, hasQueue: false },
        ],
        0.5,
      );
    expect([p50(1), p50(1_000_000)].map(Math.round)).toEqual([20, 80]);
  });

  it('rejects the orders above the capacity, unless buyers retry', () => {
    expect(inLab({ buyers: 20_000 })).toMatchObject({ ordersPerSecond: 1000, gaveUp: 10_000 });
    const { sale } = labSale({ ...stadium, buyers: 20_000, seconds: 10, waitingRoom: false });
    expect(forecastSale({ ...sale, retries: true }, calibration).orders).toBeGreaterThan(18_000);
  });

  it('follows the pace of the waiting room, which rises from its start only so far until the first buyers have paid', () => {
    const sale = {
      ...stadium,
      buyers: 40_000,
      seconds: 60,
      rush: 0.1,
      shoppingSeconds: 20,
      maxShoppers: 15_000,
      abandoned: 0,
    };
    const timeline = simulateSale(sale, labSystem(calibration));
    const early = timeline.slice(3, 20).map(({ admitted }) => admitted);
    expect(Math.round(early[0]! / 160)).toBe(1);
    expect(Math.max(...early)).toBeLessThanOrEqual(250);
    expect(forecastSale(sale, calibration).peakOrdersPerSecond).toBeGreaterThan(160);
  });

  it('accounts for each buyer, never oversells, and repeats with its seed', () => {
    const count = (min: number, max: number) => fc.integer({ min, max });
    const sales = fc.record({
      buyers: count(1, 100_000),
      seats: count(1, 10_000),
      seconds: count(6, 100),
      shoppingSeconds: count(0, 30),
      waitingRoom: fc.boolean(),
      retries: fc.boolean(),
      seed: fc.nat(),
    });
    fc.assert(
      fc.property(sales, (changes) => {
        const sale = { ...stadium, abandoned: 0, ...changes };
        const forecast = forecastSale(sale, calibration);
        expect(forecast.orders + forecast.turnedAway + forecast.gaveUp).toBe(sale.buyers);
        expect(forecast.orders).toBeLessThanOrEqual(Math.ceil(sale.seats / 2));
        expect(forecastSale(sale, calibration)).toEqual(forecast);
      }),
    );
  });
});

describe('the check of a forecast', () => {
  const sale = labSale({ ...stadium, buyers: 2800, seconds: 10, waitingRoom: false });

  it('compares the median of the attempts, and reports all of them', async () => {
    const latencies = [100, 20, 25];
    const varying = async (settings: SaleSettings) => ({
      ...(await measure(settings)),
      ...withLatency(latencies.shift()!),
    });
    const { check } = await checkForecast(sale, 3, varying, calibration);
    expect(check.p99Ms).toMatchObject({ attempts: [400, 80, 100], measured: 100, ok: true });
  });

  it('warns if the speed of the CPU has changed', async () => {
    const attempt = await measure({ profile: 'constant', rate: 250, seconds: 10 });
    const warning = (probeMs: number) =>
      compareWithAttempts({ ordersPerSecond: 250, p99Ms: 100 }, [attempt], { ...calibration, probeMs }).warnings.join();
    expect([36, 41, 45].map(warning)).toEqual([
      expect.stringContaining('slower'),
      '',
      expect.stringContaining('faster'),
    ]);
  });

  it('fails if a figure is off by more than a quarter', async () => {
    const attempt = await measure({ profile: 'constant', rate: 250, seconds: 10 });
    const isOk = (ordersPerSecond: number, p99Ms: number) =>
      compareWithAttempts({ ordersPerSecond, p99Ms }, [attempt], calibration).ok;
    expect([isOk(250, 125), isOk(250, 126), isOk(250, 74), isOk(180, 100)]).toEqual([true, false, false, false]);
  });
});

describe('a plan', () => {
  const { processes, utilization, forecast, onOneMachine, firstLimit, outages } = plan();
  const system = dedicatedSystem(calibration, processes);

  it('has enough processes, and half of the APIs would not be enough', () => {
    expect(utilization['booking-api']).toBeLessThanOrEqual(TARGET_UTILIZATION);
    expect(forecast).toMatchObject({ orders: 30_000, failedRequests: 0 });
    const smaller = dedicatedSystem(calibration, {
      ...processes,
      'booking-api': Math.floor(processes['booking-api'] / 2),
    });
    expect(forecastSale(stadium, calibration, smaller).failedRequests).toBeGreaterThan(0);
    expect(onOneMachine.gaveUp).toBeGreaterThan(0);
  });

  it('names the number of buyers at which requests begin to fail', () => {
    const failures = (buyers: number) => forecastSale({ ...stadium, buyers }, calibration, system).failedRequests;
    expect(roles).toContain(firstLimit.cause);
    expect(failures(firstLimit.buyers)).toBeGreaterThan(0);
    expect(failures(Math.round(firstLimit.buyers * 0.85))).toBe(0);
  });

  it('names the payment provider if its limit comes first, and sells at half of that limit', () => {
    const limited = plan({ providerLimit: 100 });
    expect(limited.firstLimit.cause).toBe('provider');
    expect(limited.forecast).toMatchObject({ orders: 30_000, failedRequests: 0 });
    expect(limited.forecast.peakOrdersPerSecond).toBeLessThanOrEqual(50);
    expect(limited.forecast.soldOutSeconds).toBeGreaterThan(30_000 / 50);
    expect(plan({ providerLimit: 10_000 }).firstLimit).toEqual(firstLimit);
  });

  it('knows the size limit of a queue', () => {
    expect(plan({ rush: 0.1, seconds: 3600 }).firstLimit).toEqual({ cause: 'queue', buyers: 2_000_000 });
  });

  it('loads the APIs more without a cache', () => {
    const uncached = plan({ cache: false });
    expect(uncached.processes['booking-api'] * uncached.utilization['booking-api']).toBeGreaterThan(
      processes['booking-api'] * utilization['booking-api'],
    );
  });

  it('sells out later with abandoned baskets, declined cards or fewer shoppers', () => {
    const seconds = (changes: Partial<Sale>) =>
      forecastSale({ ...stadium, abandoned: 0, declined: 0, ...changes }, calibration, system).soldOutSeconds!;
    for (const changes of [{ abandoned: 0.3 }, { declined: 0.7 }, { maxShoppers: 1000 }]) {
      expect(seconds(changes)).toBeGreaterThan(1.3 * seconds({}));
    }
  });

  it('fails requests without Redis or a broker, but only delays confirmations without PostgreSQL', () => {
    expect(outages.redis.failedRequests).toBeGreaterThan(0);
    expect(outages.broker.failedRequests).toBeGreaterThan(0);
    expect(outages.postgres).toMatchObject({ failedRequests: 0, maxBacklogSeconds: 10 });
  });
});
