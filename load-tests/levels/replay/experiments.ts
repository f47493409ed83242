import { lostAcks1 } from './experiments/lost-acks1.ts';
import { minIsr } from './experiments/min-isr.ts';
import { parkedFetch } from './experiments/parked-fetch.ts';
import { stoppedFollower } from './experiments/stopped-follower.ts';
import { tooSlow } from './experiments/too-slow.ts';

export const experiments = {
  'stopped-follower': stoppedFollower,
  'min-isr': minIsr,
  'lost-acks1': lostAcks1,
  'too-slow': tooSlow,
  'parked-fetch': parkedFetch,
} as const;

export type ExperimentName = keyof typeof experiments;

export const isExperimentName = (name: string): name is ExperimentName => Object.hasOwn(experiments, name);
