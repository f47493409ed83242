/** After the test of each value, their shops take turns with short bursts, until the intervals are clear or the time is up. */
import { MIN_ROUNDS, MIN_SHOPS } from '@seatlog/view-contracts/noise';
import type { Plan } from '../plan/plan.ts';
import { ROUNDS_PER_SHOP } from '../plan/turn-plan.ts';
import type { Run, Turn } from '../run-folder/attempt.ts';
import { compareValues, isOpen } from '../statistics/compare-values.ts';
import { outcomeOf } from '../statistics/load-figures.ts';
import { median } from '../statistics/median.ts';
import { sum } from '../statistics/sum.ts';

/** In the same shops. */
const MAX_ROUNDS = 100;
const MAX_SHOPS = 20;
/** These rounds do not count. The shop that started first has rested longest, and is much slower in them. */
const WARM_UP_ROUNDS = 2;
/** Starting a shop takes about this share of the time in which a test does not sell. The rest is for the audit. */
const START_SHARE = 0.7;

export interface TurnPorts {
  /** Since the start of the run. */
  elapsedMs(): number;
  /** Returns the figures of a short turn in the warm shop of a value. */
  takeTurn(cell: string): Promise<Turn['figures']>;
  /** Stops all shops, and starts a fresh one for each value, in this order. */
  replaceShops(cells: readonly string[]): Promise<void>;
  /** Is called before the first turn of each set of shops, with the turns so far. */
  onWarmUp(turns: readonly Turn[]): void;
  /** Gets all turns that count so far. */
  onRound(turns: readonly Turn[]): void;
}

/** The order is reversed for every second set of shops, because the shop that starts first tends to stay the slowest. */
function cellsOf({ order }: Plan, shop: number): string[] {
  return (shop % 2 === 0 ? order.toReversed() : order).map(({ cell }) => cell);
}

/** Damage matters more than speed, so it ends the comparison. */
function mayGoOn({ plan: { load, order }, attempts }: Run): boolean {
  if (load?.compareForMs === undefined || attempts.length < order.length) return false;
  return attempts.every((attempt) => ['passed', 'missed-threshold'].includes(outcomeOf(load, attempt)));
}

/** Takes rounds of short turns, first in the shops of the tests, and then in fresh ones. */
export async function takeTurns(run: Run, ports: TurnPorts): Promise<void> {
  if (!mayGoOn(run) || ports.elapsedMs() > (run.plan.load?.compareForMs ?? 0)) return;
  const startMs = START_SHARE * (ports.elapsedMs() - 1000 * sum(run.attempts.map(({ seconds }) => seconds)));
  const turns: Turn[] = [];
  for (let shop = 1; shop <= MAX_SHOPS; shop += 1) {
    const cells = cellsOf(run.plan, shop);
    if (shop > 1) await ports.replaceShops(cells);
    ports.onWarmUp(turns);
    const durations: number[] = [];
    let step: Step = 'round';
    for (let rounds = 1 - WARM_UP_ROUNDS; step === 'round'; rounds += 1) {
      const beganMs = ports.elapsedMs();
      const taken = await takeRound(cells, { shop, round: turns.length / cells.length + 1 }, ports);
      durations.push(ports.elapsedMs() - beganMs);
      if (rounds > 0) {
        turns.push(...taken);
        ports.onRound(turns);
      }
      const times = { elapsedMs: ports.elapsedMs(), roundMs: median(durations), startMs };
      step = nextStep({ ...run, turns }, { shop, rounds, ...times });
    }
    if (step === 'end') return;
  }
}

/** The same shops keep their order, so that all rest equally long. A shop is slower right after its own turn. */
async function takeRound(
  cells: readonly string[],
  place: Pick<Turn, 'shop' | 'round'>,
  ports: TurnPorts,
): Promise<Turn[]> {
  const taken: Turn[] = [];
  for (const cell of cells) {
    const startMs = ports.elapsedMs();
    taken.push({ ...place, cell, figures: await ports.takeTurn(cell), startMs, endMs: ports.elapsedMs() });
  }
  return taken;
}

type Step = 'round' | 'fresh-shops' | 'end';

interface Progress {
  readonly shop: number;
  /** In the present shops. */
  readonly rounds: number;
  readonly elapsedMs: number;
  /** The expected time for a round, and for starting fresh shops. */
  readonly roundMs: number;
  readonly startMs: number;
}

function nextStep(run: Run, { shop, rounds, elapsedMs, roundMs, startMs }: Progress): Step {
  const open = compareValues(run).filter(isOpen);
  if ((rounds > 0 && open.length === 0) || rounds === MAX_ROUNDS) return 'end';
  const { compareForMs = 0, overtimeMs = 0 } = run.plan.load ?? {};
  const isAhead = open.some(({ changes }) => changes.some((change) => change.isAhead));
  const leftMs = compareForMs + (isAhead ? overtimeMs : 0) - elapsedMs;
  const areShopsDone = rounds >= (isAhead && shop < MIN_SHOPS ? MIN_ROUNDS : ROUNDS_PER_SHOP);
  if (areShopsDone && startMs + (WARM_UP_ROUNDS + MIN_ROUNDS) * roundMs <= leftMs) return 'fresh-shops';
  // Overtime is of no use to a value that cannot get its second shop.
  return roundMs <= (areShopsDone && shop < MIN_SHOPS ? compareForMs - elapsedMs : leftMs) ? 'round' : 'end';
}
