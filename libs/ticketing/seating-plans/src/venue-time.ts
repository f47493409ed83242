/** Returns a time as the venue's clock shows it, such as `Monday 1 March 2027 at 20:00 CET`. */
export function formatVenueTime(time: Date, timeZone: string): string {
  return time.toLocaleString('en-GB', {
    timeZone,
    weekday: 'long',
    day: 'numeric',
    month: 'long',
    year: 'numeric',
    hour: '2-digit',
    minute: '2-digit',
    timeZoneName: 'short',
  });
}
