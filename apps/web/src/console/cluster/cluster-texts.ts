import type { BrokerStatus, BrokerView } from '@seatlog/view-contracts';
import { formatMillisecond, formatNumber } from '../../page/formats.ts';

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
