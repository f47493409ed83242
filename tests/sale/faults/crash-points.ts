/**
 * Points of a running sale at which a process is killed. They are detected from outside: by responses to buyers, rows,
 * and the offsets of a group. If a point would pass too quickly, the processes that it depends on are paused (SIGSTOP)
 * until it is reached. They resume after the victim was killed.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@seatlog/local-stack';
import { moveMoneyAtProvider } from './outside-money.ts';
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
const CLAIMED_PAYMENTS = 'SELECT count(*) FROM payments WHERE claim IS NOT NULL';
const COUNT_CAPTURING = `${CLAIMED_PAYMENTS} AND status = 'AUTHORIZED'`;
const COUNT_REFUNDING = `${CLAIMED_PAYMENTS} AND refunds @> '[{"status": "REQUESTED"}]'`;
/** Long enough to see a step in progress, and shorter than the timeout of a request. */
const PROVIDER_LATENCY_MS = 300;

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
  'during 3-D Secure': (context) => untilReached(context, () => context.sale.cardBuyers.challenged > 0),
  'while captures wait for the provider': (context) => holdAtProvider(context, COUNT_CAPTURING),
  'between a capture and its record': (context) => holdAfterProvider(context, COUNT_CAPTURING),
  'while refunds wait for the provider': (context) => holdAtProvider(context, COUNT_REFUNDING),
  'between a refund and its record': (context) => holdAfterProvider(context, COUNT_REFUNDING),
  'after refunds and disputes at the provider': ({ stack, sale }) => moveMoneyAtProvider(stack, sale.eventId),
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
    throw new Error(`crash point "${point}" was not reached: ${String(error)}`, { cause: error });
  }
  return resumeAll;
}

/** Slows the provider down until a step is in progress, and then pauses it. */
async function holdAtProvider({ stack, pause }: CrashPointContext, countSteps: string): Promise<void> {
  await untilStepInProgress(stack, countSteps);
  pause('payment-simulator');
}

/** The provider executes the step, but fulfilment does not get the response. */
async function holdAfterProvider({ stack, pause }: CrashPointContext, countSteps: string): Promise<void> {
  await untilStepInProgress(stack, countSteps);
  pause('fulfilment');
  await sleep(PROVIDER_LATENCY_MS);
}

async function untilStepInProgress(stack: SaleStack, countSteps: string): Promise<void> {
  await stack.configureProvider({ latencyMs: PROVIDER_LATENCY_MS });
  await until('a step of a payment', async () => (await stack.queryNumber(countSteps)) > 0, { intervalMs: 5 });
  await stack.configureProvider({ latencyMs: 0 });
}

function untilReached({ sale }: CrashPointContext, condition: () => boolean | Promise<boolean>): Promise<true> {
  return until('the crash point', condition, {
    intervalMs: 5,
    abortReason: () => (sale.isFinished ? 'the sale is over' : null),
  });
}
