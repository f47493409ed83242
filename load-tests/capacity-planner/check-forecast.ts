import type { Attempt } from '../engine/run-folder/attempt.ts';
import { median } from '../engine/statistics/median.ts';
import { type Calibration, noiseWarnings, probeMsOf, toStep } from './calibration.ts';
import { type Forecast, forecastSale } from './forecast.ts';
import type { MeasureSale, SaleSettings } from './measure-sale.ts';
import { LAB_MAX_SHOPPERS, LAB_SEATS_PER_ORDER, RUSH_PERIOD, type Sale } from './sale.ts';

/** As a share of the measured value. */
export const TOLERANCE = 0.25;
/** On a busy machine, p99 changes many times as much as the speed of the CPU. */
const MAX_DRIFT = 0.05;

interface LabSale {
  readonly sale: Sale;
  readonly settings: SaleSettings;
}

/** Returns the sale with the behavior of the lab's buyers, and the settings that run it. */
export function labSale(sale: Pick<Sale, 'buyers' | 'seats' | 'seconds' | 'waitingRoom' | 'seed'>): LabSale {
  const { seats, seconds, waitingRoom } = sale;
  const rate = Math.max(1, Math.round(sale.buyers / seconds));
  const behavior = {
    rush: RUSH_PERIOD,
    seatsPerOrder: LAB_SEATS_PER_ORDER,
    shoppingSeconds: 0,
    abandoned: 0,
    declined: 0,
    maxShoppers: LAB_MAX_SHOPPERS,
    providerLimit: 0,
    providerLatency: 0,
  };
  return {
    sale: { ...sale, ...behavior, buyers: rate * seconds, retries: waitingRoom, cache: false },
    settings: { profile: waitingRoom ? 'crowd' : 'constant', rate, seconds, seats },
  };
}

/**
 * Runs the sale `repeats` times, and compares the medians with its forecast. The sale never enters the calibration. A
 * single attempt often fails on a shared host, whose speed changes from minute to minute.
 */
export async function checkForecast(
  { sale, settings }: LabSale,
  repeats: number,
  measure: MeasureSale,
  calibration: Calibration,
) {
  const attempts: Attempt[] = [];
  while (attempts.length < repeats) attempts.push(await measure(settings));
  const forecast = forecastSale(sale, calibration);
  return { sale, forecast, check: compareWithAttempts(forecast, attempts, calibration) };
}

export type Check = ReturnType<typeof compareWithAttempts>;

export function compareWithAttempts(
  forecast: Pick<Forecast, 'ordersPerSecond' | 'p99Ms'>,
  attempts: readonly Attempt[],
  calibration: Calibration,
) {
  const steps = attempts.map((attempt) => toStep([attempt]));
  const rates = steps.map(({ acceptedPerSecond }) => acceptedPerSecond);
  const latencies = steps.map(({ latencyMs }) => latencyMs.p99);
  const ordersPerSecond = compare(forecast.ordersPerSecond, rates);
  const p99Ms = compare(forecast.p99Ms, latencies);
  const warnings = noiseWarnings(attempts);
  const drift = calibration.probeMs === undefined ? 0 : probeMsOf(attempts) / calibration.probeMs - 1;
  if (Math.abs(drift) > MAX_DRIFT) {
    warnings.push(`The CPU was ${drift > 0 ? 'slower' : 'faster'} than during the calibration.`);
  }
  return { ok: ordersPerSecond.ok && p99Ms.ok, ordersPerSecond, p99Ms, warnings };
}

function compare(forecast: number, attempts: readonly number[]) {
  const measured = median(attempts);
  const error = forecast / measured - 1;
  return { forecast, measured, attempts, error, ok: Math.abs(error) <= TOLERANCE };
}
