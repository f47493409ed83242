/** Plans all questions of a study before any of them runs. A plain command line is a study without a file. */
import { randomInt } from 'node:crypto';
import { resolve } from 'node:path';
import { CommandError, InputError, OperationError } from '@seatlog/runtime';
import { slugOf } from '../run/plan/experiments.ts';
import { unknownName } from '../run/plan/matrix.ts';
import type { Plan } from '../run/plan/plan.ts';
import { callerPath } from '../run/run-folder/run-folder.ts';
import { sum } from '../run/statistics/sum.ts';
import { originOf, SEED_RANGE } from '../lab.ts';
import { merged, notOverridden, optionsOf } from './entries.ts';
import { type Entry, type LoadOptions, RUN_OPTIONS } from './load-options.ts';
import { understood } from './option-values.ts';
import { type ArrivalsReader, nameOf, planLoad } from './plan-load.ts';
import { withoutBrokerFaults } from './plan-service.ts';
import { type Question, type Study, studyText, withPathsIn } from './study-file.ts';

const MAX_TESTS = 200;
/** One test can last a day. */
const MAX_HOURS = 25;

export const NO_STUDY: Study = { name: 'load', question: null, comment: '', folder: '.', entries: [], questions: [] };

export interface PlannedStudy {
  readonly plan: Plan;
  /** Empty if the study is a single question, which `plan` then describes. */
  readonly questions: readonly Plan[];
  /** The shared ones. */
  readonly options: LoadOptions;
}

export interface StudyRequest {
  /** They override the study. Their paths are relative to the caller's folder. */
  readonly overrides: readonly Entry[];
  readonly command: string;
  readonly readArrivals?: ArrivalsReader;
}

/** An error names the line of the file that causes it. */
export function planStudy(given: Study, request: StudyRequest): PlannedStudy {
  const requested = withChosenQuestions(overridden(given, request.overrides));
  const { study, notes } = withoutBrokerFaults(requested);
  const options = optionsOf(study.entries);
  const ofName = study.entries.filter(({ name }) => name === 'name' || name === 'shard');
  const origin = blaming(ofName, study.place, (own) => originOf(nameOf(own, study.name), request.command));
  const start = study.entries.find(({ name }) => name === 'start-at');
  if (start !== undefined && study.questions.length > 0)
    throw at(start.place, new OperationError('--start-at cannot be used with questions', 'run one test at that time'));
  const plans: Plan[] = [];
  for (const { name, question, place, entries } of study.questions.length > 0 ? study.questions : [study]) {
    const plan = blaming(merged(study.entries, entries), place, (own) => {
      const planned = planLoad(own, origin, request.readArrivals, study.service);
      checkSize([...plans, planned]);
      return { ...planned, notes: [...planned.notes, ...notes] };
    });
    plans.push(study.questions.length > 0 ? { ...plan, run: name, name, question } : { ...plan, question });
  }
  const file = studyText({
    ...understoodIn({ ...requested, entries: study.entries.filter(isRepeated) }),
    questions: requested.questions.map(understoodIn),
  });
  const [first] = plans as [Plan];
  if (study.questions.length === 0) return { plan: withFile(first, file), questions: [], options };
  const whole: Plan = {
    ...first,
    ...origin,
    question: study.question,
    questions: plans.map(({ name }) => name),
    dimensions: [],
    cells: plans.flatMap(({ cells }) => cells),
    order: plans.flatMap(({ order }) => order),
    notes,
    estimatedSeconds: sum(plans.map(({ estimatedSeconds }) => estimatedSeconds)),
  };
  return { plan: withFile(whole, file), questions: plans, options };
}

/** Also refuses a value that every question overrides, and that was therefore not planned. */
function understoodIn<Part extends Question>(part: Part): Part {
  const entries = part.entries.map((entry) => {
    try {
      return understood(entry);
    } catch (error) {
      throw isRefusal(error) ? at(entry.place, error) : error;
    }
  });
  return { ...part, entries };
}

const withFile = (plan: Plan, file: string): Plan => ({ ...plan, ...(plan.load && { load: { ...plan.load, file } }) });

/** Whether the file that repeats a run has this entry. It leaves out when the run starts, and where it writes. */
const isRepeated = ({ name }: Entry): boolean =>
  !Object.hasOwn(RUN_OPTIONS, name) ||
  ['target', 'driver', 'topic', 'group', 'results-topic', 'payments', 'check', 'name'].includes(name);

