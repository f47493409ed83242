/** Executes the questions of a study one after the other. The study's folder gets their events, and the only report. */
import { ClusterInUseError } from '@seatlog/ticketing-stack';
import type { Plan } from '../plan/plan.ts';
import type { LabEvent, LabEventBody } from '../run-folder/events.ts';
import type { RunFolder } from '../run-folder/run-folder.ts';
import { sum } from '../statistics/sum.ts';
import { ExitCode, worstExitCode } from './exit-code.ts';
import { lockFolder, lockMachineFor } from './machine-lock.ts';
import { executeRun, type RunOptions } from './run-lab.ts';
import { SetUpError } from './subject.ts';

/** Returns the exit code. A question that fails does not keep the others from being answered. */
export async function executeQuestions(study: RunFolder, options: RunOptions): Promise<number> {
  using _lock = lockFolder(study);
  const { run, rounds, order } = study.plan();
  const append = study.openEvents();
  const emit = (body: LabEventBody): void => options.onEvent(append(body));
  // The report is written once, because writing it after each question would draw all earlier questions again.
  let isReportDue = false;
  const writeReports = async (): Promise<boolean> => (isReportDue = true);
  emit({ type: 'planned', run, pid: process.pid, rounds, attempts: order.length });
  // After an interruption, the first question ends at once.
  using _machine = await lockMachineFor(study, options.signal, emit).catch((error: unknown) => {
    if (options.signal.aborted) return null;
    throw error;
  });
  const codes: number[] = [];
  const errors: unknown[] = [];
  const onError = (error: unknown): number => (errors.push(error), ExitCode.NO_RESULT);
  const questions = study.questions();
  for (const [index, folder] of questions.entries()) {
    const { name, question } = folder.plan();
    emit({ type: 'progress', message: `question ${index + 1} of ${questions.length}: ${question ?? name}` });
    const earlier = study.events().filter(({ type }) => type === 'attempt-began').length;
    const later = questions.slice(index + 1).map((other) => other.plan());
    const onEvent = ({ seq: _seq, at: _at, ...body }: LabEvent): void => {
      if (body.type !== 'planned' && body.type !== 'ended') emit(inStudy(body, earlier, later));
    };
    codes.push(await executeRun(folder, { ...options, study: study.id, onEvent, writeReports }).catch(onError));
    if (options.signal.aborted && folder !== questions.at(-1)) codes.push(ExitCode.INTERRUPTED);
    const error = errors.at(-1);
    if (options.signal.aborted || error instanceof SetUpError || error instanceof ClusterInUseError) break;
  }
  if (isReportDue) codes.push(await options.writeReports(study).then(() => ExitCode.OK, onError));
  const state = codes.includes(ExitCode.INTERRUPTED) ? 'interrupted' : errors.length > 0 ? 'failed' : 'finished';
  emit({ type: 'ended', state, exitCode: worstExitCode(codes) });
  if (errors.length > 0) throw errors[0];
  return worstExitCode(codes);
}

/** A question counts only its own attempts. This adds the `earlier` attempts, and those of the `later` questions. */
function inStudy(event: LabEventBody, earlier: number, later: readonly Plan[]): LabEventBody {
  if (event.type !== 'attempt-began') return 'number' in event ? { ...event, number: earlier + event.number } : event;
  return {
    ...event,
    number: earlier + event.number,
    attempts: earlier + event.attempts + sum(later.map(({ order }) => order.length)),
    etaSeconds: event.etaSeconds + sum(later.map(({ estimatedSeconds }) => estimatedSeconds)),
  };
}
