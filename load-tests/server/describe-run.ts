import type { LabPlan, LabRun } from '@seatlog/view-contracts';
import type { Plan } from '../run/plan/plan.ts';
import type { LabEvent } from '../run/run-folder/events.ts';
import type { RunFolder, RunState } from '../run/run-folder/run-folder.ts';
import { cellLabel } from '../report/labels.ts';
import { errorOutputOf } from './run-launcher.ts';

const MAX_MESSAGES = 300;
const MAX_SECONDS = 120;

export function describePlan(plan: Plan): LabPlan {
  const { run, name, question, command, createdAt, cells, rounds, order, estimatedSeconds, notes } = plan;
  return {
    id: run,
    name,
    question,
    command,
    createdAt,
    cells: cells.length,
    rounds,
    attempts: order.length,
    estimatedSeconds,
    notes,
    file: plan.load?.file ?? null,
  };
}

/** Describes the progress of a run from the events that the terminal shows as well. */
export function describeRun(folder: RunFolder, state: RunState): LabRun {
  const plan = folder.plan();
  const events = folder.events();
  const current = folder.questions().findLast((question) => question.events().some(isBeginning)) ?? folder;
  const hasFailed = state === 'failed' || (state === 'interrupted' && events.at(-1)?.type !== 'ended');
  const messages = [...events.map(messageOf), hasFailed ? errorOutputOf(folder) : ''].filter(
    (message) => message !== '',
  );
  return {
    ...describePlan(plan),
    state,
    level: plan.level,
    finishedAttempts: events.filter(({ type }) => type === 'attempt-ended').length,
    attempt: latestAttempt(current.plan(), events),
    messages: messages.slice(-MAX_MESSAGES),
  };
}

const isBeginning = (event: LabEvent) => event.type === 'attempt-began';

/** In a study, `plan` is that of the attempt's question. */
function latestAttempt(plan: Plan, events: readonly LabEvent[]): LabRun['attempt'] {
  const began = events.findLast(isBeginning);
  const cell = plan.cells.find((one) => one.cell === began?.cell);
  if (began === undefined || cell === undefined) return null;
  return {
    number: began.number,
    of: began.attempts,
    label: plan.cells.length === 1 ? '' : cellLabel(plan, cell),
    etaSeconds: secondsLeft(began, Date.now()),
    seconds: Math.min(cell.settings.seconds, MAX_SECONDS),
    series: events
      .slice(began.seq)
      .filter((event) => event.type === 'second')
      .slice(-MAX_SECONDS),
  };
}

/** Counts down from the estimate at the beginning of an attempt. An attempt that overruns leaves the share of the later ones. */
function secondsLeft(
  { at, etaSeconds, number, attempts }: Extract<LabEvent, { type: 'attempt-began' }>,
  now: number,
): number {
  const later = attempts - number;
  return Math.round(Math.max(etaSeconds - (now - Date.parse(at)) / 1000, (etaSeconds * later) / (later + 1)));
}

function messageOf(event: LabEvent): string {
  if (event.type === 'attempt-began') return `attempt ${event.number} of ${event.attempts}`;
  if (event.type === 'attempt-ended' && event.why !== undefined) return `${event.status}: ${event.why}`;
  return 'message' in event ? event.message : '';
}
