import { cpSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { backUp } from '@seatlog/booking-database/testing';
import { createTicketingTopics } from '@seatlog/provisioning';
import { SeededRandom } from '@seatlog/runtime/testing';
import type { ProcessExit } from '@seatlog/local-stack';
import type { ProcessName, SaleStack } from './sale-stack.ts';

interface VictimPlan {
  readonly label: string;
  readonly rule: string;
  readonly process: ProcessName;
  readonly signal: NodeJS.Signals;
  /** Data after the restart. An old copy is what a failover to a replica that lags leaves. */
  readonly data: 'kept' | 'lost' | 'old' | 'restored';
  /** The process may lose seat locks. Two buyers may then get the same seat, and the second is rejected later. */
  readonly locksMayBeLost: boolean;
}

/** About the time that a sale needs to reach a late crash point. */
const LATEST_BACKUP_MS = 3000;

const defaults = { signal: 'SIGKILL', data: 'kept', locksMayBeLost: false } as const;

const plans = {
  broker: { ...defaults, label: 'the broker', rule: 'F63', process: 'broker-1' },
  'reservation-worker': { ...defaults, label: 'the worker', rule: 'F65', process: 'reservation-worker' },
  'booking-api': { ...defaults, label: 'the booking API', rule: 'F64', process: 'booking-api' },
  'outbox-relay': { ...defaults, label: 'the relay', rule: 'F66', process: 'outbox-relay' },
  fulfilment: { ...defaults, label: 'the fulfilment service', rule: 'T6', process: 'fulfilment' },
  'payment-simulator': { ...defaults, label: 'the payment provider', rule: 'P13', process: 'payment-simulator' },
  'seat-projector': { ...defaults, label: 'the seat projector', rule: 'W12', process: 'seat-projector' },
  'event-statistics': { ...defaults, label: 'the statistics service', rule: 'T12', process: 'event-statistics' },
  console: { ...defaults, label: 'the console', rule: 'P13', process: 'console' },
  /** Keeps its append-only file, but may lose the commands that it acknowledged during the last sync. */
  redis: { ...defaults, label: 'Redis', rule: 'F62', process: 'redis', locksMayBeLost: true },
  'redis-emptied': {
    ...defaults,
    label: 'Redis with all its data',
    rule: 'F60',
    process: 'redis',
    data: 'lost',
    locksMayBeLost: true,
  },
  'redis-failover': {
    ...defaults,
    label: 'Redis, which fails over to a replica that lags,',
    rule: 'F60',
    process: 'redis',
    data: 'old',
    locksMayBeLost: true,
  },
  /**
   * SIGQUIT is the immediate shutdown of PostgreSQL: no checkpoint, all sessions aborted, recovery at the next start.
   */
  postgres: { ...defaults, label: 'PostgreSQL', rule: 'F67', process: 'postgres', signal: 'SIGQUIT' },
  'postgres-restored': {
    ...defaults,
    label: 'PostgreSQL, which is restored to a random earlier moment,',
    rule: 'T15',
    process: 'postgres',
    signal: 'SIGQUIT',
    data: 'restored',
  },
  /** The seats of the orders that were only in the log go to other buyers. The services keep running. */
  'broker-emptied': {
    ...defaults,
    label: 'the broker with all its data',
    rule: 'T17',
    process: 'broker-1',
    data: 'lost',
    locksMayBeLost: true,
  },
} as const satisfies Record<string, VictimPlan>;

export type Victim = keyof typeof plans;
export const victims = Object.keys(plans) as readonly Victim[];

/** Services that only show the sale. A stack runs them only if a round kills one, because they slow it down. */
export const viewers: readonly Victim[] = ['seat-projector', 'event-statistics', 'console'];

export function victimPlan(victim: Victim): VictimPlan {
  return plans[victim];
}

/** Call this at the start of the sale. */
export function copyOldData(stack: SaleStack, victim: Victim): void {
  const { process: name, data } = plans[victim];
  if (data === 'old') cpSync(join(stack.dataDirectory, name), oldDataOf(stack, name), { recursive: true });
}

/**
 * Backs the database up now, and again at a random moment unless the crash point comes first. Returns a function that
 * restores the later backup.
 */
export async function keepBackup(stack: SaleStack, seed: number, crashed: AbortSignal): Promise<() => Promise<void>> {
  const { databaseUrl } = stack.endpoints;
  const first = await backUp(databaseUrl);
  const latest = sleep(new SeededRandom(seed).below(LATEST_BACKUP_MS), undefined, { signal: crashed })
    .then(() => backUp(databaseUrl))
    .catch(() => first);
  return async () => (await latest)();
}

function oldDataOf(stack: SaleStack, name: ProcessName): string {
  return join(stack.dataDirectory, `${name}-old`);
}

export async function kill(stack: SaleStack, victim: Victim): Promise<ProcessExit> {
  const { process: name, signal } = plans[victim];
  const process = stack.process(name);
  process.kill(signal);
  return process.exited;
}

export async function restartVictim(stack: SaleStack, victim: Victim): Promise<void> {
  const { process: name, data } = plans[victim];
  if (data === 'lost' || data === 'old') {
    const folder = join(stack.dataDirectory, name);
    rmSync(folder, { recursive: true });
    if (data === 'old') renameSync(oldDataOf(stack, name), folder);
    else mkdirSync(folder);
  }
  await stack.process(name).restart();
  if (victim === 'broker-emptied') await createTicketingTopics(stack.endpoints.brokers, 1);
}
