/** A calibration as JSON. Costs that an older file does not contain are estimated from those that it has. */
import { writeFileSync } from 'node:fs';
import { versionProblem } from '@seatlog/booking';
import { InputError, parseJson, readTextFile } from '@seatlog/runtime';
import { z } from 'zod';
import { type Calibration, calibrationSchema, capacityOf, type Cost, costBy } from './calibration.ts';

const VERSION = 1;
/** Includes the entry in the ledger of payments. */
const RECORDS_PER_ORDER = 2.5;
const FIX = 'correct the file, or create a new one with --calibrate';

/** Only files without a version may lack these measurements. */
const unversionedSchema = calibrationSchema
  .partial({ arrivalCpuMs: true, pollCpuMs: true, queueLatencies: true })
  .extend({ queueFactor: z.record(z.enum(['p50', 'p99']), z.number().positive()).optional() })
  .refine(({ queueLatencies, queueFactor }) => (queueLatencies ?? queueFactor) !== undefined, {
    path: ['queueLatencies'],
    message: 'is missing',
  });
type Unversioned = z.infer<typeof unversionedSchema>;

export function writeCalibration(file: string, calibration: Calibration): void {
  const round = (_key: string, value: unknown) => (typeof value === 'number' ? Number(value.toPrecision(4)) : value);
  writeFileSync(file, `${JSON.stringify({ version: VERSION, ...calibration }, round, 2)}\n`);
}

/** Throws an `InputError` that names the cause. */
export function readCalibration(file: string): Calibration {
  const json = parseJson(readTextFile(file), file) as { readonly version?: unknown } | null;
  const problem = versionProblem(file, json?.version, VERSION);
  if (problem !== null) throw new InputError('INVALID_VALUE', problem, 'or create a new file with --calibrate');
  const { data, error } = (json?.version === undefined ? unversionedSchema : calibrationSchema).safeParse(json);
  if (error === undefined) return withEstimates(data);
  const issues = error.issues.slice(0, 3).map(({ path, message }) => `${path.join('.') || 'content'}: ${message}`);
  throw new InputError('INVALID_VALUE', `${file} is not a valid calibration: ${issues.join('; ')}`, FIX);
}

function withEstimates({ queueFactor, ...stored }: Unversioned): Calibration {
  const { arrivalCpuMs = estimateArrival(stored), queueLatencies = scaleLatencies(stored, queueFactor) } = stored;
  // An arrival consists of two requests, each of which costs more than a poll.
  const { pollCpuMs = costBy((process) => arrivalCpuMs[process] / 2) } = stored;
  const missing = (['arrivalCpuMs', 'pollCpuMs', 'queueLatencies'] as const).filter((name) => !(name in stored));
  const warning = `It has no ${missing.join(', ')}, so the waiting room is only estimated. Replace it with --calibrate.`;
  const warnings = missing.length === 0 ? stored.warnings : [...stored.warnings, warning];
  return { ...stored, arrivalCpuMs, pollCpuMs, queueLatencies, warnings };
}

/** A session is charged like a rejected request, and a place like an order with one record. */
function estimateArrival({ lockCpuMs, orderCpuMs }: Pick<Calibration, 'lockCpuMs' | 'orderCpuMs'>): Cost {
  return {
    ...costBy(() => 0),
    'booking-api': lockCpuMs['booking-api'] + orderCpuMs['booking-api'],
    broker: orderCpuMs.broker / RECORDS_PER_ORDER,
    generator: 2 * lockCpuMs.generator,
  };
}

function scaleLatencies(
  { steps }: Pick<Calibration, 'steps'>,
  factor: Unversioned['queueFactor'] = { p50: 1, p99: 1 },
): Calibration['queueLatencies'] {
  return steps.map(({ offeredPerSecond, latencyMs }) => {
    const p50 = latencyMs.p50 * factor.p50;
    const tail = (ms: number): number => Math.max(p50, ms * factor.p99);
    return {
      utilization: offeredPerSecond / capacityOf({ steps }),
      latencyMs: { p50, p95: tail(latencyMs.p95), p99: tail(latencyMs.p99), max: tail(latencyMs.max) },
    };
  });
}
