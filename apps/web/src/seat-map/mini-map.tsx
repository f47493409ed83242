/** A small picture of the whole hall that shows where some seats are. */
import { boundsOf, type HallLayout, type Position, SEAT_PITCH } from '@seatlog/seating-plans';
import { useMemo } from 'preact/hooks';
import { DrawingBoundary } from './drawing-boundary.tsx';
import { isFilled } from './headings.ts';
import styles from './mini-map.module.css';

interface MiniMapProps {
  readonly layout: HallLayout;
  /** Seats to mark. */
  readonly seats: readonly number[];
  /** Rectangle around the part of the hall that is in view. */
  readonly frame?: { readonly x: number; readonly y: number; readonly width: number; readonly height: number };
  /** Describes the place. Without it, the picture is decorative. */
  readonly label?: string;
}

/** Larger halls have a line for each group of neighbours instead of a dot for each seat. */
const MAX_DOTS = 5000;
/** Marks grow with halls that are wider than this, so that they stay visible. */
const USUAL_WIDTH = 1100;

export function MiniMap(props: MiniMapProps) {
  return (
    <DrawingBoundary>
      <Picture {...props} />
    </DrawingBoundary>
  );
}

function Picture({ layout, seats, frame, label }: MiniMapProps) {
  const { left, right, top, bottom } = layout.bounds;
  const paths = useMemo(() => ({ seats: seatPath(layout), areas: areaPath(layout) }), [layout]);
  const margin = 30 * Math.max(1, (right - left) / USUAL_WIDTH / 2);
  return (
    <svg
      class={styles['map']}
      viewBox={`${left - margin} ${top - margin} ${right - left + 2 * margin} ${bottom - top + 2 * margin}`}
      {...(label === undefined ? { 'aria-hidden': 'true' } : { role: 'img', 'aria-label': label })}
    >
      <path class={styles['stage']} d={paths.areas} />
      <path class={styles['seats']} d={paths.seats} />
      {[...Map.groupBy(seats, (seat) => layout.rowOf(seat))].map(([row, ofRow]) => {
        const mark = boundsOf(ofRow.map((seat) => layout.positionOf(seat)));
        return (
          <rect
            key={row.index}
            class={styles['mark']}
            x={mark.left - margin}
            y={mark.top - margin}
            width={mark.right - mark.left + 2 * margin}
            height={mark.bottom - mark.top + 2 * margin}
            rx={SEAT_PITCH / 3}
          />
        );
      })}
      {frame !== undefined && <rect class={styles['frame']} {...frame} />}
    </svg>
  );
}

const lineThrough = (points: readonly Position[]): string =>
  `M${points.map(({ x, y }) => `${Math.round(x)} ${Math.round(y)}`).join('L')}`;

/** Lines of length 0 with round ends make the dots. */
function seatPath(layout: HallLayout): string {
  if (layout.positions.length <= MAX_DOTS) return layout.positions.map((at) => `${lineThrough([at])}h0`).join('');
  const blocks = layout.rows.flatMap((row) => (row.section.isStanding ? [] : row.blocks));
  const cornersOf = (block: readonly number[]) =>
    block.filter((_, place) => place % 8 === 0 || place === block.length - 1).map((seat) => layout.positionOf(seat));
  return blocks.map((block) => `${lineThrough(cornersOf(block))}h0`).join('');
}

function areaPath(layout: HallLayout): string {
  const filled = layout.areas.filter((area) => area.outline !== undefined && isFilled(layout, area));
  return filled.map(({ outline = [] }) => `${lineThrough(outline)}Z`).join('');
}
