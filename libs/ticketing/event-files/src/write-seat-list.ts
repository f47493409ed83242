import { formatPrice } from '@seatlog/booking';
import { type HallSeat, listPriceOf } from '@seatlog/seating-plans';
import { stringify } from 'csv-stringify/sync';
import { writeLabelCell } from './label-cells.ts';
import { WRITTEN_COLUMNS } from './seat-columns.ts';
import { isOrderPlain } from './seat-order.ts';
import { findStrayLines } from './stray-lines.ts';

/** Starts with a byte order mark, because Excel reads UTF-8 only with one. */
export function writeSeatList(seats: readonly HallSeat[], currency: string): string {
  const keepsOrder = seats[0]?.position === null && !isOrderPlain(seats);
  const writeNumber = (label: string): string =>
    keepsOrder && /^\d+$/.test(label) ? `'${label}` : writeLabelCell(label);
  const inRows = new Set(seats.filter(({ rowLabel }) => rowLabel !== '').map(({ sectionLabel }) => sectionLabel));
  const doubts = findStrayLines(seats.map((seat) => ({ seat, level: '' })));
  const rows = seats.map((seat, index) => [
    writeLabelCell(seat.sectionLabel),
    // Among rows, an empty cell would be a mistake.
    seat.rowLabel === '' && inRows.has(seat.sectionLabel) ? "'" : writeNumber(seat.rowLabel),
    writeNumber(seat.seatLabel),
    writeLabelCell(seat.category),
    listPriceOf(seat) === null ? '' : formatPrice(seat.price, currency),
    seat.position?.x,
    seat.position?.y,
    [...seat.flags, ...(seat.blocked ? ['blocked'] : []), ...(doubts.has(index) ? ['seat'] : [])].join(' '),
  ]);
  return stringify([WRITTEN_COLUMNS, ...rows], { bom: true });
}
