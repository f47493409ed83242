/** The result of a study with several questions. Every format renders this object and nothing else. Pure. */
import type { Run } from '../../run/run-folder/attempt.ts';
import type { StoredRun } from '../../run/run-folder/run-folder.ts';
import { ExitCode, worstExitCode } from '../../run/runner/exit-code.ts';
import type { LoadOutcome } from '../../run/statistics/load-figures.ts';
import { listOf } from '../labels.ts';
import type { Report } from '../report.ts';
import { labelOf } from './comparison.ts';
import { disturbancesOfAll } from './conditions.ts';
import { isMixed, type LoadResult, loadResultOf, markOf } from './result.ts';
import { listOfValues } from './value-label.ts';
import { uncheckedIn } from './verdict.ts';

export interface QuestionResult {
  /** Its key in the file, such as `acks`. It is unique, and safe in a path. */
  readonly name: string;
  /** Its heading: the sentence of the file, or else its name. */
  readonly question: string;
  /** Null if the study has not reached this question. */
  readonly result: LoadResult | null;
}

export interface StudyResult {
  /** Whether every question was answered, and passed. */
  readonly ok: boolean;
  readonly exitCode: number;
  readonly name: string;
  /** The heading of the whole study: the sentence of the file, or else its name. */
  readonly question: string;
  /** The answer to that question, followed by what was not checked, and by the disturbances. */
  readonly verdict: readonly string[];
  readonly disturbances: readonly string[];
  readonly command: string;
  readonly createdAt: string;
  /** The YAML that repeats the study, with its seed. */
  readonly file: string;
  readonly questions: readonly QuestionResult[];
}

export function studyResultOf({ plan, questions: runs = [] }: StoredRun): StudyResult {
  const questions = runs.map((run) => ({
    name: run.plan.name,
    question: run.plan.question ?? run.plan.name,
    result: run.attempts.length > 0 ? loadResultOf(run) : null,
  }));
  const exitCode = worstExitCode(questions.map(({ result }) => result?.exitCode ?? ExitCode.INTERRUPTED));
  const { name, command, createdAt } = plan;
  const file = plan.load?.file ?? '';
  const disturbances = disturbancesOfAll(runs);
  return {
    ok: exitCode === ExitCode.OK,
    exitCode,
    name,
    question: plan.question ?? name,
    verdict: [answerOf(runs, questions), ...uncheckedIn(runs.flatMap(({ attempts }) => attempts)), ...disturbances],
    disturbances,
    command,
    createdAt,
    file,
    questions,
  };
}

export const markOfQuestion = ({ result }: QuestionResult): Report['mark'] => (result ? markOf(result) : '!');

export function markOfStudy({ ok, questions }: StudyResult): Report['mark'] {
  const marks = questions.map(markOfQuestion);
  return (['✗', '!', '→'] as const).find((mark) => marks.includes(mark)) ?? (ok ? '✓' : '!');
}

/** The worst first. Each continues with the numbers of its questions. */
const OUTCOMES: Readonly<Record<LoadOutcome, string>> = {
  'failed-check': 'The check failed in',
  'no-result': 'There is no result for',
  'missed-threshold': 'The limits were missed in',
  inconclusive: 'The test was inconclusive in',
  interrupted: 'The study has not finished',
  passed: 'The limits were met in',
};

/** It only sums up the questions, so it is true whatever the study asks. */
function answerOf(runs: readonly Run[], questions: readonly QuestionResult[]): string {
  const all = questions.map(({ result }, index) => ({ result, number: String(index + 1) }));
  const mixed = all.flatMap(({ result, number }, index) => {
    const comparison = result && isMixed(result) ? result.comparison : null;
    if (comparison === null) return [];
    const labels = comparison.answer.map((value) => labelOf(comparison, value));
    return { number, values: listOfValues(labels, 'or'), settings: runs[index]?.plan.dimensions ?? [] };
  });
  const byOutcome = Map.groupBy(all, ({ result }) => result?.outcome ?? 'interrupted');
  if (byOutcome.get('passed')?.length === all.length) {
    if (mixed.length === 0) return 'The limits of every question were met.';
    // Two questions about one setting can have different answers.
    const varied = mixed.flatMap(({ settings }) => settings.map(({ name }) => name));
    const hasNumbers = new Set(varied).size < varied.length;
    const choices = mixed.map(({ number, values }) => `with ${values}${hasNumbers ? ` in question ${number}` : ''}`);
    const last = choices.pop();
    return `The limits were met ${choices.length > 0 ? `${choices.join(', ')}, and ` : ''}${last}. Some other values did not pass.`;
  }
  const sentences = Object.entries(OUTCOMES).flatMap(([outcome, beginning]) => {
    const numbers = byOutcome.get(outcome as LoadOutcome)?.map(({ number }) => number) ?? [];
    const exception = outcome === 'passed' && mixed.length > 0 ? ', but not with every value' : '';
    const which = `question${numbers.length > 1 ? 's' : ''} ${listOf(numbers, 'and')}`;
    return numbers.length > 0 ? `${beginning} ${which}${exception}.` : [];
  });
  return sentences.join(' ');
}
