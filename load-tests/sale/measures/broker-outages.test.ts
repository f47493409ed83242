import { expect, it } from 'vitest';
import { type ClusterState, outagesOf, type StuckReplica } from './broker-outages.ts';

/** Broker 3 leads partition 1 throughout. */
const state = (at: number, leader: number | null, silent: number[] = [], isr = [1, 2, 3]): ClusterState => ({
  at,
  silent,
  partitions: [leader, 3].map((one, partition) => ({ partition, leader: one, isr, replicas: 3 })),
});
const stuck = (broker: number, from: number, to: number): StuckReplica => ({ broker, partition: 0, from, to });

it.each<[string, ClusterState[], StuckReplica[], string[]]>([
  ['a killed leader', [state(2000, 1, [1]), state(5000, 2, [1], [2, 3])], [], ['failover 1 2000-5000']],
  ['a partition without a leader', [state(2000, null), state(4000, 2)], [], ['failover 1 2000-4000']],
  ['a leader that comes back', [state(2000, 1, [1]), state(3000, 1)], [], ['no-leader 1 2000-3000']],
  [
    'a leader that wakes up just as it is replaced',
    [state(2000, 1, [1]), state(4500, 1), state(4750, 2)],
    [],
    ['failover 1 2000-4750'],
  ],
  [
    'a handover long after a leader has come back',
    [state(2000, 1, [1]), state(3000, 1), state(4000, 2)],
    [],
    ['no-leader 1 2000-3000'],
  ],
  ['a handover after a short pause', [state(2000, 1, [1]), state(2500, 1), state(2750, 2)], [], []],
  ['a leader that is still missing', [state(2000, 1, [1])], [], ['no-leader 1 2000-9000']],
  ['a short pause', [state(2000, 1, [1]), state(2500, 1)], [], []],
  ['a handover', [state(2000, 2, [], [2, 3]), state(2500, 2, [1], [2, 3])], [], []],
  [
    'a leader that is cut off',
    [state(5000, 2, [], [2, 3])],
    [stuck(2, 2200, 4900), stuck(3, 2200, 4900)],
    ['failover 1 2200-5000'],
  ],
  [
    'two killed brokers',
    [state(2000, 1, [1, 2]), state(6000, 1)],
    [],
    ['no-leader 1 2000-6000', 'few-replicas 1,2 2000-6000'],
  ],
  ['an ISR that has shrunk', [state(2000, 3, [], [3]), state(4000, 3)], [], ['few-replicas  2000-4000']],
  ['followers that are held back', [], [stuck(2, 2000, 2800), stuck(3, 2300, 2900)], ['stuck-followers 2,3 2000-2900']],
  ['a follower outside the ISR', [state(1000, 1, [], [1, 3])], [stuck(2, 2000, 4000)], []],
])('L8 finds the outages in %s', (_, states, replicas, expected) => {
  const outages = outagesOf([state(0, 1), ...states], replicas, 2, 9000);
  expect(outages.map(({ type, brokers, from, to }) => `${type} ${brokers.join()} ${from}-${to}`)).toEqual(expected);
});
