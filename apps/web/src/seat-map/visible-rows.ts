import { type Bounds, type LayoutRow, type LayoutSection, overlap, SEAT_PITCH } from '@seatlog/seating-plans';

const MARGIN = 2.5 * SEAT_PITCH;
export const MAX_CELLS = 600;

/**
 * Returns the rows of a section that should be in the DOM: those in view and two more on each side. If they have too
 * many seats, those that are closest to the active row, which is always among them.
 */
export function visibleRows(
  section: LayoutSection,
  { left, right, top, bottom }: Bounds,
  activeRow: number,
): readonly LayoutRow[] {
  const view = { left: left - MARGIN, right: right + MARGIN, top: top - MARGIN, bottom: bottom + MARGIN };
  const candidates = section.rows.filter(({ bounds, order }) => order === activeRow || overlap(bounds, view));
  const distance = (row: LayoutRow) => Math.abs(row.order - activeRow);
  let cells = 0;
  const chosen = new Set<LayoutRow>();
  for (const row of candidates.toSorted((a, b) => distance(a) - distance(b))) {
    cells += row.seats.length;
    if (cells > MAX_CELLS && chosen.size > 0) break;
    chosen.add(row);
  }
  return candidates.filter((row) => chosen.has(row));
}
