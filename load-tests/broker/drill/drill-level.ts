import { type DrillFaultType, families, familiesOfOneNode, faultTypesOf } from '../../faults/index.ts';
import { CommandError } from '@seatlog/runtime';
import { configsOf, type Settings } from '../../run/plan/settings.ts';
import type { Level } from '../../run/runner/subject.ts';
import { Drill, type DrillSettings } from './drill.ts';

const MAX_RATE = 100_000;
const MAX_CALM_MS = 1500;
const SECONDS_PER_FAULT = 8;

export const drillLevel: Level = {
  defaults: { fault: 'random', rate: 600, seconds: 60 },
  figures: ['unavailableMs'],
  normalize(settings, external) {
    if (external.brokers !== undefined)
      throw new CommandError('A drill kills the brokers that it starts. Unset BROKERS.');
    drillSettings(settings, 0);
    return settings;
  },
  estimateSeconds: ({ injections, seconds }) => SECONDS_PER_FAULT + (injections * SECONDS_PER_FAULT || seconds),
  createSubject: (context) => ({ prepare: (settings, seed) => Drill.start(drillSettings(settings, seed), context) }),
};

export function drillSettings(settings: Settings, seed: number): DrillSettings {
  const { injections, seconds, brokers, rate, partitions } = settings;
  if (typeof rate !== 'number' || rate < 1 || rate > MAX_RATE)
    throw new CommandError(`The rate of a drill must be from 1 to ${MAX_RATE}, not ${rate}.`);
  return {
    end: injections > 0 ? { rounds: injections } : { seconds },
    faults: faultTypes(settings),
    seed,
    brokers,
    rate,
    partitions,
    sessionTimeoutMs: settings['session-timeout'],
    maxCalmMs: MAX_CALM_MS,
    brokerConfigs: {
      ...(settings.durability === 'synced' ? { 'log.flush.interval.messages': '1' } : {}),
      ...configsOf(settings, 'broker'),
    },
    topicConfigs: configsOf(settings, 'topic'),
  };
}

/** `random` is every fault. Otherwise, families and single types are joined by `+`. */
function faultTypes({ fault, brokers }: Settings): readonly DrillFaultType[] {
  const possible = brokers === 1 ? familiesOfOneNode : families;
  return (fault === 'random' ? possible : fault.split('+')).flatMap((name) => {
    const types = faultTypesOf(name, possible);
    if (types.length > 0) return types;
    throw new CommandError(`Unknown fault ${name}. Available with ${brokers} broker(s): ${possible.join(', ')}`);
  });
}
