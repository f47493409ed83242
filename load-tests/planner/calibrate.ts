import type { Attempt } from '../engine/run-folder/attempt.ts';
import {
  type Calibration,
  calibrationSchema,
  noiseWarnings,
  probeMsOf,
  toCost,
  toPollCost,
  toStep,
} from './calibration.ts';
import { labSale } from './check-forecast.ts';
import { meanUtilization } from './latency.ts';
import type { MeasureSale, SaleSettings } from './measure-sale.ts';
import { simulateSale } from './simulate-sale.ts';
import { labSystem } from './system.ts';

const FIRST_RATE = 100;
/** The audit of a faster sale would not fit into memory. */
const MAX_RATE = 12_800;
const STEP_SECONDS = 10;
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
 * Doubles the rate of orders until the machine is saturated, and then measures queues, polls and rejected requests.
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
  const steps = await measureSteps(add);
  const fastest = steps.reduce((a, b) => (throughputOf(b) > throughputOf(a) ? b : a));
  const crowds = [];
  for (const share of CROWD_SHARES) {
    const buyers = CROWD_SECONDS * Math.max(MIN_CROWD_RATE, Math.round(share * throughputOf(fastest)));
    const { sale, settings } = labSale({ buyers, seats: buyers, seconds: CROWD_SECONDS, waitingRoom: true, seed: 1 });
    crowds.push({ sale, ...(await add(settings)) });
  }
  const burst = { rate: Number(fastest.settings.rate), seconds: STEP_SECONDS / 2 };
  const arrivals = await add({ ...burst, profile: 'crowd', seats: 1 });
  const contest = await add({ ...burst, profile: 'hot-seat' });
  const polling = await add({ ...burst, profile: 'queue-polls', rate: Math.round(POLLING_SHARE * burst.rate) });
  for (let repeat = 1; repeat < repeats; repeat += 1) {
    for (const { settings, attempts } of series) attempts.push(await measure(settings));
  }

  const all = series.flatMap(({ attempts }) => attempts);
  const lockCpuMs = toCost(contest.attempts, 'started');
  const calibration = calibrationSchema.parse({
    measuredAt: all.at(-1)?.startedAt,
    machine,
    probeMs: probeMsOf(all),
    steps: steps.map(({ attempts }) => toStep(attempts)).toSorted((a, b) => a.offeredPerSecond - b.offeredPerSecond),
    orderCpuMs: toCost(fastest.attempts, 'acked'),
    lockCpuMs,
    arrivalCpuMs: toCost(arrivals.attempts, 'started'),
    pollCpuMs: toPollCost(polling.attempts, lockCpuMs),
    queueLatencies: [],
    warnings: [
      ...noiseWarnings(all),
      ...(steps.some(isSaturated) ? [] : ['The machine is faster than the highest rate that was tried.']),
    ],
  });
  const queueLatencies = crowds.map(({ sale, attempts }) => ({
    utilization: meanUtilization(simulateSale(sale, labSystem(calibration))),
    latencyMs: toStep(attempts).latencyMs,
  }));
  return { ...calibration, queueLatencies: queueLatencies.toSorted((a, b) => a.utilization - b.utilization) };
}

async function measureSteps(add: (settings: SaleSettings) => Promise<MeasuredSale>): Promise<MeasuredSale[]> {
  const steps: MeasuredSale[] = [];
  for (let rate = FIRST_RATE; rate <= MAX_RATE && !steps.some(isSaturated); rate *= 2) {
    steps.push(await add({ profile: 'constant', rate, seconds: STEP_SECONDS }));
  }
  // Halfway between the last two rates, where latencies change the most.
  const rate = 0.75 * Number(steps.at(-1)?.settings.rate);
  return [...steps, await add({ profile: 'constant', rate, seconds: STEP_SECONDS })];
}

const isSaturated = ({ attempts }: MeasuredSale): boolean => attempts.some(({ saturated }) => saturated);
const throughputOf = ({ attempts }: MeasuredSale): number => toStep(attempts).acceptedPerSecond;
