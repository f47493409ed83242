import { CommandError } from '@seatlog/runtime';
import { externalServices } from '@seatlog/ticketing-stack';
import { commandLine } from '../engine/plan/command-line.ts';
import { SEARCH_THRESHOLDS } from '../engine/plan/load-plan.ts';
import { parseMatrix } from '../engine/plan/matrix.ts';
import type { Plan } from '../engine/plan/plan.ts';
import type { Settings } from '../engine/plan/settings.ts';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { RunFolder } from '../engine/run-folder/run-folder.ts';
import { checkMachineIsFree } from '../engine/runner/machine-lock.ts';
import { planRun, runLab } from '../lab.ts';
import { ticketingLevel } from '../levels/sale/ticketing-level.ts';
import { isAsExpected } from '../engine/verdict.ts';

const WARM_UP_SECONDS = 10;

export type SaleSettings = Pick<Settings, 'profile' | 'rate' | 'seconds'> &
  Partial<Pick<Settings, 'seats'> & { findsLimit: true }>;
export type MeasureSale = (settings: SaleSettings) => Promise<Attempt>;

/** Throws a `CommandError` if the lab cannot run the sale. */
export function planSale({ findsLimit, ...settings }: SaleSettings): Plan {
  // A shop's brokers sync. Those in BROKERS keep their own configuration.
  const durability = externalServices().brokers === undefined ? 'synced' : 'page-cache';
  const matrix = { level: 'ticketing', durability, repeats: 1, 'warm-up': WARM_UP_SECONDS, ...settings };
  const args = Object.entries(matrix).flatMap(([name, value]) => [`--${name}`, String(value)]);
  const plan = planRun(parseMatrix(matrix), { name: 'plan', command: commandLine('lab run', args) });
  return findsLimit ? { ...plan, load: { findsLimit, thresholds: SEARCH_THRESHOLDS, settleMs: 0 } } : plan;
}

/** Each sale is a run of the lab with one attempt. A failed sale or audit rejects with a `CommandError`. */
export function labSales(signal: AbortSignal, onStart: (settings: SaleSettings) => void): MeasureSale {
  let isBuilt = false;
  return async (settings) => {
    checkMachineIsFree();
    const folder = RunFolder.create(planSale(settings));
    onStart(settings);
    await runLab(folder, { signal, onEvent: () => {}, level: ticketingLevel({ build: !isBuilt }) });
    signal.throwIfAborted();
    isBuilt = true;
    const [attempt] = folder.read().attempts;
    const hint = `For details, run npx seatlog lab show ${folder.id}`;
    if (attempt === undefined || attempt.status === 'failed') throw new CommandError(`The sale failed. ${hint}`);
    if (attempt.violations.length > 0 || !Object.values(attempt.verdict).every(isAsExpected)) {
      throw new CommandError(`The audit of the sale failed. ${hint}`);
    }
    return attempt;
  };
}
