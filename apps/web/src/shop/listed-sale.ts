import type { EventSummary } from '@seatlog/contracts';
import { type SaleTimes, saleStateAt } from '@seatlog/seating-plans';
import { formatStart } from '../page/formats.ts';

export interface ClosedSale {
  /** Replaces the number of available seats. */
  readonly note: string;
  readonly hasPrice: boolean;
}

/** Returns what a list of events says about one that is not on sale, or null if it is. */
export function closedSaleOf(
  event: SaleTimes & Pick<EventSummary, 'saleStartsAt' | 'timeZone'>,
  now: number,
): ClosedSale | null {
  const state = saleStateAt(event, now);
  if (state === 'open') return null;
  if (state !== 'not-started') return { note: state === 'ended' ? 'The sale has ended' : 'Cancelled', hasPrice: false };
  const note = `On sale from ${formatStart(event.saleStartsAt ?? '', event.timeZone)}`;
  return { note, hasPrice: true };
}
