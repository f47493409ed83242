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
 * Runs each sale `repeats` times, and compares the medians with its forecast. If `getCalibration` measures the machine, a
 * sale runs between those with the next lower and higher rates, so that all three meet the same conditions. The
 * calibration never receives its results.
 */
export async function checkForecasts(
  sales: readonly LabSale[],
  repeats: number,
  measure: MeasureSale,
  getCalibration: (measure: MeasureSale) => Promise<Calibration>,
) {
  const checked = sales.map((sale) => ({ ...sale, attempts: [] as Attempt[] }));
  let previous: SaleSettings | undefined;
  const calibration = await getCalibration(async (next) => {
    for (const { settings, attempts } of checked) {
      const isDue = isAtLeast(next, settings) && !isAtLeast(previous, settings);
      if (isDue && attempts.length < repeats) attempts.push(await measure(settings));
    }
    previous = next;
    return measure(next);
  });
  const results = [];
  for (const { sale, settings, attempts } of checked) {
    while (attempts.length < repeats) attempts.push(await measure(settings));
    const forecast = forecastSale(sale, calibration);
    results.push({ sale, forecast, check: compareWithAttempts(forecast, attempts, calibration) });
  }
  return { calibration, results };
}

function isAtLeast(sale: SaleSettings | undefined, other: SaleSettings): boolean {
  return sale?.profile === other.profile && Number(sale.rate) >= Number(other.rate);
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
