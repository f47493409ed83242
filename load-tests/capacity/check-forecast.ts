import type { Attempt } from '../run-folder/attempt.ts';
import { type Calibration, noiseWarnings, probeMsOf, toStep } from './calibration.ts';
import type { Forecast } from './forecast.ts';
import type { SaleSettings } from './measure-sale.ts';
import { LAB_MAX_SHOPPERS, LAB_SEATS_PER_ORDER, RUSH_PERIOD, type Sale } from './sale.ts';

/** As a share of the measured value. */
export const TOLERANCE = 0.25;
/** On a busy machine, p99 changes many times as much as the speed of the CPU. */
const MAX_DRIFT = 0.05;

/** Returns the sale with the behavior of the lab's buyers, and the settings that run it. */
export function labSale(sale: Pick<Sale, 'buyers' | 'seats' | 'seconds' | 'waitingRoom' | 'seed'>): {
  readonly sale: Sale;
  readonly settings: SaleSettings;
} {
  const { seats, seconds, waitingRoom } = sale;
  const rate = Math.max(1, Math.round(sale.buyers / seconds));
  const behavior = {
    rush: RUSH_PERIOD,
    seatsPerOrder: LAB_SEATS_PER_ORDER,
    shoppingSeconds: 0,
    abandoned: 0,
    declined: 0,
    maxShoppers: LAB_MAX_SHOPPERS,
  };
  return {
    sale: { ...sale, ...behavior, buyers: rate * seconds, retries: waitingRoom, cache: false },
    settings: { profile: waitingRoom ? 'crowd' : 'constant', rate, seconds, seats },
  };
}

export type Check = ReturnType<typeof compareWithRun>;

export function compareWithRun(
  forecast: Pick<Forecast, 'ordersPerSecond' | 'p99Ms'>,
  attempt: Attempt,
  calibration: Calibration,
) {
  const { acceptedPerSecond, latencyMs } = toStep(attempt);
  const ordersPerSecond = compare(forecast.ordersPerSecond, acceptedPerSecond);
  const p99Ms = compare(forecast.p99Ms, latencyMs.p99);
  const warnings = noiseWarnings([attempt]);
  const drift = probeMsOf([attempt]) / calibration.probeMs - 1;
  if (Math.abs(drift) > MAX_DRIFT) {
    warnings.push(`The CPU was ${drift > 0 ? 'slower' : 'faster'} than during the calibration. Add --calibrate.`);
  }
  return { ok: ordersPerSecond.ok && p99Ms.ok, ordersPerSecond, p99Ms, warnings };
}

function compare(forecast: number, measured: number) {
  const error = forecast / measured - 1;
  return { forecast, measured, error, ok: Math.abs(error) <= TOLERANCE };
}
