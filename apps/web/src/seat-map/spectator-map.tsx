/** A picture of the hall for visitors who cannot choose seats yet. It loads only what a shared cache can store. */
import { HallLayout, SEAT_PITCH } from '@seatlog/seating-plans';
import type { HallSnapshot, SeatingPlan } from '@seatlog/contracts';
import { useEffect, useMemo } from 'preact/hooks';
import { formatNumber } from '../page/formats.ts';
import { useLoaded } from '../page/use-loaded.ts';
import { usePolled } from '../page/use-polled.ts';
import { useWidth } from '../page/use-width.ts';
import { DrawingBoundary } from './drawing-boundary.tsx';
import { hallTexts as texts } from './hall-texts.ts';
import { appearance } from '../theme/theme.ts';
import { contextOf, readMapTheme } from './map-theme.ts';
import { paintShape } from './plan-painter.ts';
import styles from './spectator-map.module.css';

const REFRESH_MS = 5000;

/** Sizes are shares of the distance between seats. They tell the states apart, because colours mean prices. */
const FREE_FIRST = [
  { state: '.', count: 'free', colour: 'ink', size: 0.75 },
  { state: 'h', count: 'held', colour: 'held', size: 0.5 },
  { state: 's', count: 'sold', colour: 'line-strong', size: 0.25 },
] as const;
const SOLD_FIRST = [
  { state: '.', count: 'free', colour: 'line-strong', size: 0.35 },
  { state: 'h', count: 'held', colour: 'held', size: 0.55 },
  { state: 's', count: 'sold', colour: 'ink', size: 0.85 },
] as const;

type Marks = typeof FREE_FIRST | typeof SOLD_FIRST;

interface SpectatorMapProps {
  /** Address of the seat projector. Null until it is known. */
  readonly mapUrl: string | null;
  readonly eventId: string;
  readonly refreshMs?: number;
  /** Emphasizes the sold seats instead of the free ones. */
  readonly fills?: boolean;
}

export function SpectatorMap({ mapUrl, eventId, refreshMs = REFRESH_MS, fills = false }: SpectatorMapProps) {
  const marks = fills ? SOLD_FIRST : FREE_FIRST;
  const url = mapUrl === null ? null : `${mapUrl}/halls/${eventId}`;
  const snapshot = usePolled<HallSnapshot>(url === null ? null : `${url}/snapshot`, refreshMs).value;
  const plan = useLoaded<SeatingPlan>(snapshot === null ? null : `${url}?revision=${snapshot.revision}`);
  if (plan.type !== 'loaded' || plan.value.revision !== snapshot?.revision) return null;
  return (
    <figure class={styles['map']}>
      <DrawingBoundary>
        <Seats plan={plan.value} states={snapshot.states} marks={marks} />
      </DrawingBoundary>
      <figcaption>
        {marks.map(({ count, colour, size }) => (
          <span key={count} style={`--mark:var(--${colour});--size:${size}em`}>
            {formatNumber(snapshot.counts[count])} {texts.counts[count]}
          </span>
        ))}
      </figcaption>
    </figure>
  );
}

function Seats({
  plan,
  states,
  marks,
}: {
  readonly plan: SeatingPlan;
  readonly states: string;
  readonly marks: Marks;
}) {
  const layout = useMemo(() => new HallLayout(plan), [plan]);
  const [canvas, width] = useWidth<HTMLCanvasElement>();
  const colours = appearance.value;
  useEffect(() => {
    if (canvas.current !== null && width > 0) paint(canvas.current, layout, states, marks, width * devicePixelRatio);
  }, [canvas, layout, states, marks, width, colours]);
  return <canvas ref={canvas} aria-hidden="true" />;
}

function paint(canvas: HTMLCanvasElement, layout: HallLayout, states: string, marks: Marks, width: number): void {
  const { left, right, top, bottom } = layout.bounds;
  const scale = width / (right - left + SEAT_PITCH);
  canvas.width = width;
  canvas.height = (bottom - top + SEAT_PITCH) * scale;
  const theme = readMapTheme(canvas);
  const context = contextOf(canvas);
  context.scale(scale, scale);
  context.translate(SEAT_PITCH / 2 - left, SEAT_PITCH / 2 - top);
  const view = { scale: scale / devicePixelRatio, x: 0, y: 0 };
  context.lineWidth = 1 / view.scale;
  for (const area of layout.areas) paintShape(context, area, { layout, theme, view });
  // Tiny seats overlap, because gaps of less than a pixel would cause moiré.
  const unit = scale * SEAT_PITCH < 4 ? 1.8 * SEAT_PITCH : SEAT_PITCH;
  for (const { state, colour, size } of marks) {
    const side = size * unit;
    context.fillStyle = theme.colours[colour];
    for (let seat = states.indexOf(state); seat >= 0; seat = states.indexOf(state, seat + 1)) {
      const { x = NaN, y = NaN } = layout.positions[seat] ?? {};
      context.fillRect(x - side / 2, y - side / 2, side, side);
    }
  }
}
