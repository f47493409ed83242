import type { Attempt } from '../engine/run-folder/attempt.ts';
import { limitOf } from '../engine/statistics/load-figures.ts';
import { median } from '../engine/statistics/median.ts';
import {
  type Calibration,
  calibrationSchema,
  noiseWarnings,
  probeMsOf,
  toCost,
  toPollCost,
  toStep,
  toSteps,
} from './calibration.ts';
import { labSale } from './check-forecast.ts';
import { meanUtilization } from './latency.ts';
import type { MeasureSale, SaleSettings } from './measure-sale.ts';
import { simulateSale } from './simulate-sale.ts';
import { labSystem } from './system.ts';

const SEARCH = { profile: 'constant', rate: 100, seconds: 5, seats: 200_000, findsLimit: true } as const;
const LIMIT_SECONDS = 10;
/** A buyer in a queue sends several requests, so crowds arrive at these shares of the capacity. */
const CROWD_SHARES = [0.1, 0.2, 0.4, 0.6];
const CROWD_SECONDS = 15;
/** A smaller crowd would hardly open a queue. */
const MIN_CROWD_RATE = 100;
/** With their polls, buyers at this share of the capacity use most of the machine. */
const POLLING_SHARE = 0.4;

interface MeasuredSale {
  readonly settings: SaleSettings;
  readonly attempts: Attempt[];
}

/**
 * Finds the limit like `seatlog load --find-limit`, and then measures the cost of orders at that rate, and of queues,
 * polls and rejected requests.
 * The whole series runs `repeats` times, so that a slow minute of the machine affects only one attempt of each sale.
 */
export async function calibrate(
  measure: MeasureSale,
  machine: Calibration['machine'],
  repeats = 1,
): Promise<Calibration> {
  const series: MeasuredSale[] = [];
  const add = async (settings: SaleSettings): Promise<MeasuredSale> => {
    const measured = { settings, attempts: [await measure(settings)] };
    series.push(measured);
    return measured;
  };
  const search = await add(SEARCH);
  const { held, broken } = limitOf(search.attempts[0] ?? {});
  const rate = held?.offeredPerSecond ?? 1;
  const fastest = await add({ profile: 'constant', rate, seconds: LIMIT_SECONDS });
  const crowds = [];
  for (const share of CROWD_SHARES) {
    const buyers = CROWD_SECONDS * Math.max(MIN_CROWD_RATE, Math.round(share * rate));
    const { sale, settings } = labSale({ buyers, seats: buyers, seconds: CROWD_SECONDS, waitingRoom: true, seed: 1 });
    crowds.push({ sale, ...(await add(settings)) });
  }
  const burst = { rate, seconds: SEARCH.seconds };
  const arrivals = await add({ ...burst, profile: 'crowd', seats: 1 });
  const contest = await add({ ...burst, profile: 'hot-seat' });
  const polling = await add({ ...burst, profile: 'queue-polls', rate: Math.round(POLLING_SHARE * rate) });
  for (let repeat = 1; repeat < repeats; repeat += 1) {
    for (const { settings, attempts } of series) attempts.push(await measure(settings));
  }

  const all = series.flatMap(({ attempts }) => attempts);
  const lockCpuMs = toCost(contest.attempts, 'started');
  const calibration = calibrationSchema.parse({
    measuredAt: all.at(-1)?.startedAt,
    machine,
    probeMs: probeMsOf(all),
    steps: toSteps(search.attempts, toStep(fastest.attempts).acceptedPerSecond),
    orderCpuMs: toCost(fastest.attempts, 'acked'),
    lockCpuMs,
    arrivalCpuMs: toCost(arrivals.attempts, 'started'),
    pollCpuMs: toPollCost(polling.attempts, lockCpuMs),
    queueLatencies: [],
    warnings: [
      ...noiseWarnings(all),
      ...(broken ? [] : ['The machine is faster than the highest rate that was tried.']),
    ],
  });
  calibration.admissionLatencyMs = median(crowds.map(({ attempts }) => toStep(attempts).latencyMs.p95));
  const queueLatencies = crowds.map(({ sale, attempts }) => ({
    utilization: meanUtilization(simulateSale(sale, labSystem(calibration))),
    latencyMs: toStep(attempts).latencyMs,
  }));
  return { ...calibration, queueLatencies: queueLatencies.toSorted((a, b) => a.utilization - b.utilization) };
}
