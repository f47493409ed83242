export interface Performance {
  readonly name: string;
  readonly startsAt: Date | string;
  /** The venue's. Default: UTC. */
  readonly timeZone?: string | undefined;
}

/** By time zone. Creating a format takes far longer than using it. */
const formats = new Map<string, Intl.DateTimeFormat>();
/** All tickets and mails of a sale name the same start. */
let latest: { readonly time: number; readonly timeZone: string; readonly parts: Intl.DateTimeFormatPart[] } | undefined;

function partsOf({ startsAt, timeZone = 'UTC' }: Omit<Performance, 'name'>): Intl.DateTimeFormatPart[] {
  const time = new Date(startsAt).getTime();
  if (latest?.time === time && latest.timeZone === timeZone) return latest.parts;
  const format =
    formats.get(timeZone) ??
    new Intl.DateTimeFormat('en-GB', {
      timeZone,
      hourCycle: 'h23',
      year: 'numeric',
      month: 'numeric',
      day: 'numeric',
      hour: 'numeric',
      minute: 'numeric',
      timeZoneName: 'short',
    });
  formats.set(timeZone, format);
  latest = { time, timeZone, parts: format.formatToParts(time) };
  return latest.parts;
}

/** Returns a date whose UTC fields are what the venue's clock shows at the start. */
export function venueClock(performance: Omit<Performance, 'name'>): Date {
  const parts = partsOf(performance);
  const part = (name: Intl.DateTimeFormatPartTypes): number => Number(parts.find(({ type }) => type === name)?.value);
  return new Date(Date.UTC(part('year'), part('month') - 1, part('day'), part('hour'), part('minute')));
}

/**
 * Returns the name of an event for a sentence, a title or a subject, such as `Hamlet (Sat 19 May 2035, 14:30)`. The
 * performances of one show differ only in their starts. The text is the same in every browser, mail and terminal.
 */
export function performanceName(performance: Performance): string {
  const [weekday, day, month, year, hour, minute] = venueClock(performance)
    .toUTCString()
    .split(/[, :]+/);
  return `${performance.name} (${weekday} ${Number(day)} ${month} ${year}, ${hour}:${minute})`;
}

/** `Hamlet (Sat 19 May 2035, 14:30 CEST)`, for the text of a page, where every time names its zone. */
export function performanceWithZone(performance: Performance): string {
  const zone = partsOf(performance).find(({ type }) => type === 'timeZoneName')?.value;
  return `${performanceName(performance).slice(0, -1)} ${zone})`;
}
