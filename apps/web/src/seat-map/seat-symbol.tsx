import type { SeatFlag } from '@seatlog/seating-plans';
import { flagSigns, seatShapes, tick, type SeatLook } from './seat-shapes.ts';
import styles from './seat-symbol.module.css';

/** A seat as it looks on the map, for legends. */
export function SeatSymbol({ look, flag }: { readonly look: SeatLook; readonly flag?: SeatFlag }) {
  const { path, line } = seatShapes[look];
  const sign = look === 'yours' ? tick : flag && flagSigns[flag];
  const size = flag === undefined ? 18 : 24;
  return (
    <svg
      class={styles['symbol']}
      data-look={look}
      width={size}
      height={size}
      viewBox="-12 -12 24 24"
      aria-hidden="true"
    >
      <path d={path} stroke-width={line} />
      {sign !== undefined && <path d={sign.path} stroke-width={sign.line} />}
    </svg>
  );
}
