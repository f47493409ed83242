/**
 * Amounts and dates in the visitor's variant of English, because the texts are English. Screen readers would read
 * German month names in an English page with the wrong voice.
 */
import type { Money } from '@seatlog/contracts';

const locale = globalThis.navigator?.languages?.find((language) => language.startsWith('en')) ?? 'en-GB';

/** All clocks have 24 hours, like those of the logs, the tickets and the mails. */
const hourCycle = 'h23';

/** Creating a formatter takes longer than using it, and a seat map formats hundreds of prices. */
const moneyFormats = new Map<string, Intl.NumberFormat>();

/** Decimals of the minor unit in ISO 4217. Those of `Intl` are for display, and differ for currencies such as RSD. */
function decimalsOf(currency: string): number {
  if (/BIF|CLP|DJF|GNF|ISK|JPY|KMF|KRW|PYG|RWF|UGX|VND|VUV|XAF|XOF|XPF/.test(currency)) return 0;
  return /BHD|IQD|JOD|KWD|LYD|OMR|TND/.test(currency) ? 3 : 2;
}

function formatAs(currencyDisplay: 'symbol' | 'name', { amount, currency }: Money): string {
  const decimals = decimalsOf(currency);
  const value = amount / 10 ** decimals;
  const minimumFractionDigits = Number.isInteger(value) ? 0 : decimals;
  const key = `${currency} ${currencyDisplay} ${minimumFractionDigits}`;
  let format = moneyFormats.get(key);
  if (format === undefined) {
    format = new Intl.NumberFormat(locale, { style: 'currency', currency, currencyDisplay, minimumFractionDigits });
    moneyFormats.set(key, format);
  }
  return format.format(value);
}

/** `€95`, `€9.50` */
export const formatMoney = (money: Money): string => formatAs('symbol', money);

/** `95 euros`, for screen readers. */
export const spellMoney = (money: Money): string => formatAs('name', money);

let numberFormat: Intl.NumberFormat | undefined;
export const formatNumber = (value: number): string => (numberFormat ??= new Intl.NumberFormat(locale)).format(value);

const zoneFormats = new Map<string | undefined, Intl.DateTimeFormat>();

/** Zones have their British names, like in the texts that the server writes. In US English, `CET` would be `GMT+1`. */
function zoneName(time: Date, timeZone: string | undefined): string {
  const format = zoneFormats.get(timeZone) ?? new Intl.DateTimeFormat('en-GB', { timeZone, timeZoneName: 'short' });
  zoneFormats.set(timeZone, format);
  return format.formatToParts(time).find(({ type }) => type === 'timeZoneName')?.value ?? '';
}

const startFormats = new Map<string, readonly [day: Intl.DateTimeFormat, hour: Intl.DateTimeFormat]>();

/** `Saturday 18 May 2030, 19:30 CEST`: the venue's time, wherever the visitor is. */
export function formatStart(startsAt: string, timeZone = 'UTC'): string {
  const formats = startFormats.get(timeZone) ?? [
    new Intl.DateTimeFormat(locale, { timeZone, weekday: 'long', day: 'numeric', month: 'long', year: 'numeric' }),
    new Intl.DateTimeFormat(locale, { timeZone, hourCycle, hour: 'numeric', minute: '2-digit' }),
  ];
  startFormats.set(timeZone, formats);
  const start = new Date(startsAt);
  return `${formats.map((format) => format.format(start)).join(', ')} ${zoneName(start, timeZone)}`;
}

/** Names the zone. Pass the venue's for the times of an event and its orders. Default: the visitor's. */
type TimeFormat = (time: number | string, timeZone?: string) => string;

/** Creates each formatter at its first use, because the first one of a page takes longer than rendering it. */
function timeFormat(options: Intl.DateTimeFormatOptions): TimeFormat {
  const formats = new Map<string | undefined, Intl.DateTimeFormat>();
  return (time, timeZone) => {
    const clock = { timeZone, hourCycle, hour: '2-digit', minute: '2-digit' } as const;
    const format = formats.get(timeZone) ?? new Intl.DateTimeFormat(locale, { ...clock, ...options });
    formats.set(timeZone, format);
    return `${format.format(new Date(time))} ${zoneName(new Date(time), timeZone)}`;
  };
}

const DAY = { day: 'numeric', month: 'short', year: 'numeric' } as const;

/** `14:02 CEST`. Rounds down, so a deadline is never shown later than it is. */
export const formatMinute = timeFormat({});

/** `14:02:11 CEST` */
export const formatTime = timeFormat({ second: '2-digit' });

/** `14:02:11.120 CEST` */
export const formatMillisecond = timeFormat({ second: '2-digit', fractionalSecondDigits: 3 });

/** `18 May 2030, 14:02 CEST` */
export const formatDateTime = timeFormat(DAY);

/** `18 May 2030, 14:02:11 CEST` */
export const formatSecond = timeFormat({ ...DAY, second: '2-digit' });

/** `12 ms`, `3.4 s`, `48 s`, `20 min`, `3 h` */
export function formatDuration(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${formatNumber(Math.round(ms / 100) / 10)} s`;
  if (ms < 120_000) return `${Math.round(ms / 1000)} s`;
  return ms < 7_200_000 ? `${Math.round(ms / 60_000)} min` : `${formatNumber(Math.round(ms / 3_600_000))} h`;
}

/** `1 seat`, `1,200 seats` */
export const countOf = (count: number, one: string, many = `${one}s`): string =>
  `${formatNumber(count)} ${count === 1 ? one : many}`;
