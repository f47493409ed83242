/** Runs a script of `benchmarks/` as an attempt, so that its results can be repeated, reported and compared. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { isCheckout, repositoryRoot } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import type { Settings } from '../../engine/plan/settings.ts';
import { emptyMeasurement, type Measurement } from '../../engine/run-folder/attempt.ts';
import type { Level, Trial } from '../../engine/runner/subject.ts';

export const benchLevel: Level = {
  defaults: { rate: 0 },
  figures: [],
  normalize(settings) {
    argumentsOf(settings);
    return settings;
  },
  notes: () => ['The figures are the numbers in the last line of the script, in its units.'],
  estimateSeconds: () => 60,
  createSubject: (context) => ({ prepare: (settings) => createTrial(settings, context.signal) }),
};

function argumentsOf({ script }: Settings): readonly string[] {
  if (!isCheckout)
    throw new CommandError('The level bench requires a checkout, because the package has no benchmarks.');
  const [name = '', ...options] = script.split(/ +/);
  const file = join(repositoryRoot, 'benchmarks', `${name}.ts`);
  if (/^[a-z-]+$/.test(name) && existsSync(file)) return [file, ...options];
  throw new CommandError(`Unknown benchmark ${name}. npm run bench -- --help lists them.`);
}

function createTrial(settings: Settings, signal: AbortSignal): Trial {
  let measurement: Measurement = emptyMeasurement;
  return {
    async measure() {
      const startedAt = performance.now();
      const { stdout } = await promisify(execFile)(process.execPath, argumentsOf(settings), {
        cwd: repositoryRoot,
        signal,
      });
      const details: unknown = JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? '');
      const seconds = (performance.now() - startedAt) / 1000;
      measurement = { ...emptyMeasurement, seconds, details, figures: Object.fromEntries(numbersByPath(details)) };
    },
    evaluate: () => Promise.resolve(measurement),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

/** Elements of arrays are named by their first text if that is unique, as in `/shapes/consume/rate`. */
export function numbersByPath(value: unknown, path = ''): (readonly [string, number])[] {
  if (typeof value === 'number') return [[path, value]];
  if (typeof value !== 'object' || value === null) return [];
  const entries = Object.entries(value);
  const texts = entries.map(([, child]) => Object.values(child ?? {}).find((field) => typeof field === 'string'));
  const hasNames = Array.isArray(value) && new Set(texts).size === texts.length;
  return entries.flatMap(([key, child], index) => numbersByPath(child, `${path}/${(hasNames && texts[index]) || key}`));
}
