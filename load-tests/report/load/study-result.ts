/** The result of a study with several questions. Every format renders this object and nothing else. Pure. */
import type { StoredRun } from '../../engine/run-folder/run-folder.ts';
import { ExitCode, worstExitCode } from '../../engine/runner/exit-code.ts';
import { type LoadResult, loadResultOf } from './result.ts';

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
  return {
    ok: exitCode === ExitCode.OK,
    exitCode,
    name,
    question: plan.question ?? name,
    command,
    createdAt,
    file,
    questions,
  };
}
