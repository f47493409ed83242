/** The hall on two canvases, with real elements for the names of sections and for the seats of the open section. */
import { effect, useSignal, type Signal } from '@preact/signals';
import { HallLayout, type LayoutSection, SEAT_PITCH } from '@seatlog/seating-plans';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { focusStandingRoom } from '../shop/standing-room.tsx';
import { followFocus } from './follow-focus.ts';
import type { Hall } from './hall.ts';
import { MapCamera } from './map-camera.ts';
import { followHeadings, showMap } from './map-canvases.ts';
import { toHall } from './map-view.ts';
import { findMiddleSeat } from './nearest-seat.ts';
import { OpenSection } from './open-section.tsx';
import { SeatGrid } from './seat-grid.tsx';
import styles from './seat-map.module.css';
import { SeatTip } from './seat-tip.tsx';
import { SectionNames } from './section-names.tsx';
import { ToBasket } from './to-basket.tsx';
import { ZoomButtons, zoomByKey } from './zoom-buttons.tsx';

/** Minimum distance between seats, in pixels, at which they can be chosen. Otherwise, a click opens their section. */
const minPitch = (): number => (matchMedia('(pointer: coarse)').matches ? 28 : 16);

interface SeatMapProps {
  readonly hall: Hall;
  /** Index of the section whose seats are in the DOM. */
  readonly openSection: Signal<number | null>;
  /** Leaves more space for the names of sections, which keep their size in small halls. */
  readonly isNarrow: boolean;
  /** A seat of the open section that takes the focus when the map appears. */
  readonly focusedSeat: number | null;
  readonly onToggle: (seat: number) => void;
  /** Called if the canvases cannot be painted. It must not change between renders. */
  readonly onError: (error: unknown) => void;
}

export function SeatMap({ hall, openSection, isNarrow, focusedSeat, onToggle, onError }: SeatMapProps) {
  const frame = useRef<HTMLDivElement>(null);
  const layout = useMemo(() => (isNarrow ? new HallLayout(hall.plan, true) : hall.layout), [hall, isNarrow]);
  const camera = useMemo(() => new MapCamera(layout), [layout]);
  const headings = useMemo(() => followHeadings(layout, camera), [layout, camera]);
  const activeSeat = useSignal(focusedSeat ?? 0);
  const clickedSeat = useRef(focusedSeat);
  const labelledSeat = useSignal<number | null>(null);
  const wantsFocus = useRef(focusedSeat !== null);

  useEffect(
    () =>
      frame.current === null ? undefined : showMap(frame.current, { seats: hall, layout, camera, headings }, onError),
    [hall, layout, camera, headings, onError],
  );

  // Not `useSignalEffect`, which runs after the next frame: the grid needs its active seat when it is rendered.
  useEffect(() => {
    let isFirst = true;
    return effect(() => {
      const section = layout.sections[openSection.value ?? -1];
      if (section === undefined || section.isStanding) camera.showHall();
      else {
        const seat = clickedSeat.current ?? findMiddleSeat({ layout, lookOf: (each) => hall.lookOf(each) }, section);
        activeSeat.value = seat;
        wantsFocus.current = !isFirst;
        camera.approach(layout.positionOf(seat), minPitch());
      }
      clickedSeat.current = null;
      // An event of the keyboard counts no clicks. After a click or a tap, the page stays still.
      if (!isFirst && (window.event as UIEvent | undefined)?.detail === 0) followFocus();
      isFirst = false;
    });
  }, [hall, layout, camera, openSection, activeSeat]);

  const seatUnder = (event: MouseEvent): number | null => {
    const { left = 0, top = 0 } = frame.current?.getBoundingClientRect() ?? {};
    const { x, y } = toHall(camera.view.peek(), event.clientX - left, event.clientY - top);
    return layout.seatAt(x, y);
  };
  const canChoose = () => SEAT_PITCH * camera.view.peek().scale >= minPitch();
  const choose = (event: MouseEvent) => {
    const target = event.target as HTMLElement;
    if (target.closest('button') !== null) return;
    // Assistive technology clicks on a cell without coordinates.
    const cell = event.detail === 0 ? target.closest<HTMLElement>('[data-seat]') : null;
    const seat = cell === null ? seatUnder(event) : Number(cell.dataset['seat']);
    if (seat === null) return;
    const isChosen = canChoose() || cell !== null;
    activeSeat.value = seat;
    clickedSeat.current = seat;
    openSection.value = layout.rowOf(seat).section.index;
    clickedSeat.current = null;
    if (isChosen) onToggle(seat);
  };
  const leave = () => {
    const index = openSection.peek();
    openSection.value = null;
    frame.current?.querySelector<HTMLElement>(`[data-section="${index}"]`)?.focus();
  };
  const open = (opened: LayoutSection) => {
    if (opened.isStanding) return focusStandingRoom(opened);
    openSection.value = null;
    openSection.value = opened.index;
  };
  const section = layout.sections.find(({ index, isStanding }) => index === openSection.value && !isStanding);

  return (
    <>
      {isNarrow && section !== undefined && (
        <OpenSection hall={hall} layout={layout} camera={camera} section={section} onLeave={leave} />
      )}
      <div
        ref={frame}
        class={styles['map']}
        data-open={section !== undefined}
        onClick={choose}
        onKeyDown={(event) => zoomByKey(camera, event.key)}
        onPointerMove={(event) => {
          if (event.pointerType === 'mouse') labelledSeat.value = canChoose() ? seatUnder(event) : null;
        }}
        onPointerLeave={() => (labelledSeat.value = null)}
      >
        <canvas />
        <canvas />
        <SectionNames headings={headings} view={camera.view} freeSeats={hall.freeSeats} onOpen={open} />
        {section !== undefined && (
          <SeatGrid
            key={section.index}
            hall={hall}
            layout={layout}
            camera={camera}
            section={section}
            activeSeat={activeSeat}
            wantsFocus={wantsFocus}
            labelledSeat={labelledSeat}
            onToggle={onToggle}
            onLeave={leave}
          />
        )}
        {hall.yours.value.size > 0 && <ToBasket />}
        <SeatTip hall={hall} layout={layout} camera={camera} seat={labelledSeat} />
        <ZoomButtons camera={camera} />
      </div>
    </>
  );
}
