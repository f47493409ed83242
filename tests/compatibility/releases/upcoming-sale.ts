/** Prepares a sale that has not started, on a release whose operator can set the pace. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StackEndpoints } from '@seatlog/ticketing-stack';
import type { UpcomingSale } from './archive.ts';
import { admission, newSession, send } from './shop-requests.ts';

export const UPCOMING_EVENT = 'summer-blues';
export const UPCOMING_EVENT_FILE = `event/${UPCOMING_EVENT}.yaml`;
const PACE = 86;
const VISITORS = 3;

const EVENT_FILE = `version: 1
id: ${UPCOMING_EVENT}
name: Summer Blues
venue: { name: Blauer Saal }
timeZone: Europe/Berlin
saleStartsAt: 2998-06-01 10:00
startsAt: 2999-07-01 20:00
currency: EUR
plan: hall.csv
prices: { Stalls: 40, Balcony: 20 }
`;

/** Call it after `writeOwnEvent`, whose seat list it uses. */
export function writeUpcomingEvent(folder: string): void {
  writeFileSync(join(folder, UPCOMING_EVENT_FILE), EVENT_FILE);
}

/** Sets the pace, and lets visitors ask for a place. In release 0.9.0, the setting opens a lobby, in which they wait. */
export async function prepareUpcomingSale(endpoints: StackEndpoints): Promise<UpcomingSale> {
  const api = endpoints.bookingApiUrl;
  const { status, body } = await admission(endpoints, UPCOMING_EVENT, { pace: PACE });
  if (status !== 200) throw new Error(`Setting the pace got ${status}: ${JSON.stringify(body)}`);
  const visit = async () => {
    const session = await newSession(api);
    const response = await send(`${api}/waiting-room/${UPCOMING_EVENT}/place`, 'PUT', { headers: session });
    return { session, place: response.body };
  };
  return { pace: PACE, visitors: await Promise.all(Array.from({ length: VISITORS }, visit)) };
}
