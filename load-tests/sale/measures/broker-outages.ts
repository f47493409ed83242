/** Finds the times in which the brokers could not commit orders, from what the test has seen of them. Pure. */

const OUTAGE = {
  /** Three rounds of the observer. A pause of a busy broker is shorter, and a restart takes longer. */
  minMs: 700,
  /** A follower that keeps up gets a record within a few round trips. */
  minStuckMs: 400,
};

/** It holds from `at` until the next state. */
export interface ClusterState {
  readonly at: number;
  /** The brokers that did not respond to the test. */
  readonly silent: readonly number[];
  readonly partitions: readonly {
    readonly partition: number;
    readonly leader: number | null;
    readonly isr: readonly number[];
    readonly replicas: number;
  }[];
}

export interface Span {
  readonly from: number;
  readonly to: number;
}

/** A replica lacked records that another one had, and its log did not grow. */
export interface StuckReplica extends Span {
  readonly broker: number;
  readonly partition: number;
}

export interface BrokerOutage extends Span {
  /**
   * `failover`: other brokers took the partitions over. `no-leader`: their leaders came back, or are still missing.
   * `few-replicas`: fewer replicas worked than `min.insync.replicas`. `stuck-followers`: members of the ISR got no records.
   */
  readonly type: 'failover' | 'no-leader' | 'few-replicas' | 'stuck-followers';
  /** The brokers that were missing. */
  readonly brokers: readonly number[];
  /** They responded to the test all the time, so only other brokers could not reach them. */
  readonly didRespond: boolean;
}

type Period = ClusterState & Span;

export const lengthOf = ({ from, to }: Span): number => to - from;
export const overlap = (a: Span, b: Span): boolean => a.from <= b.to && b.from <= a.to;
const isLong = (outage: Span): boolean => lengthOf(outage) >= OUTAGE.minMs;

export function outagesOf(
  states: readonly ClusterState[],
  stuck: readonly StuckReplica[],
  minInsyncReplicas: number | undefined,
  now: number,
): BrokerOutage[] {
  const periods = states.map((state, index) => ({ ...state, from: state.at, to: states[index + 1]?.at ?? now }));
  const outages = [
    ...merged([...missingLeaders(periods), ...isolatedLeaders(periods, stuck)].filter(isLong)),
    ...merged(periods.flatMap((period) => fewReplicas(period, minInsyncReplicas))).filter(isLong),
  ];
  // Without a leader, every follower is stuck.
  const ofFollowers = merged(stuckFollowers(periods, stuck)).filter(
    ({ from }) => !outages.some((outage) => from >= outage.from - OUTAGE.minStuckMs && from <= outage.to),
  );
  return [...outages, ...ofFollowers];
}

/** Joins the outages that overlap. If any of them was a failover, the result is one. */
function merged(outages: readonly BrokerOutage[]): BrokerOutage[] {
  const all: BrokerOutage[] = [];
  for (const next of outages.toSorted((a, b) => a.from - b.from)) {
    const last = all.at(-1);
    if (last === undefined || !overlap(last, next)) all.push(next);
    else
      all[all.length - 1] = {
        type: next.type === 'failover' ? next.type : last.type,
        from: last.from,
        to: Math.max(last.to, next.to),
        brokers: [...new Set([...last.brokers, ...next.brokers])],
        didRespond: last.didRespond && next.didRespond,
      };
  }
  return all;
}

/**
 * The times in which a partition had no leader, or one that did not respond. A leader that wakes up while it is being
 * replaced still reports itself as the leader for a moment. That is a failover, and not its return.
 */
function missingLeaders(periods: readonly Period[]): BrokerOutage[] {
  const ended: BrokerOutage[] = [];
  const open = new Map<number, BrokerOutage>();
  const leaders = new Map<number, number>();
  const lastEnded = new Map<number, BrokerOutage>();
  for (const { from, to, silent, partitions } of periods) {
    for (const { partition, leader } of partitions) {
      const previous = leaders.get(partition) ?? leader;
      const outage = open.get(partition);
      const last = lastEnded.get(partition);
      if (leader === null || silent.includes(leader)) {
        const brokers = previous === null ? [] : [previous];
        open.set(partition, { type: 'no-leader', from, brokers, didRespond: false, ...outage, to });
      } else if (outage !== undefined) {
        ended.push({ ...outage, type: outage.brokers.includes(leader) ? 'no-leader' : 'failover' });
        open.delete(partition);
        if (isLong(outage)) lastEnded.set(partition, outage);
      } else if (leader !== previous && last !== undefined && from - last.to < OUTAGE.minMs) {
        ended.push({ ...last, type: 'failover', to: from });
      }
      if (leader !== null) leaders.set(partition, leader);
    }
  }
  return [...ended, ...open.values()];
}

/**
 * A leader that only clients can reach looks healthy until it is replaced. It was cut off since its followers, or it
 * itself as a follower, stopped getting records.
 */
function isolatedLeaders(periods: readonly Period[], stuck: readonly StuckReplica[]): BrokerOutage[] {
  return periods.flatMap(({ from: to, partitions }, index) => {
    const before = periods[index - 1];
    const moved = (before?.partitions ?? []).filter(({ leader }, at) => leader !== partitions[at]?.leader);
    return [...Map.groupBy(moved, ({ leader }) => leader)].flatMap(([leader, led]) => {
      if (leader === null || before?.silent.includes(leader)) return [];
      const own = stuck.filter(
        (one) =>
          overlap(one, { from: to - OUTAGE.minMs, to }) &&
          (one.broker === leader || led.some(({ partition }) => partition === one.partition)),
      );
      const from = Math.min(to, ...own.map((one) => one.from));
      return { type: 'failover', from, to, brokers: [leader], didRespond: true } as const;
    });
  });
}

/** A replica that is silent stays in the ISR for a while, but it acknowledges nothing. */
function fewReplicas({ from, to, silent, partitions }: Period, minInsyncReplicas = 0): BrokerOutage[] {
  const isShort = partitions.some(
    ({ leader, isr, replicas }) =>
      leader !== null &&
      !silent.includes(leader) &&
      isr.filter((id) => !silent.includes(id)).length < Math.min(minInsyncReplicas, replicas),
  );
  return isShort ? [{ type: 'few-replicas', from, to, brokers: silent, didRespond: silent.length === 0 }] : [];
}

/** Only a follower in the ISR holds up orders. If it or its leader is silent, the broker's own row shows that. */
function stuckFollowers(periods: readonly Period[], stuck: readonly StuckReplica[]): BrokerOutage[] {
  const long = stuck.filter((one) => lengthOf(one) >= OUTAGE.minStuckMs);
  return long.flatMap(({ from, to, broker, partition }) => {
    const during = periods.filter((period) => overlap(period, { from, to }));
    const isInSync = during[0]?.partitions.some((one) => one.partition === partition && one.isr.includes(broker));
    if (!isInSync || during.some(({ silent }) => silent.length > 0)) return [];
    return { type: 'stuck-followers', from, to, brokers: [broker], didRespond: true } as const;
  });
}
