/** Gives the runner its levels and its reports, which it does not import itself. */
import { randomInt } from 'node:crypto';
import { CommandError } from '@seatlog/runtime';
import { externalServices } from '@seatlog/ticketing-stack';
import { fingerprint } from './run/machine/fingerprint.ts';
import { createPlan, type Origin } from './run/plan/create-plan.ts';
import { type Matrix, unknownName } from './run/plan/matrix.ts';
import type { Plan } from './run/plan/plan.ts';
import type { LevelName } from './run/plan/settings.ts';
import type { RunFolder } from './run/run-folder/run-folder.ts';
import { executeRun, type RunOptions } from './run/runner/run-lab.ts';
import { executeQuestions } from './run/runner/run-questions.ts';
import type { Level } from './run/runner/subject.ts';
import { figureNames } from './run/statistics/attempt-figures.ts';
import { verdictNames } from './run/verdict.ts';
import { brokerLevel } from './broker/produce/broker-level.ts';
import { derivedLevel } from './broker/derived-topics/derived-level.ts';
import { drillLevel } from './broker/drill/drill-level.ts';
import { replayLevel } from './broker/scenarios/replay-level.ts';
import { ticketingLevel } from './sale/ticketing-level.ts';
import { storageLevel } from './broker/storage/storage-level.ts';
import { writeReports } from './report/render-report.ts';

export const SEED_RANGE = 1_000_000;

const levels: Readonly<Record<LevelName, Level>> = {
  broker: brokerLevel,
  ticketing: ticketingLevel(),
  drill: drillLevel,
  replay: replayLevel,
  storage: storageLevel,
  derived: derivedLevel,
};

/** Throws a `CommandError` for the level of a stored run that can no longer be measured. */
export function levelOf(name: LevelName): Level {
  if (!Object.hasOwn(levels, name))
    throw new CommandError(`The level ${name} cannot be measured. Use seatlog lab show to see the run.`);
  return levels[name];
}

/** Without a `level`, the run measures the level that its plan names. */
export type LabOptions = Omit<RunOptions, 'level' | 'writeReports'> & Partial<Pick<RunOptions, 'level'>>;

/** Returns the exit code. */
export function runLab(folder: RunFolder, options: LabOptions): Promise<number> {
  const { level, questions } = folder.plan();
  const execute = questions === undefined ? executeRun : executeQuestions;
  return execute(folder, { ...options, level: options.level ?? levelOf(level), writeReports });
}

/** Plans a run on this machine, without starting or writing anything. Throws a `CommandError` for an invalid matrix. */
export function planRun(matrix: Matrix, { name, command }: Pick<Plan, 'name' | 'command'>): Plan {
  if (matrix.level === 'ticketing')
    throw new CommandError('The lab measures the broker. Use seatlog load for a sale, as in seatlog load on-sale.');
  const level = levelOf(matrix.level);
  checkNames('figure', matrix.figures, [...figureNames, ...level.figures]);
  checkNames('threshold', Object.keys(matrix.thresholds), thresholdNames(level));
  const seed = matrix.seed ?? randomInt(SEED_RANGE);
  return createPlan(matrix, level, externalServices(), { ...originOf(name, command), seed });
}

export function originOf(name: string, command: string): Omit<Origin, 'seed'> {
  if (!/^\w[\w.-]{0,59}$/.test(name)) {
    throw new CommandError(
      `"${name}" cannot be the name of a run. Use --name with up to 60 letters, digits and dashes.`,
    );
  }
  const createdAt = new Date().toISOString();
  const run = `${createdAt.slice(0, 19).replace('T', '-').replaceAll(':', '')}-${name}`;
  return { run, name, command, createdAt, fingerprint: fingerprint() };
}

/** Loads its code on demand, because most commands of the lab do not need the trials of a sale. */
export const mergeShards: typeof import('./sale/trials/merge-shards.ts').mergeShards = async (...shards) =>
  (await import('./sale/trials/merge-shards.ts')).mergeShards(...shards);

export function thresholdNames(level: Level): readonly string[] {
  return [...verdictNames, ...figureNames, ...level.figures];
}

function checkNames(what: string, names: readonly string[], known: readonly string[]): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw unknownName(what, unknown, known);
}
