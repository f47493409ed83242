/** Number formats that verdicts and reports share. */

/** The time of a buyer who failed or was lost. It is a number, because a program would compare null like 0. */
export const NEVER_MS = 1e9;

/** Also true for the median of `NEVER_MS` and a real time. */
export const isNever = (name: string, value: number): boolean => name.endsWith('Ms') && value >= NEVER_MS / 2;

/** Rounds to three significant digits, but keeps all digits before the point. */
export function formatNumber(value: number): string {
  const digits = Math.abs(value) >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 };
  return value.toLocaleString('en-US', digits);
}

export function unitOf(name: string, magnitude: number): readonly [unit: string, factor: number] {
  if (name.includes('Ms')) return magnitude >= 1000 && name.endsWith('Ms') ? [' s', 0.001] : [' ms', 1];
  if (name.includes('Micros')) return [' µs', 1];
  if (name.endsWith('PerSecond')) return ['/s', 1];
  if (name.endsWith('Share') || name === 'survived') return [' %', 100];
  if (name.endsWith('Megabytes')) return [' MB', 1];
  return [name.endsWith('Bytes') ? ' B' : '', 1];
}

export function formatValue(name: string, value: number): string {
  if (isNever(name, value)) return 'never';
  const [unit, factor] = unitOf(name, value);
  return `${formatNumber(value * factor)}${unit}`;
}

export const formatMs = (ms: number): string => formatValue('Ms', ms);

/** For times that can be minutes. */
export function duration(ms: number): string {
  const seconds = Math.round(ms / 1000);
  return seconds < 100 || isNever('Ms', ms) ? formatMs(ms) : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** The progress of a rehearsal says this as soon as it is known. */
export const allTakenText = (ms: number): string =>
  `Every seat was sold or in an abandoned basket after ${duration(ms)}`;

export function formatPercent(share: number): string {
  return `${Math.round(share * 100)} %`;
}

export function plural(count: number, noun: string): string {
  return `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`;
}
