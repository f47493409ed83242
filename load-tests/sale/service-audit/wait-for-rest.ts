/** Repeats the watches until a user's own service has done its work, or has stopped making progress. */
import { type Clock, systemSleep } from '@seatlog/runtime';
import { type Findings, RECOVERY_MS, type Watch } from './check.ts';

const POLL_MS = 200;

export interface Rest {
  /** Of the last round. */
  readonly findings: readonly Findings[];
  readonly lost: ReadonlyMap<string, string>;
  /** The work that the service has left undone. */
  readonly open: ReadonlySet<string>;
  /** For how long nothing had moved, if the test has given up. */
  readonly quietMs: number;
}

interface Options {
  readonly settleMs: number;
  readonly signal: AbortSignal;
  readonly clock: Pick<Clock, 'monotonic'>;
  /** The test does not wait a second time for the work that it has given up on. */
  readonly earlier?: Rest | undefined;
}

export async function waitForRest(
  watches: readonly Watch[],
  { settleMs, signal, clock, earlier }: Options,
  sleep = systemSleep,
): Promise<Rest> {
  let before: readonly Findings[] = [];
  for (let movedAt = 0; ; await sleep(POLL_MS, signal)) {
    const findings: Findings[] = [];
    const lost = new Map<string, string>();
    let hasMoved = before.length === 0;
    for (const [index, watch] of watches.entries()) {
      const found = await watch({ lost, hasMoved });
      const stillOpen = new Set(found.open);
      hasMoved ||= before[index]?.open?.some((work) => !stillOpen.has(work)) ?? false;
      for (const [orderId, clause] of found.lost ?? []) lost.getOrInsert(orderId, clause);
      findings.push(found);
    }
    before = findings;
    if (hasMoved) movedAt = clock.monotonic();
    const open = new Set(findings.flatMap((found, index) => (found.open ?? []).map((work) => `${index} ${work}`)));
    const quietMs = Math.max(settleMs, findings.some(({ mayRecover }) => mayRecover) ? RECOVERY_MS : 0);
    const rest = { findings, lost, open, quietMs };
    if (open.isSubsetOf(earlier?.open ?? new Set())) return { ...rest, quietMs: earlier?.quietMs ?? quietMs };
    if (clock.monotonic() - movedAt >= quietMs) return rest;
  }
}
