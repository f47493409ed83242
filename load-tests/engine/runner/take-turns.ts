/** After the first test of each value, a list goes on until it can answer or its time is up. */
import { MIN_SAMPLES } from '@seatlog/view-contracts/noise';
import type { Plan, PlannedAttempt } from '../plan/plan.ts';
import type { Run, Turn } from '../run-folder/attempt.ts';
import { outcomeOf } from '../statistics/load-figures.ts';
import { rankValues } from '../statistics/rank-values.ts';

/** Fewer rounds take only seconds, and one shop can be slow for that long by chance. */
const MIN_ROUNDS = 8;
const MAX_ROUNDS = 100;
/** These rounds do not count. The shop that had its test first has rested longest, and is much slower in them. */
const WARM_UP_ROUNDS = 2;

export interface TurnPorts {
  /** Since the start of the run. */
  elapsedMs(): number;
  /** Returns the figures of a short turn in the warm shop of a value. */
  takeTurn(cell: string): Promise<Turn['figures']>;
  /** Gets all turns that count so far. */
  onRound(turns: readonly Turn[]): void;
}

/** Every second round is reversed, so that a steady drift of the machine favours no value. */
function orderOf({ order }: Plan, round: number): PlannedAttempt[] {
  const cells = round % 2 === 0 ? order.toReversed() : order;
  return cells.map((planned, index) => ({ ...planned, round, place: index + 1 }));
}

/** Damage matters more than speed, so it ends the comparison. */
function mayGoOn({ plan: { load, order }, attempts }: Run): boolean {
  if (load?.compareForMs === undefined || attempts.length < order.length) return false;
  return attempts.every((attempt) => ['passed', 'missed-threshold'].includes(outcomeOf(load, attempt)));
}

/** Takes rounds of short turns. The first answer needs several, because their spread is the measure of the noise. */
export async function takeTurns(run: Run, ports: TurnPorts): Promise<void> {
  if (!mayGoOn(run)) return;
  const turns: Turn[] = [];
  const [beganMs, limitMs] = [ports.elapsedMs(), run.plan.load?.compareForMs ?? 0];
  let isLast = beganMs > limitMs;
  for (let round = 1 - WARM_UP_ROUNDS; !isLast; round += 1) {
    const taken: Turn[] = [];
    // The order stays the same, so that all shops rest equally long. A shop is slower right after its own turn.
    for (const { cell } of run.plan.order) {
      const startMs = ports.elapsedMs();
      taken.push({ round, cell, figures: await ports.takeTurn(cell), startMs, endMs: ports.elapsedMs() });
    }
    const roundMs = (ports.elapsedMs() - beganMs) / (round + WARM_UP_ROUNDS);
    isLast = round === MAX_ROUNDS || ports.elapsedMs() + roundMs > limitMs;
    if (round > 0) turns.push(...taken.map((turn) => ({ ...turn, isLast })));
    ports.onRound(turns);
    if (round >= MIN_ROUNDS && rankValues({ ...run, turns })?.open === undefined) return;
  }
}

/** Returns another round of whole tests, for values that cannot take short turns. Empty if the comparison is over. */
export function nextRound(run: Run, elapsedMs: number): readonly PlannedAttempt[] {
  const ranking = mayGoOn(run) ? rankValues(run) : null;
  if (ranking?.open === undefined || ranking.rounds >= MAX_ROUNDS) return [];
  const endMs = (elapsedMs / ranking.rounds) * Math.max(MIN_SAMPLES, ranking.rounds + 1);
  return endMs > (run.plan.load?.compareForMs ?? 0) ? [] : orderOf(run.plan, ranking.rounds + 1);
}
