/** Order of the faults. The same seed results in the same plan. */
import { SeededRandom } from '@seatlog/runtime/testing';

export const faultFamilies = {
  kill: ['kill-leader', 'kill-controller', 'kill-one-after-another', 'kill-two'],
  /** SIGSTOP for longer than the session timeout, then SIGCONT: the node continues as a zombie. */
  pause: ['pause-leader', 'pause-controller'],
  /** Network partitions between nodes. Clients can still reach all nodes. */
  partition: ['cut-off', 'cut-outgoing', 'cut-incoming'],
  restart: ['rolling-restart'],
  /** Requests arrive, but their responses are lost: to producers, and between nodes. */
  responses: ['lost-responses', 'lost-node-responses'],
  delay: ['slow-node'],
} as const;

export type FaultFamily = keyof typeof faultFamilies;
export type DrillFaultType = (typeof faultFamilies)[FaultFamily][number];

export const families = Object.keys(faultFamilies) as readonly FaultFamily[];

/** Faults that do not need a second node. */
export const familiesOfOneNode: readonly FaultFamily[] = ['kill', 'restart', 'responses'];

/** Returns the types of a family, or the single type with this name. Empty if there is none. */
export function faultTypesOf(name: string, available: readonly FaultFamily[]): readonly DrillFaultType[] {
  const family = available.find((one) => one === name);
  if (family !== undefined) return faultFamilies[family];
  return available.flatMap((one): readonly DrillFaultType[] => faultFamilies[one]).filter((type) => type === name);
}

export interface PlannedFault {
  readonly type: DrillFaultType;
  /** Index of the node, or of the partition whose leader is affected, modulo their number. */
  readonly target: number;
  /** Duration as a fraction of the maximum for this type. */
  readonly length: number;
  /** Time until the next fault as a fraction of the maximum. */
  readonly calm: number;
}

const TARGET_RANGE = 1_000_000;

/** Uses each type once before it repeats one. */
export function* planFaults(seed: number, types: readonly DrillFaultType[]): Generator<PlannedFault, never> {
  if (types.length === 0) throw new Error('a plan needs at least one type of fault');
  const random = new SeededRandom(seed);
  for (;;) {
    for (const type of random.shuffled(types).toReversed())
      yield { type, target: random.below(TARGET_RANGE), length: random.fraction(), calm: random.fraction() };
  }
}
