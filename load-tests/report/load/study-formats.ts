/** A study for a terminal, and as Markdown, CSV and JUnit XML. Each composes the format of its questions. */
import { terminalLines, terminalText } from '@seatlog/runtime';
import type { StoredRun } from '../../run/run-folder/run-folder.ts';
import {
  markdownBullets,
  markdownCode,
  markdownLayout,
  markdownText,
  markdownYaml,
  paragraphs,
  type TerminalLayout,
  terminalLayout,
  verdictText,
} from '../text.ts';
import { junitSuites, resultRows } from './data.ts';
import { type LoadResult, loadResultOf } from './result.ts';
import { markOfQuestion, markOfStudy, type QuestionResult, type StudyResult, studyResultOf } from './study-result.ts';
import { loadReport } from './sections.ts';

const NOT_REACHED = 'The study has not reached this question.';

const answerOf = ({ result }: QuestionResult): string => result?.verdict[0] ?? NOT_REACHED;

export const terminalLoadReport = (result: LoadResult, layout?: TerminalLayout): string =>
  terminalLayout(loadReport(result), layout);

export function terminalStudyReport(
  study: StudyResult,
  { footer = '', isResultLast = false }: TerminalLayout = {},
): string {
  const { question, verdict, questions } = study;
  const answers = paragraphs(
    `${terminalText(question)}\n${verdictText(markOfStudy(study), verdict)}`,
    ...questions.map(
      (one, index) =>
        `${index + 1}. ${terminalText(one.question)}\n${verdictText(markOfQuestion(one), [answerOf(one)])}`,
    ),
  );
  const details = questions.flatMap((one) =>
    one.result ? `== ${terminalText(one.question)}\n\n${terminalLoadReport(one.result)}` : [],
  );
  return terminalLines(
    isResultLast ? paragraphs(...details, footer, answers) : paragraphs(answers, ...details, footer),
  );
}

export function markdownStudyReport(study: StudyResult): string {
  const { question, verdict, questions, command, file } = study;
  const [headline = '', ...others] = verdict;
  const answer = [`**${markOfStudy(study)} ${markdownText(headline)}**`, markdownBullets(others)];
  const answers = questions.map(
    (one, index) =>
      `${index + 1}. **${markdownText(one.question)}** ${markOfQuestion(one)} ${markdownText(answerOf(one))}`,
  );
  const details = questions.flatMap((one) =>
    one.result ? [`## ${markdownText(one.question)}`, markdownLayout(loadReport(one.result), 3).trim()] : [],
  );
  const end = ['## The study', markdownYaml(file)];
  return `${paragraphs(`# ${markdownText(question)}`, ...answer, answers.join('\n'), markdownCode(command), ...details, ...end)}\n`;
}

export function studyRows({ questions }: StudyResult): Record<string, unknown>[] {
  return questions.flatMap(({ name, result }) =>
    (result ? resultRows(result) : []).map((row) => ({ question: name, ...row })),
  );
}

/** It takes the run, because a question that was not reached must be a failing suite too. */
export function studyJunit(study: StoredRun): string {
  const { plan, questions = [] } = study;
  const suites = questions.map((run) => ({ name: `${plan.name}: ${run.plan.name}`, result: loadResultOf(run) }));
  return junitSuites(suites, `${plan.name}: ${studyResultOf(study).verdict.join(' ')}`);
}
