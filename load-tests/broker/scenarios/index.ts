/** Replication experiments. Each runs on a temporary cluster, reports its steps and returns a verdict. */
import { lostAcks1 } from './scripts/lost-acks1.ts';
import { minIsr } from './scripts/min-isr.ts';
import { parkedFetch } from './scripts/parked-fetch.ts';
import { stoppedFollower } from './scripts/stopped-follower.ts';
import { tooSlow } from './scripts/too-slow.ts';

export { dumpLog } from './files-on-disk.ts';
export { type Experiment, type Finding, paceOf, type Replay } from './experiment.ts';
export { LabHarness } from './lab-harness.ts';
export { textReporter } from './reporter.ts';
export { lostAcks1, minIsr, stoppedFollower, tooSlow };

export const experiments = {
  'stopped-follower': stoppedFollower,
  'min-isr': minIsr,
  'lost-acks1': lostAcks1,
  'too-slow': tooSlow,
  'parked-fetch': parkedFetch,
} as const;

export const isExperimentName = (name: string): name is keyof typeof experiments => Object.hasOwn(experiments, name);
