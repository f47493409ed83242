import type { BrokerStatus, BrokerView, ClusterView } from '@seatlog/view-contracts';
import { countOf, formatMillisecond, formatNumber } from '../../page/formats.ts';

/** Each one completes "Broker 2 is". */
export const statusTexts: Readonly<Record<BrokerStatus, string>> = {
  serving: 'running',
  starting: 'starting',
  fenced: 'fenced',
  stopping: 'shutting down',
  paused: 'paused',
  silent: 'not responding',
  down: 'down',
};

export const isServing = ({ status }: BrokerView): boolean => status === 'serving';

const listFormat = new Intl.ListFormat('en-GB');

/** `broker 2`, `brokers 1 and 3` */
export const brokersText = (ids: readonly number[]): string =>
  `${ids.length === 1 ? 'broker' : 'brokers'} ${listFormat.format(ids.map(String))}`;

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** `Broker 2 is`, `Brokers 1 and 3 are` */
export const brokersDo = (ids: readonly number[], one: string, many: string): string =>
  `${capitalize(brokersText(ids))} ${ids.length === 1 ? one : many}`;

/** `Broker 1 is down, brokers 2 and 3 are not responding` */
function outagesText(brokers: readonly BrokerView[]): string {
  const parts = Array.from(
    Map.groupBy(brokers, ({ status }) => status),
    ([status, same]) =>
      `${brokersText(same.map(({ brokerId }) => brokerId))} ${same.length === 1 ? 'is' : 'are'} ${statusTexts[status]}`,
  );
  return capitalize(parts.join(', '));
}

/** A broker whose reports are late may only be busy, so it counts as a leader until the controller replaces it. */
export function findingOf({ brokers, partitions }: Pick<ClusterView, 'brokers' | 'partitions'>): string {
  const absent = brokers.filter((broker) => !isServing(broker));
  const stopped = absent.flatMap(({ brokerId, status }) => (status === 'silent' ? [] : brokerId));
  const leaderless = partitions.filter(({ leader }) => leader === null || stopped.includes(leader)).length;
  const degraded = partitions.filter(({ isr, replicas }) => isr.length < replicas.length).length;
  const state = outagesText(absent) || `${countOf(brokers.length, 'broker is', 'brokers are')} running`;
  if (leaderless > 0) return `${state}, and ${countOf(leaderless, 'partition needs', 'partitions need')} a new leader`;
  if (stopped.length < absent.length) return state;
  if (absent.length > 0) return `${state}, but every partition has a leader`;
  return `${state}, and ${degraded === 0 ? 'every replica is in sync' : `replicas of ${countOf(degraded, 'partition')} are behind`}`;
}

/** `1857–1861`. Both ends are included. */
export const rangeText = (first: number, last: number): string => (first === last ? `${first}` : `${first}–${last}`);

export const segmentFile = (baseOffset: number, type = 'log'): string =>
  `${String(baseOffset).padStart(20, '0')}.${type}`;

export function sizeText(bytes: number | null): string {
  if (bytes === null) return 'Not available';
  if (bytes < 10_000) return `${formatNumber(bytes)} B`;
  return bytes < 1e7 ? `${formatNumber(Math.round(bytes / 1e3))} kB` : `${formatNumber(Math.round(bytes / 1e6))} MB`;
}

/** `14:02:11.120 CEST`. Producers can set timestamps that are not dates. */
export const preciseTime = (time: number): string =>
  Number.isNaN(new Date(time).getTime()) ? `${time}` : formatMillisecond(time);

/** Value of `data-price`. Leader epochs use the four price colours in turn, starting with green. */
export const epochColour = (epoch: number): number => [3, 2, 1, 4][Math.max(0, epoch) % 4] ?? 1;
