import { type Performance, venueClock } from '@seatlog/seating-plans';
import { secretHeaders } from './secret.ts';

/** Browsers read the file after the click has returned. */
const KEEP_MS = 60_000;

export function saveFile(content: Blob, name: string): void {
  const href = URL.createObjectURL(content);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEEP_MS);
}

/** Saves a response that needs the secret, which a link cannot send. Returns false if it did not arrive completely. */
export async function download(url: string, name: string): Promise<boolean> {
  try {
    const response = await fetch(url, { headers: secretHeaders(url) });
    if (response.ok) saveFile(await response.blob(), name);
    return response.ok;
  } catch {
    return false;
  }
}

/** `door-list-hamlet-2035-05-19-1430.csv`. The rows of a list do not say which performance it is for. */
export function csvName(list: string, event: Performance & { readonly eventId: string }): string {
  const { eventId, startsAt, timeZone } = event;
  const [day, hour, minute] = venueClock({ startsAt, timeZone }).toISOString().split(/[T:]/);
  return `${list}-${eventId}-${day}-${hour}${minute}.csv`;
}

/** The parameter with which a CSV file opens in the spreadsheets of the browser's region. */
export const csvDecimal = (): string =>
  `decimal=${(1.5).toLocaleString(navigator.language).includes(',') ? 'comma' : 'point'}`;
