/**
 * The seats of the open section as real grid cells, exactly over their pictures. Mouse, touch, keyboard and screen
 * readers use the same elements. The grid has one tab stop.
 */
import { useComputed, type Signal } from '@preact/signals';
import type { RefObject } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { HallLayout, LayoutRow, LayoutSection } from '@seatlog/seating-plans';
import { scrollToFocus } from './follow-focus.ts';
import type { Hall } from './hall.ts';
import type { MapCamera } from './map-camera.ts';
import { visibleBounds } from './map-view.ts';
import styles from './seat-map.module.css';
import { seatAfterKey } from './seat-navigation.ts';
import { hallTexts as texts } from './hall-texts.ts';
import { visibleRows } from './visible-rows.ts';

interface SeatGridProps {
  readonly hall: Hall;
  readonly layout: HallLayout;
  readonly camera: MapCamera;
  readonly section: LayoutSection;
  /** The seat with the tab stop. */
  readonly activeSeat: Signal<number>;
  /** True if the active seat should get the focus as soon as it is in the DOM. */
  readonly wantsFocus: RefObject<boolean>;
  /** The seat with a label on the map. */
  readonly labelledSeat: Signal<number | null>;
  readonly onToggle: (seat: number) => void;
  readonly onLeave: () => void;
}

export function SeatGrid(props: SeatGridProps) {
  const { hall, layout, camera, section, activeSeat, wantsFocus, labelledSeat, onToggle, onLeave } = props;
  const grid = useRef<HTMLDivElement>(null);
  const rendered = useRef<readonly LayoutRow[]>([]);
  const rows = useComputed(() => {
    const bounds = visibleBounds(camera.view.value, camera.size);
    const next = visibleRows(section, bounds, layout.rowOf(activeSeat.value).order);
    const isSame = next.length === rendered.current.length && next.every((row, at) => row === rendered.current[at]);
    if (!isSame) rendered.current = next;
    return rendered.current;
  });
  const position = useComputed(() => {
    const { x, y, scale } = camera.view.value;
    return `transform:translate(${x}px,${y}px) scale(${scale})`;
  });

  const focusActiveSeat = () => {
    const cell = grid.current?.querySelector<HTMLElement>(`[data-seat="${activeSeat.peek()}"]`);
    if (!wantsFocus.current || cell === null || cell === undefined) return;
    wantsFocus.current = false;
    cell.focus({ preventScroll: true });
  };
  useLayoutEffect(focusActiveSeat);

  const handleKey = (event: KeyboardEvent) => {
    const next = seatAfterKey(layout, activeSeat.peek(), event.key);
    if (next !== null) {
      activeSeat.value = next;
      wantsFocus.current = true;
      camera.reveal(layout.positionOf(next));
      focusActiveSeat();
    } else if (event.key === ' ' || event.key === 'Enter') onToggle(activeSeat.peek());
    else if (event.key === 'Escape') onLeave();
    else return;
    event.preventDefault();
    requestAnimationFrame(scrollToFocus);
  };
  const label = (event: FocusEvent) => {
    const cell = event.target as HTMLElement;
    labelledSeat.value = event.type === 'focusin' && cell.matches(':focus-visible') ? activeSeat.peek() : null;
  };

  return (
    <div
      ref={grid}
      role="grid"
      class={styles['grid']}
      style={position}
      aria-label={texts.grid(section)}
      aria-rowcount={section.rows.length}
      aria-multiselectable
      onKeyDown={handleKey}
      onFocusIn={label}
      onFocusOut={label}
    >
      {rows.value.map((row) => (
        <SeatRow key={row.index} hall={hall} layout={layout} row={row} activeSeat={activeSeat} />
      ))}
    </div>
  );
}

interface SeatRowProps extends Pick<SeatGridProps, 'hall' | 'layout' | 'activeSeat'> {
  readonly row: LayoutRow;
}

function SeatRow({ hall, layout, row, activeSeat }: SeatRowProps) {
  const active = useComputed(() => (layout.rowOf(activeSeat.value) === row ? activeSeat.value : null));
  hall.watchRow(row.index);
  const cells = row.seats.map((seat, place) => {
    const look = hall.lookOf(seat);
    const { x, y } = layout.positionOf(seat);
    return (
      <div
        key={seat}
        role="gridcell"
        data-seat={seat}
        tabIndex={seat === active.value ? 0 : -1}
        style={`transform:translate(${x.toFixed(1)}px,${y.toFixed(1)}px)`}
        aria-colindex={place + 1}
        aria-label={texts.seat(layout, seat, look)}
        aria-selected={look === 'yours'}
        aria-disabled={look !== 'free' && look !== 'yours'}
      />
    );
  });
  return (
    <div role="row" aria-rowindex={row.order + 1}>
      {cells}
    </div>
  );
}
