/** Where an event stands in the calendar of its sale. Pure. */
import type { SaleTimes } from '@seatlog/booking';

/** A lobby can open this long before the sale starts. */
export const LOBBY_MS = 30 * 60_000;

export type SalePeriod = 'ahead' | 'lobby-time' | 'on-sale' | 'ended';

export function periodOf({ startsAt, endsAt }: SaleTimes, now: number): SalePeriod {
  if (now >= endsAt) return 'ended';
  if (startsAt === null || now >= startsAt) return 'on-sale';
  return now >= startsAt - LOBBY_MS ? 'lobby-time' : 'ahead';
}

export function mayOpenQueue(sale: SaleTimes, now: number): boolean {
  const period = periodOf(sale, now);
  return period === 'lobby-time' || period === 'on-sale';
}
