import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import {
  calibrate,
  type Calibration,
  checkForecast,
  fingerprint,
  formatPercent,
  labDirectory,
  labSale,
  labSales,
  type MeasureSale,
  planCapacity,
  planSale,
  readCalibration,
  type Sale,
  TOLERANCE,
  writeCalibration,
} from '@seatlog/load-tests';
import { CommandError } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { OperationError, UsageError } from '../failures.ts';
import { checkLines, planLines } from './capacity-text.ts';

const CALIBRATION_MINUTES = 9;

interface PlannerOptions {
  readonly cores: number | undefined;
  readonly calibrate: boolean | undefined;
  readonly calibration: string | undefined;
  readonly check: boolean | undefined;
  readonly repeats: number;
}

export async function runPlanner(context: Context, sale: Sale, options: PlannerOptions): Promise<void> {
  const measure = labSales(context.terminal.signal, ({ profile, rate, seconds, findsLimit }) =>
    context.note(
      findsLimit
        ? '  searching for the highest rate'
        : `  running a sale: ${rate} buyers per second for ${seconds} s (${profile})`,
    ),
  );
  if (options.check) return runCheck(context, sale, measure, options);
  const calibration = await loadCalibration(context, measure, options);
  const plan = planCapacity(sale, calibration, options.cores ?? calibration.machine.cores);
  await context.result('plan', { sale, ...plan, calibration }, planLines(sale, plan, calibration));
}

async function runCheck(
  context: Context,
  requested: Sale,
  measure: MeasureSale,
  options: PlannerOptions,
): Promise<void> {
  const sale = labSale(requested);
  try {
    planSale(sale.settings);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    throw new UsageError(
      `the lab cannot run this sale: ${error.message}`,
      'use --check with fewer --buyers or --seats',
    );
  }
  context.note("The lab's buyers arrive evenly, and order one or two seats as soon as they can.");
  const calibration = await loadCalibration(context, measure, options);
  const result = await checkForecast(sale, options.repeats, measure, calibration);
  await context.result('plan', { ...result, calibration }, checkLines(result.check, calibration));
  if (result.check.ok) return;
  throw new OperationError(
    `the forecast is off by more than ${formatPercent(TOLERANCE)}`,
    'single attempts vary, so stop other programs and compare medians with --calibrate --repeats 5',
  );
}

async function loadCalibration(context: Context, measure: MeasureSale, options: PlannerOptions): Promise<Calibration> {
  if (options.calibration !== undefined) return readCalibration(options.calibration);
  const file = join(labDirectory(), 'calibration.json');
  const { cpu, cores, node } = fingerprint();
  const stored = !options.calibrate && existsSync(file) ? readCalibration(file) : null;
  if (stored !== null && isDeepStrictEqual(stored.machine, { cpu, cores, node })) return stored;
  if (process.platform !== 'linux') {
    throw new OperationError(
      'the calibration needs the CPU times of Linux',
      'calibrate on a server and pass the file with --calibration, or try docs/capacity-planning/two-cores.json',
    );
  }
  const minutes = CALIBRATION_MINUTES * options.repeats;
  context.note(`Measuring this machine, which takes about ${minutes} minutes. Leave it idle until then.`);
  const calibration = await calibrate(measure, { cpu, cores, node }, options.repeats);
  writeCalibration(file, calibration);
  context.note(`Later plans reuse ${file}.\n`);
  return readCalibration(file);
}
