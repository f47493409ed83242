/**
 * Points of a running sale at which a process is killed. They are detected from outside: by responses to buyers, rows,
 * and the offsets of a group. If a point would pass too quickly, the processes that it depends on are paused (SIGSTOP)
 * until it is reached. They resume after the victim was killed.
 */
import { until } from '@seatlog/local-stack';
import type { ProcessName, SaleStack } from './sale-stack.ts';
import { LOSERS, type RunningSale, saleSize } from './running-sale.ts';

interface CrashPointContext {
  readonly stack: SaleStack;
  readonly sale: RunningSale;
  readonly pause: (name: ProcessName) => void;
  readonly resume: (name: ProcessName) => void;
}

const BACKLOG_RECORDS = 15;
const ROW_CHECKS = 10;
const COUNT_ALL = 'SELECT count(*) FROM outbox';
const COUNT_UNCLAIMED = 'SELECT count(*) FROM outbox WHERE claimed_by IS NULL';
const COUNT_CLAIMED = 'SELECT count(*) FROM outbox WHERE claimed_until > now()';

const arrivals = {
  'after the first 202': (context) => untilReached(context, () => context.sale.accepted > 0),
  'while buyers compete for seats': (context) => untilReached(context, () => context.sale.taken >= LOSERS / 2),
  'while cancellations are in flight': (context) =>
    untilReached(context, () => context.sale.cancelled >= saleSize.cancellations / 3 && context.sale.cancelling > 0),
  'while the worker is behind': async (context) => {
    await untilReached(context, () => context.sale.accepted >= saleSize.buyers / 4);
    context.pause('reservation-worker');
    await untilReached(context, async () => (await context.stack.groupLag('db-writer')) >= BACKLOG_RECORDS);
  },
  'between rows and offset commit': async (context) => {
    await untilReached(context, () => context.sale.accepted >= saleSize.buyers / 4);
    await untilReached(context, async () => {
      // Between the two steps, the worker calls Redis. It waits for a while for the response.
      context.pause('redis');
      for (let attempt = 0; attempt < ROW_CHECKS; attempt += 1) {
        if ((await context.stack.countUncommittedRows()) > 0) return true;
      }
      context.resume('redis');
      return false;
    });
  },
  'right after an outbox claim': async (context) => {
    await untilReached(context, () => context.sale.cancelled > 0);
    context.pause('outbox-relay');
    // A message that was claimed before may already be acknowledged, with only its row left to delete.
    await untilReached(context, async () => (await context.stack.queryNumber(COUNT_UNCLAIMED)) > 0);
    // Messages that are claimed from now on cannot be acknowledged.
    context.pause('broker-1');
    context.resume('outbox-relay');
    await untilReached(context, async () => (await context.stack.queryNumber(COUNT_CLAIMED)) > 0);
  },
  'while draining': async (context) => {
    await untilReached(context, () => context.sale.cancelled > 0);
    context.pause('outbox-relay');
    await until('the end of the sale', () => context.sale.isFinished);
    if ((await context.stack.queryNumber(COUNT_ALL)) === 0) throw new Error('the outbox is already empty');
  },
} as const satisfies Record<string, (context: CrashPointContext) => Promise<unknown>>;

export type CrashPoint = keyof typeof arrivals;
export const crashPoints = Object.keys(arrivals) as readonly CrashPoint[];

/** Waits until the sale reaches the point. Returns a function that resumes all paused processes. */
export async function waitForCrashPoint(point: CrashPoint, stack: SaleStack, sale: RunningSale): Promise<() => void> {
  const paused = new Set<ProcessName>();
  const resume = (name: ProcessName): void => {
    paused.delete(name);
    stack.process(name).kill('SIGCONT');
  };
  const pause = (name: ProcessName): void => {
    paused.add(name);
    stack.process(name).kill('SIGSTOP');
  };
  const resumeAll = (): void => [...paused].forEach(resume);
  try {
    await arrivals[point]({ stack, sale, pause, resume });
  } catch (error) {
    resumeAll();
    throw new Error(`crash point "${point}" was not reached`, { cause: error });
  }
  return resumeAll;
}

function untilReached({ sale }: CrashPointContext, condition: () => boolean | Promise<boolean>): Promise<true> {
  return until('the crash point', condition, {
    intervalMs: 5,
    abortReason: () => (sale.isFinished ? 'the sale is over' : null),
  });
}
