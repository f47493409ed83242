/**
 * Gives the booking API, Redis and the payment provider three times the CPU share of each other process. Each order waits for
 * these three. The others work in batches, and can catch up. Only root may raise a priority, so this lowers theirs.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { getPriority, setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ManagedProcess } from '@seatlog/local-stack';

const FAVOURED = new Set(['booking-api', 'redis', 'payment-simulator']);
/** At 10, the API accepts somewhat more orders, but their confirmations fall behind a crowd by several seconds. */
const NICE = 5;
/** Linux lets users change the priority of one group of processes per 100 ms. */
const GROUP_PAUSE_MS = 110;

/** Never rejects, because the shop also works without it. A process that is restarted has the usual priority again. */
export async function favourApi(processes: ReadonlyMap<string, Pick<ManagedProcess, 'pid'>>): Promise<void> {
  for (const [name, { pid }] of processes) {
    if (FAVOURED.has(name) || pid <= 0) continue;
    await lowerPriority(pid);
    // PostgreSQL has a process for each connection, and those that exist keep their priority.
    for (const child of await childrenOf(pid)) await lowerPriority(child);
  }
}

async function lowerPriority(pid: number): Promise<void> {
  try {
    setPriority(pid, Math.max(NICE, getPriority(pid)));
    // Each of these processes leads its own session. Linux may first share the CPU between those, as "autogroups".
    await writeFile(`/proc/${pid}/autogroup`, String(NICE), { flag: 'r+' });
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
