/** Turns a matrix into cells and an order of attempts. Pure: the same matrix and seed result in the same plan. */
import { CommandError } from '@seatlog/runtime';
import type { ExternalServices } from '@seatlog/ticketing-stack';
import { SeededRandom } from '@seatlog/runtime/testing';
import type { Level } from '../runner/subject.ts';
import { type Matrix, MAX_ROUNDS } from './matrix.ts';
import type { Dimension, Plan, PlannedAttempt, PlannedCell } from './plan.ts';
import { defaultSettings, type Settings, type SettingValue } from './settings.ts';
import { hasWaiting } from './simulated-waiting.ts';

const MAX_CELLS = 2000;
const START_SECONDS = 5;
const CAPACITY_SECONDS = 20;

export type Origin = Pick<Plan, 'run' | 'name' | 'command' | 'createdAt' | 'seed' | 'fingerprint'>;

export function createPlan(matrix: Matrix, level: Level, external: ExternalServices, origin: Origin): Plan {
  const requested = requestedCells(matrix, { ...defaultSettings, ...level.defaults } as Settings);
  const effective = requested.all.map((settings) => level.normalize(settings, external));
  const dimensions = dimensionsOf(matrix, effective);
  const toCell = (settings: Settings): PlannedCell => ({ cell: cellName(settings, dimensions), settings });
  const cells = [...new Map(effective.map(toCell).map((cell) => [cell.cell, cell])).values()];
  const baseline = toCell(level.normalize(requested.baseline, external));

  const isScript = ['drill', 'replay', 'derived'].includes(matrix.level);
  const ofWaiting = hasWaiting(effective) ? ['p50Ms', 'p95Ms', 'p99Ms'] : [];
  // A load test has exactly its repeats. Theory is the reference for simulated waiting, so a single round of that
  // needs no measure of the noise.
  const hasTwin =
    !isScript && matrix.level !== 'ticketing' && (matrix.repeats > 1 || (cells.length > 1 && ofWaiting.length === 0));
  const ignoresNoise = isScript || ofWaiting.length > 0 || effective.some(({ fault }) => fault !== 'none');
  const round = [...cells, ...(hasTwin ? [baseline] : [])];
  const all = cells.map(({ settings }) => settings);
  const roundSeconds = round.reduce((sum, { settings }) => sum + level.estimateSeconds(settings, all), 0);
  const fixedSeconds = START_SECONDS + CAPACITY_SECONDS * capacityGroups(cells).length;
  const rounds = roundsOf(matrix, fixedSeconds, roundSeconds);
  const merged = effective.length - cells.length;
  return {
    ...origin,
    question: matrix.question ?? null,
    asks: matrix.asks ?? (ignoresNoise ? 'correctness' : 'speed'),
    level: matrix.level,
    rounds,
    dimensions,
    cells,
    baseline: baseline.cell,
    order: shuffledRounds(
      round.map(({ cell, settings }, index) => ({
        cell,
        twin: index === cells.length,
        rank: level.rankOf?.(settings, all) ?? 0,
      })),
      rounds,
      origin.seed,
    ),
    thresholds: matrix.thresholds,
    figures: matrix.figures.length > 0 ? matrix.figures : ofWaiting,
    notes: [
      ...(merged > 0
        ? [`Equivalent combinations are measured once, which leaves ${cells.length} of ${effective.length}.`]
        : []),
      ...(level.notes?.(effective) ?? []),
    ],
    estimatedSeconds: Math.round(fixedSeconds + rounds * roundSeconds),
  };
}

/** Returns the cells with `--rate auto`. Those that differ only in their fault have the same capacity. */
export function capacityGroups(cells: readonly PlannedCell[]): readonly (readonly PlannedCell[])[] {
  const automatic = cells.filter(({ settings }) => settings.rate === 'auto');
  return [...Map.groupBy(automatic, ({ settings }) => JSON.stringify({ ...settings, fault: 'none' })).values()];
}

function requestedCells(matrix: Matrix, defaults: Settings): { all: readonly Settings[]; baseline: Settings } {
  const { lists, cells } = matrix;
  const centre = lists.map(({ name, values }) => {
    const preferred = matrix.baseline[name] ?? defaults[name];
    return values.find((value) => value === preferred) ?? values[0] ?? '';
  });
  const settingsOf = (row: readonly SettingValue[]): Settings[] => {
    const listed = Object.fromEntries(lists.map(({ name }, index) => [name, row[index]]));
    return cells.map((cell) => ({ ...defaults, ...listed, ...cell }));
  };
  // The command line may have removed the value of a file's baseline from a list.
  const unlisted = Object.entries(matrix.baseline).filter(([name]) => !lists.some((list) => list.name === name));
  const baseline = settingsOf(centre).find((settings) =>
    unlisted.every(([name, value]) => settings[name as Dimension['name']] === value),
  );
  if (baseline === undefined) {
    throw new CommandError(
      `The baseline ${JSON.stringify(matrix.baseline)} is not a cell. Add its values to the lists.`,
    );
  }
  // An entry of `cells` that overrides the lists is the same for all their values.
  const all = combinationsOf(matrix).flatMap(settingsOf);
  return { all: [...new Map(all.map((settings) => [JSON.stringify(settings), settings])).values()], baseline };
}

function combinationsOf({ lists, cells }: Matrix): readonly SettingValue[][] {
  const count = lists.reduce((product, { values }) => product * values.length, cells.length);
  if (count > MAX_CELLS) throw new CommandError(`${count} cells are more than ${MAX_CELLS}. Use fewer values.`);
  return lists.reduce<SettingValue[][]>(
    (rows, { values }) => rows.flatMap((row) => values.map((value) => [...row, value])),
    [[]],
  );
}

function dimensionsOf({ lists, cells }: Matrix, effective: readonly Settings[]): readonly Dimension[] {
  const listed = new Map(lists.filter(({ values }) => values.length > 1).map(({ name, values }) => [name, values]));
  const names = new Set([...listed.keys(), ...(cells.flatMap(Object.keys) as Dimension['name'][])]);
  return [...names].flatMap((name) => {
    const used = effective.map((settings): SettingValue => settings[name] ?? 'default');
    const values = [...new Set([...(listed.get(name) ?? []), ...used])].filter((value) => used.includes(value));
    return values.length > 1 ? [{ name, values }] : [];
  });
}

function cellName(settings: Settings, dimensions: readonly Dimension[]): string {
  return (
    dimensions
      .map(({ name }) => `${name}=${settings[name] ?? 'default'}`)
      .toSorted()
      .join(',') || 'all'
  );
}

function roundsOf({ durationMs, repeats }: Matrix, fixedSeconds: number, roundSeconds: number): number {
  if (durationMs === null) return repeats;
  const rounds = Math.floor((durationMs / 1000 - fixedSeconds) / roundSeconds);
  if (rounds >= 1) return Math.min(rounds, MAX_ROUNDS);
  throw new CommandError(`--for is too short, because one round takes ${Math.ceil(fixedSeconds + roundSeconds)} s.`);
}

/** Each round has a random order, so that a drift in the speed of the machine affects all cells alike. */
function shuffledRounds(
  round: readonly (Pick<PlannedAttempt, 'cell' | 'twin'> & { readonly rank: number })[],
  rounds: number,
  seed: number,
): PlannedAttempt[] {
  const random = new SeededRandom(seed);
  return Array.from({ length: rounds }, (_, index) =>
    random
      .shuffled(round)
      .toSorted((a, b) => a.rank - b.rank)
      .map(({ cell, twin }, place) => ({ round: index + 1, place: place + 1, cell, twin })),
  ).flat();
}
