/**
 * Gives the processes that an order waits for a larger share of a busy machine, as `cpu_shares` does in Compose. The others
 * can fall behind and catch up. Only root may raise a priority, so this lowers theirs.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { getPriority, setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ManagedProcess } from '@seatlog/local-stack';

const FAVOURED = new Set(['booking-api', 'redis', 'payment-simulator']);
/** A third of the usual share. Each order waits for the brokers too, but they handle orders in batches. */
const NICE_OF_BROKERS = 5;
/** A ninth of the usual share. With less, the confirmations fall behind a crowd by many seconds. */
const NICE_OF_OTHERS = 10;
/** Linux lets users change the priority of one group of processes per 100 ms. */
const GROUP_PAUSE_MS = 110;

/** Never rejects, because the shop also works without it. A process that is restarted has the usual priority again. */
export async function favourApi(processes: ReadonlyMap<string, Pick<ManagedProcess, 'pid'>>): Promise<void> {
  for (const [name, { pid }] of processes) {
    if (FAVOURED.has(name) || pid <= 0) continue;
    const nice = name.startsWith('broker') ? NICE_OF_BROKERS : NICE_OF_OTHERS;
    await lowerPriority(pid, nice);
    // PostgreSQL has a process for each connection, and those that exist keep their priority.
    for (const child of await childrenOf(pid)) await lowerPriority(child, nice);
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
