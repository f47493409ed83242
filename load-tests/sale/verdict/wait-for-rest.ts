/** Waits after a sale until a user's own service has done its work, or has stopped making progress. */
import { type Clock, systemClock, systemSleep } from '@seatlog/runtime';
import { sum } from '../../run/statistics/sum.ts';
import type { LogFacts, OtherGroup } from '../observers/log-audit.ts';

/** A killed consumer keeps its partitions until its session ends, which takes 45 s with the defaults of Kafka. */
export const RECOVERY_MS = 60_000;
const POLL_MS = 200;

export interface Work extends LogFacts {
  readonly undecided: number;
}

export interface Rest extends Work {
  /** For how long nothing had moved when the test stopped waiting. */
  readonly quietMs: number;
}

interface Options {
  readonly settleMs: number;
  readonly hadFault: boolean;
  readonly signal: AbortSignal;
}

/** After a fault, a group without members may be that of a killed process, whose successor has chosen another name. */
export const groupsBehind = ({ otherGroups }: LogFacts, hadFault: boolean): OtherGroup[] =>
  (otherGroups ?? []).filter(({ unread, hasMembers }) => unread && (hasMembers || !hadFault));

export async function waitForRest(
  look: () => Promise<Work>,
  { settleMs, hadFault, signal }: Options,
  clock: Pick<Clock, 'monotonic'> = systemClock,
  sleep = systemSleep,
): Promise<Rest> {
  for (let [before, movedAt] = [Infinity, 0]; ; await sleep(POLL_MS, signal)) {
    const work = await look();
    const unread = (work.unread ?? 0) + sum(groupsBehind(work, hadFault).map((group) => group.unread ?? 0));
    const open = work.undecided + (work.records?.missing ?? 0) + unread;
    if (open < before) movedAt = clock.monotonic();
    before = open;
    const seesAllConsumers = work.unread !== null && work.otherGroups?.length === 0;
    const mayRecover = unread > 0 || (hadFault && !seesAllConsumers);
    const quietMs = Math.max(settleMs, mayRecover ? RECOVERY_MS : 0);
    if (open === 0 || clock.monotonic() - movedAt >= quietMs) return { ...work, quietMs };
  }
}
