/** By time zone. Creating a format takes far longer than using it. */
const formats = new Map<string, Intl.DateTimeFormat>();
/** All mails of a sale name the same start. */
let latest: { readonly ms: number; readonly timeZone: string; readonly text: string } | undefined;

/** Returns a time as the venue's clock shows it, such as `Monday 1 March 2027 at 20:00 CET`. */
export function formatVenueTime(time: Date, timeZone: string): string {
  if (latest?.ms === time.getTime() && latest.timeZone === timeZone) return latest.text;
  const format =
    formats.get(timeZone) ??
    new Intl.DateTimeFormat('en-GB', {
      timeZone,
      weekday: 'long',
      day: 'numeric',
      month: 'long',
      year: 'numeric',
      hour: '2-digit',
      minute: '2-digit',
      timeZoneName: 'short',
    });
  formats.set(timeZone, format);
  latest = { ms: time.getTime(), timeZone, text: format.format(time) };
  return latest.text;
}
