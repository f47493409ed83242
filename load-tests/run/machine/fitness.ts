/** `seatlog lab fit`: checks whether the machine is quiet enough for questions about speed. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import type { MachineNoise } from '../run-folder/attempt.ts';
import { median } from '../statistics/median.ts';
import { startNoiseMeter } from './noise-meter.ts';
import { machineSigns } from './noise-signs.ts';

const MAX_SPREAD = 0.1;
const FILE = 'fitness.json';

export interface Fitness {
  readonly machine: MachineNoise;
  /** Typical deviation of the work done in a second from its median, as a fraction. */
  readonly spread: number;
  readonly problems: readonly string[];
}

/** Keeps one core busy, because a host only steals time from a guest that works. Stores the result in `directory`. */
export async function measureFitness(directory: string, seconds: number, signal: AbortSignal): Promise<Fitness> {
  mkdirSync(directory, { recursive: true });
  const input = readFileSync(import.meta.filename);
  const stop = startNoiseMeter(directory, true);
  const rates: number[] = [];
  while (rates.length < seconds) {
    let count = 0;
    for (const end = performance.now() + 1000; performance.now() < end; count += 1) gzipSync(input);
    rates.push(count);
    await nextTurn(undefined, { signal });
  }
  const machine = stop();
  const usual = median(rates);
  const spread = Math.hypot(...rates.map((rate) => rate / usual - 1)) / Math.sqrt(rates.length);
  const problems = [...machineSigns(machine, []).values()];
  if (spread > MAX_SPREAD) problems.push(`the speed of fixed work varied by ${Math.round(spread * 100)} %`);
  const fitness = { machine, spread, problems };
  writeFileSync(join(directory, FILE), JSON.stringify(fitness));
  return fitness;
}

export function latestFitness(directory: string): Fitness | null {
  const file = join(directory, FILE);
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Fitness) : null;
}
