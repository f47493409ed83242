import { reservationEvents } from '@seatlog/booking';
import { FaultTarget, NamedFaults } from '@seatlog/load-tests';
import type { LocalCluster } from '@seatlog/local-stack';

/** The default of `broker.session.timeout.ms`. */
const SESSION_TIMEOUT_MS = 9000;

export interface LeaderKill {
  readonly process: string;
  readonly partition: number;
  readonly nextLeader: number;
  readonly electionMs: number;
  /** From the kill until all replicas are in sync again. */
  readonly fullIsrAfterMs: number;
}

/** Injects the lab's fault `kill-leader` into the smoke sale, and waits until the cluster has recovered. */
export async function killLeader(cluster: LocalCluster, print: (line: string) => void): Promise<LeaderKill> {
  using target = new FaultTarget(cluster, {
    topic: reservationEvents.name,
    sessionTimeoutMs: SESSION_TIMEOUT_MS,
    producers: [],
    print,
    reportProblem: print,
  });
  const faults = new NamedFaults(target, 0);
  const startedAt = performance.now();
  await faults.inject({ type: 'kill-leader', amount: 0 });
  await target.waitUntilInSync();
  const fullIsrAfterMs = Math.round(performance.now() - startedAt);
  print(`all replicas are in sync again ${fullIsrAfterMs} ms after the kill`);
  const { affected, nextLeader, leaderlessMs } = faults;
  if (nextLeader === null || leaderlessMs === null) throw new Error('no other broker became the leader');
  return { process: affected.join(), partition: 0, nextLeader, electionMs: Math.round(leaderlessMs), fullIsrAfterMs };
}
