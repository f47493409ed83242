/**
 * Gives the booking API, Redis and the payment provider three times the CPU share of each other process, as `cpu_shares` does
 * in Compose. Each order waits for these three. The others work in batches, which get cheaper per order when they have to
 * wait. Only root may raise a priority, so this lowers theirs.
 */
import { writeFile } from 'node:fs/promises';
import { getPriority, setPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ManagedProcess } from '@seatlog/local-stack';

const FAVOURED = new Set(['booking-api', 'redis', 'payment-simulator']);
const NICE = 5;
/** Linux lets users change the priority of one group of processes per 100 ms. */
const GROUP_PAUSE_MS = 110;

/** Never rejects, because the shop also works without it. A process that is restarted has the usual priority again. */
export async function favourApi(processes: ReadonlyMap<string, ManagedProcess>): Promise<void> {
  for (const [name, child] of processes) {
    if (FAVOURED.has(name) || child.pid <= 0) continue;
    try {
      setPriority(child.pid, Math.max(NICE, getPriority(child.pid)));
      // Each child leads its own process group and session. Linux may first share the CPU between those, as "autogroups".
      await writeFile(`/proc/${child.pid}/autogroup`, String(NICE), { flag: 'r+' });
    } catch {
      // The process has ended, or this system has no autogroups.
    }
    await sleep(GROUP_PAUSE_MS, undefined, { ref: false });
  }
}
