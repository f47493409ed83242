/** Each guided experiment sells an event of its own, so that it needs no free seats and cancels nobody's order. */
import type { BookingDatabase } from '@seatlog/booking-database';
import { until } from '@seatlog/local-stack';
import { putOnSale } from '@seatlog/provisioning';
import { BookingApi } from '@seatlog/shop-client';
import type { StackEndpoints } from '@seatlog/ticketing-stack';

const PREFIX = 'guided-experiment-';
const SEATS_PER_ROW = 50;
const LOAD_TIMEOUT_MS = 30_000;
const YEAR_MS = 365 * 86_400_000;

export const isExperimentSale = (eventId: string): boolean => eventId.startsWith(PREFIX);

/** Returns its id. It starts after all other events, because pages show the earliest one first. */
export async function openExperimentSale(
  { databaseUrl, bookingApiUrl }: Pick<StackEndpoints, 'databaseUrl' | 'bookingApiUrl'>,
  title: string,
  seats: number,
): Promise<string> {
  const eventId = `${PREFIX}${Date.now().toString(36)}`;
  await putOnSale(databaseUrl, {
    eventId,
    name: `Experiment: ${title}`,
    startsAt: new Date(Date.now() + 50 * YEAR_MS),
    currency: 'EUR',
    sections: [
      { name: 'A', title: 'Stalls', rows: Math.ceil(seats / SEATS_PER_ROW), seatsPerRow: SEATS_PER_ROW, price: 5000 },
    ],
  });
  await using resources = new AsyncDisposableStack();
  const api = resources.adopt(new BookingApi(bookingApiUrl, 1), (one) => one.close());
  const options = { timeoutMs: LOAD_TIMEOUT_MS, intervalMs: 250 };
  await until('the shop to sell the event', () => api.downloadSeats(eventId), options);
  return eventId;
}

/** Takes the events out of the shop, including those of a demo that was killed. Their orders stay as they are. */
export async function closeExperimentSales(database: BookingDatabase): Promise<void> {
  const now = new Date();
  await database
    .updateTable('events')
    .set({ starts_at: new Date(now.getTime() - 60_000), ends_at: now, sale_ends_at: now, refundable_until: now })
    .where('id', 'like', `${PREFIX}%`)
    .where('test', '=', true)
    .where('ends_at', 'is', null)
    .execute();
}
