/**
 * Gives the booking API, Redis, the payment provider and the seat maps the largest share of a busy machine. They serve each
 * buyer separately. The others work in batches, and can catch up. Only root may raise a priority, so this lowers theirs.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { getPriority, setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ManagedProcess } from '@seatlog/local-stack';

const FAVOURED = new Set(['booking-api', 'redis', 'payment-simulator', 'seat-projector']);
/** A third of the API's share. At 10, the API accepts more orders, but their confirmations fall behind by seconds. */
const NICE = 5;
/** No buyer waits for these, so they get a sixth. With less, mails fall behind on a slow machine even without a crowd. */
const GIVING_WAY = new Set(['outbox-relay', 'fulfilment', 'event-statistics', 'console']);
const NICE_WHEN_GIVING_WAY = 8;
/** Added to all of the above, it halves the share of the whole shop. */
const NICE_WHEN_YIELDING = 3;
/** Linux lets users change the priority of one group of processes per 100 ms. */
const GROUP_PAUSE_MS = 110;
const CHILD_CHECK_INTERVAL_MS = 2000;

type Process = Pick<ManagedProcess, 'pid' | 'isRunning'>;

/** Never rejects, because the shop also works without it. A process that is restarted has the usual priority again. */
export async function favourApi(processes: ReadonlyMap<string, Process>, yieldsToGenerator = false): Promise<void> {
  const base = yieldsToGenerator ? NICE_WHEN_YIELDING : 0;
  for (const [name, { pid }] of processes) {
    const nice = base + niceOf(name);
    if (nice > 0 && pid > 0) await lowerPriority(pid, nice);
  }
  const postgres = processes.get('postgres');
  if (postgres !== undefined) void lowerConnections(postgres, base + NICE);
}

function niceOf(name: string): number {
  if (FAVOURED.has(name.replace(/-\d+$/, ''))) return 0;
  return GIVING_WAY.has(name) ? NICE_WHEN_GIVING_WAY : NICE;
}

/** PostgreSQL starts a process for each connection. Each begins a session, and so gets an autogroup with the full share. */
async function lowerConnections(postgres: Process, nice: number): Promise<void> {
  let lowered = new Set<number>();
  while (postgres.isRunning) {
    const children = new Set(await childrenOf(postgres.pid));
    for (const child of children.difference(lowered)) await lowerPriority(child, nice);
    lowered = children;
    await sleep(CHILD_CHECK_INTERVAL_MS, undefined, { ref: false });
  }
}

async function lowerPriority(pid: number, nice: number): Promise<void> {
  try {
    setPriority(pid, Math.max(nice, getPriority(pid)));
    // Each of these processes leads its own session. Linux may first share the CPU between those, as "autogroups".
    await writeFile(`/proc/${pid}/autogroup`, String(nice), { flag: 'r+' });
  } catch {
    // The process has ended, or this system has no autogroups.
  }
  await sleep(GROUP_PAUSE_MS, undefined, { ref: false });
}

/** Only Linux lists them. */
async function childrenOf(pid: number): Promise<number[]> {
  const list = await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8').catch(() => '');
  return list.split(' ').filter(Boolean).map(Number);
}
