import type { Attempt } from '../run-folder/attempt.ts';
import {
  type Calibration,
  calibrationSchema,
  capacityOf,
  noiseWarnings,
  probeMsOf,
  toCost,
  toStep,
} from './calibration.ts';
import { labSale } from './check-forecast.ts';
import { meanUtilization } from './latency.ts';
import type { MeasureSale } from './measure-sale.ts';
import { simulateSale } from './simulate-sale.ts';
import { labSystem } from './system.ts';

const FIRST_RATE = 200;
/** The audit of a faster sale would not fit into memory. */
const MAX_RATE = 12_800;
const STEP_SECONDS = 10;
/** A buyer in a queue sends several requests, so crowds arrive at these shares of the capacity. */
const CROWD_SHARES = [0.1, 0.2, 0.4];
const CROWD_SECONDS = 15;
/** A smaller crowd would hardly open a queue. */
const MIN_CROWD_RATE = 100;

/** Doubles the rate of orders until the machine is saturated, and then measures rejected requests and queues. */
export async function calibrate(measure: MeasureSale, machine: Calibration['machine']): Promise<Calibration> {
  const attempts: Attempt[] = [];
  for (let rate = FIRST_RATE; rate <= MAX_RATE && attempts.at(-1)?.saturated !== true; rate *= 2) {
    attempts.push(await measure({ profile: 'constant', rate, seconds: STEP_SECONDS }));
  }
  // Halfway between the last two rates, where latencies change the most.
  attempts.push(
    await measure({ profile: 'constant', rate: 0.75 * Number(attempts.at(-1)?.rate), seconds: STEP_SECONDS }),
  );
  const fastest = attempts.reduce((a, b) => (toStep(b).acceptedPerSecond > toStep(a).acceptedPerSecond ? b : a));
  const contest = await measure({ profile: 'hot-seat', rate: fastest.rate, seconds: STEP_SECONDS / 2 });
  const arrivals = await measure({ profile: 'crowd', rate: fastest.rate, seconds: STEP_SECONDS / 2, seats: 1 });
  const calibration = calibrationSchema.parse({
    measuredAt: contest.startedAt,
    machine,
    probeMs: probeMsOf(attempts),
    steps: attempts.map(toStep).toSorted((a, b) => a.offeredPerSecond - b.offeredPerSecond),
    orderCpuMs: toCost(fastest, fastest.counts.acked),
    lockCpuMs: toCost(contest, contest.counts.started),
    arrivalCpuMs: toCost(arrivals, arrivals.counts.started),
    queueLatencies: [],
    warnings: [
      ...noiseWarnings([...attempts, contest, arrivals]),
      ...(attempts.some(({ saturated }) => saturated)
        ? []
        : ['The machine is faster than the highest rate that was tried.']),
    ],
  });
  return { ...calibration, queueLatencies: await measureQueues(measure, calibration) };
}

async function measureQueues(measure: MeasureSale, calibration: Calibration): Promise<Calibration['queueLatencies']> {
  const points = [];
  for (const share of CROWD_SHARES) {
    const buyers = CROWD_SECONDS * Math.max(MIN_CROWD_RATE, Math.round(share * capacityOf(calibration)));
    const { sale, settings } = labSale({ buyers, seats: buyers, seconds: CROWD_SECONDS, waitingRoom: true, seed: 1 });
    const utilization = meanUtilization(simulateSale(sale, labSystem(calibration)));
    points.push({ utilization, latencyMs: toStep(await measure(settings)).latencyMs });
  }
  return points.toSorted((a, b) => a.utilization - b.utilization);
}