/** Returns the study as it will run: with the overrides, with absolute paths, and with a seed. */
function overridden(study: Study, typed: readonly Entry[]): Study {
  const hasTarget = [...study.entries, ...typed].some(({ name }) => name === 'target');
  const overrides = withPathsIn(callerPath('.'), typed, hasTarget);
  const kept = (entries: readonly Entry[]): Entry[] =>
    notOverridden(withPathsIn(study.folder, entries, hasTarget), overrides);
  const entries = [...kept(study.entries), ...overrides];
  const seed: Entry = { name: 'seed', value: String(randomInt(SEED_RANGE)) };
  return {
    ...study,
    service: study.service && { ...study.service, folder: resolve(study.folder, study.service.folder) },
    entries: [...entries, ...notOverridden([seed], entries)],
    questions: study.questions.map((one) => ({ ...one, entries: kept(one.entries) })),
  };
}

/** Leaves out the questions that `only` does not name. The others keep the order of the file. */
function withChosenQuestions(study: Study): Study {
  const only = study.entries.findLast(({ name }) => name === 'only');
  if (only === undefined) return study;
  const names = study.questions.map(({ name }) => name);
  if (names.length === 0)
    throw at(only.place, new OperationError('--only needs a study with questions', 'remove it to run the whole test'));
  const chosen = String(only.value)
    .split(',')
    .map((name) => slugOf(name).toLowerCase())
    .filter((name) => name !== '');
  if (chosen.length === 0)
    throw at(only.place, new OperationError('--only is empty', `choose from ${names.join(', ')}`));
  const unknown = chosen.find((name) => !names.includes(name));
  if (unknown !== undefined) throw at(only.place, unknownName('question', unknown, names));
  return { ...study, questions: study.questions.filter(({ name }) => chosen.includes(name)) };
}

function checkSize(plans: readonly Plan[]): void {
  const tests = sum(plans.map(({ order }) => order.length));
  const hours = sum(plans.map(({ estimatedSeconds }) => estimatedSeconds)) / 3600;
  if (tests > MAX_TESTS)
    throw new OperationError(
      `a study has at most ${MAX_TESTS} tests. This makes ${tests}`,
      'each combination of the lists is a test in each repeat, so use fewer values',
    );
  if (hours > MAX_HOURS)
    throw new OperationError(
      `a study lasts at most ${MAX_HOURS} hours. This makes about ${Math.ceil(hours)}`,
      'use fewer or shorter tests',
    );
}

type Refusal = CommandError | InputError | OperationError;

const isRefusal = (error: unknown): error is Refusal =>
  [CommandError, InputError, OperationError].some((type) => error instanceof type);

function at(place: string | undefined, error: Refusal): Error {
  if (place === undefined) return error;
  const message = `${place}: ${error instanceof InputError ? error.problem : error.message}`;
  return 'hint' in error ? new OperationError(message, error.hint) : new CommandError(message);
}

/**
 * Calls `plan`. Its checks know nothing of files, so after a refusal this looks for an entry without which the refusal
 * does not occur, and names its line. It tries first those that the message names, and otherwise begins with the last.
 */
function blaming<Result>(
  entries: readonly Entry[],
  place: string | undefined,
  plan: (options: LoadOptions) => Result,
): Result {
  const firstSentence = ({ message }: Error): string | undefined => message.split('. ')[0];
  try {
    return plan(optionsOf(entries));
  } catch (error) {
    if (!isRefusal(error) || place === undefined) throw error;
    const refusalWithout = (entry: Entry): string | undefined => {
      try {
        return void plan(optionsOf(entries.filter((other) => other !== entry)));
      } catch (other) {
        return firstSentence(other as Error);
      }
    };
    const changesRefusal = (entry: Entry): boolean => refusalWithout(entry) !== firstSentence(error);
    const words: readonly string[] = firstSentence(error)?.match(/[a-z][\w-]*/g) ?? [];
    const cause =
      words.flatMap((word) => entries.filter(({ name }) => name === word)).find(changesRefusal) ??
      entries.findLast((entry) => refusalWithout(entry) === undefined) ??
      entries.findLast(changesRefusal);
    throw at(cause ? cause.place : place, error);
  }
}
