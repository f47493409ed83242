import { type NamedFault, namedFaultTraits, type NamedFaultType } from '../../faults/index.ts';
import { CommandError } from '@seatlog/runtime';
import { parseDuration, parseFault } from '../../run/plan/fault-steps.ts';
import { unknownName } from '../../run/plan/matrix.ts';
import type { Settings } from '../../run/plan/settings.ts';

/** The first fault starts after this part of the measurement. Each further one follows the previous one. */
const DEFAULT_START_SHARE = 0.3;
const UNIT_BYTES: Readonly<Record<string, number>> = { kB: 1e3, MB: 1e6, GB: 1e9 };

export interface ScheduledFault extends NamedFault {
  /** Earliest start, since the start of the measurement. */
  readonly atMs: number;
}

/** Throws a `CommandError` for faults that are unknown or do not fit the other settings. */
export function brokerFaults(settings: Settings): readonly ScheduledFault[] {
  const durationMs = settings.seconds * 1000;
  return parseFault(settings.fault, durationMs).map(({ name, argument, atMs }, index) => {
    if (!Object.hasOwn(namedFaultTraits, name)) throw unknownName('fault', name, Object.keys(namedFaultTraits));
    const type = name as NamedFaultType;
    if (namedFaultTraits[type].needs.includes('followers') && settings.replicas === 1) {
      throw new CommandError(
        `The fault ${name} needs followers. Use ${settings.brokers === 1 ? '--brokers 3' : '--replicas 2 or 3'}.`,
      );
    }
    return {
      type,
      amount: amountOf(type, argument, settings),
      atMs: atMs ?? (index === 0 ? durationMs * DEFAULT_START_SHARE : 0),
    };
  });
}

function amountOf(type: NamedFaultType, given: string | null, settings: Settings): number {
  const { argument } = namedFaultTraits[type];
  if (argument === undefined) {
    if (given === null) return 0;
    throw new CommandError(`The fault ${type} has no argument. For a time, write ${type}@5s.`);
  }
  const text = given ?? argument.default;
  if (argument.type === 'duration') return parseDuration(text);
  if (argument.type === 'count') {
    if (/^\d{1,4}$/.test(text) && Number(text) > settings.partitions) return Number(text);
    throw new CommandError(`The fault ${type} needs a number above ${settings.partitions}, not ${text}.`);
  }
  const [, amount, unit = ''] = /^(\d+)(\w+)$/.exec(text) ?? [];
  const bytes = Number(amount) * (UNIT_BYTES[unit] ?? NaN);
  if (bytes > 0) return Math.ceil(bytes / settings['record-bytes']);
  throw new CommandError(`The fault ${type} needs a size in kB, MB or GB, such as ${argument.default}, not ${text}.`);
}

/** If one cell needs a feature of the cluster, all cells get it, so that they can be compared. */
export function clusterFeatures(cells: readonly Settings[]) {
  const faults = cells.flatMap(brokerFaults);
  const needs = faults.flatMap(({ type }) => namedFaultTraits[type].needs);
  return {
    hasFaults: faults.length > 0,
    hasProxies: needs.includes('proxies') || cells.some((settings) => settings['replica-distance'] > 0),
    hasSeparateController: needs.includes('separate-controller'),
    hasRacks: cells.some((settings) => settings['read-from'] === 'follower'),
  };
}
