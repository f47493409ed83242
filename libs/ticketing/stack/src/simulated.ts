/**
 * The simulated waiting of a stack. `<dataDirectory>/simulated.json` has its current values, so that they also reach
 * workers that start later, and commands that must mark their figures as simulated.
 */
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { InputError, parseChoice, parseDuration, quoted } from '@seatlog/runtime';
import {
  MAX_REPLICA_DISTANCE_MS,
  MAX_WORK_PER_SEAT_MS,
  REPLICA_DISTANCES,
  type Simulated,
  simulatedSchema,
} from '@seatlog/view-contracts';

export const NOTHING_SIMULATED: Simulated = { workPerSeatMs: 0, replicaDistanceMs: 0 };

export const simulatedFile = (dataDirectory: string): string => join(dataDirectory, 'simulated.json');

export function writeSimulated(dataDirectory: string, simulated: Simulated): void {
  const file = simulatedFile(dataDirectory);
  writeFileSync(`${file}.written`, `${JSON.stringify(simulatedSchema.parse(simulated))}\n`);
  renameSync(`${file}.written`, file);
}

/** Stacks of earlier releases have no such file. */
export function readSimulated(dataDirectory: string): Simulated {
  try {
    return simulatedSchema.parse(JSON.parse(readFileSync(simulatedFile(dataDirectory), 'utf8')));
  } catch {
    return NOTHING_SIMULATED;
  }
}

/** Rounding would turn `0.04`, which is meant as seconds, into no waiting at all. */
function parseWholeMs(text: string, max: number): number {
  const ms = parseDuration(text, { unit: 'ms', max });
  if (Number.isInteger(ms)) return ms;
  throw new InputError('INVALID_VALUE', `${quoted(text)} is not a whole number of ms`, 'write it like 40ms');
}

/** Accepts milliseconds or a duration. Throws an `InputError`. */
export function parseWorkPerSeat(text: string): number {
  return parseWholeMs(text, MAX_WORK_PER_SEAT_MS);
}

/** Accepts a preset such as `two-regions`, milliseconds or a duration. Throws an `InputError`. */
export function parseReplicaDistance(text: string): number {
  if (/\d/.test(text)) return parseWholeMs(text, MAX_REPLICA_DISTANCE_MS);
  const presets = Object.keys(REPLICA_DISTANCES) as (keyof typeof REPLICA_DISTANCES)[];
  return REPLICA_DISTANCES[parseChoice(text.trim().replaceAll(/\s+/g, '-'), presets)];
}
