/** A study for a terminal, and as Markdown, CSV and JUnit XML. Each composes the format of its questions. */
import { terminalLines, terminalText } from '@seatlog/runtime';
import type { StoredRun } from '../../engine/run-folder/run-folder.ts';
import {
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
import { type LoadResult, loadResultOf, markOf } from './result.ts';
import type { QuestionResult, StudyResult } from './study-result.ts';
import { loadReport } from './sections.ts';

const NOT_REACHED = 'The study has not reached this question.';

const markOfQuestion = ({ result }: QuestionResult): string => (result ? markOf(result) : '!');
const answerOf = ({ result }: QuestionResult): string => result?.verdict[0] ?? NOT_REACHED;

export const terminalLoadReport = (result: LoadResult, layout?: TerminalLayout): string =>
  terminalLayout(loadReport(result), layout);

export function terminalStudyReport(
  { question, questions }: StudyResult,
  { footer = '', isResultLast = false }: TerminalLayout = {},
): string {
  const answers = paragraphs(
    terminalText(question),
    ...questions.map((one) => verdictText(markOfQuestion(one), [terminalText(one.question), answerOf(one)])),
  );
  const details = questions.flatMap((one) =>
    one.result ? `== ${terminalText(one.question)}\n\n${terminalLoadReport(one.result)}` : [],
  );
  return terminalLines(
    isResultLast ? paragraphs(...details, footer, answers) : paragraphs(answers, ...details, footer),
  );
}

export function markdownStudyReport({ question, questions, command, file }: StudyResult): string {
  const answers = questions.map(
    (one) => `- ${markOfQuestion(one)} **${markdownText(one.question)}** ${markdownText(answerOf(one))}`,
  );
  const details = questions.flatMap((one) =>
    one.result ? [`## ${markdownText(one.question)}`, markdownLayout(loadReport(one.result), 3).trim()] : [],
  );
  const study = ['## The study', markdownYaml(file)];
  return `${paragraphs(`# ${markdownText(question)}`, answers.join('\n'), markdownCode(command), ...details, ...study)}\n`;
}

export function studyRows({ questions }: StudyResult): Record<string, unknown>[] {
  return questions.flatMap(({ name, result }) =>
    (result ? resultRows(result) : []).map((row) => ({ question: name, ...row })),
  );
}

/** It takes the run, because a question that was not reached must be a failing suite too. */
export function studyJunit({ plan, questions = [] }: StoredRun): string {
  return junitSuites(questions.map((run) => ({ name: `${plan.name}: ${run.plan.name}`, result: loadResultOf(run) })));
}
