import type { PartitionView } from '@seatlog/view-contracts';
import { useRef } from 'preact/hooks';
import { epochColour, preciseTime } from '../cluster/cluster-texts.ts';
import { formatTime } from '../../page/formats.ts';
import { useWidth } from '../../page/use-width.ts';
import { expectationOf } from './expectation.ts';
import { logEndOf } from './log-layout.ts';
import styles from './partition-page.module.css';
import { entryText, isAlarm } from './partition-texts.ts';
import type { Playback } from './use-playback.ts';

const WINDOW_MS = 24_000;
/** Space for what is expected. */
const FUTURE_MS = 6000;
const TICK_SECONDS = [2, 5, 10, 30, 60, 120, 300];
/** Pixels. */
const LEFT = 52;
const TOP = 30;
const BOTTOM = 112;
const AXIS = 124;
const LABEL = 130;

interface TimeChartProps {
  readonly playback: Playback;
  readonly view: PartitionView;
  /** Shows the whole recording instead of the last seconds. */
  readonly showsAll: boolean;
}

/** The leader's log end offset and the high watermark over time, with the slider on the axis. */
export function TimeChart({ playback, view, showsAll }: TimeChartProps) {
  const { recording, time, entries } = playback;
  const [element, width] = useWidth<HTMLDivElement>();
  const [from, to] = useRange(playback, showsAll);
  const x = (at: number) => Math.round(LEFT + Math.min(1, Math.max(0, (at - from) / (to - from))) * (width - LEFT - 8));

  const inRange = recording.between(from, to);
  const low = Math.floor(Math.min(...inRange.map((frame) => frame.view.highWatermark)) / 5) * 5;
  const high = low + Math.ceil(Math.max(1, ...inRange.map((frame) => logEndOf(frame.view) - low)) / 10) * 10;
  const y = (offset: number) => Math.round(BOTTOM - ((offset - low) / (high - low)) * (BOTTOM - TOP));
  const frames = [...recording.between(from, time), { at: time, view }].filter(
    (frame, index, all) => index === all.length - 1 || x(frame.at) !== x(all[index + 1]?.at ?? 0),
  );
  const stairs = (offsetOf: (view: PartitionView) => number) =>
    frames.flatMap((frame, index) =>
      [frame.at, frames[index + 1]?.at ?? time].map((at) => `${x(at)},${y(offsetOf(frame.view))}`),
    );
  const logEnds = stairs(logEndOf);
  const watermarks = stairs(({ highWatermark }) => highWatermark);

  const expected = expectationOf(view);
  const marks = entries.filter(
    (entry) => entry.at >= from && (entry.type === 'leader' || (entry.type === 'action' && isAlarm(entry))),
  );
  const stepMs =
    1000 * (TICK_SECONDS.find((seconds) => (width * seconds * 1000) / (to - from) > 110) ?? (to - from) / 2000);
  const ticks = Array.from(
    { length: Math.ceil((to - from) / stepMs) },
    (_, index) => (Math.ceil(from / stepMs) + index) * stepMs,
  );
  const beside = x(time) > width - LABEL ? { x: x(time) - 8, 'text-anchor': 'end' } : { x: x(time) + 8 };
  return (
    <div ref={element} class={styles['chart']}>
      <svg width="100%" height={AXIS + 28} aria-hidden="true">
        <pattern id="hatch" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect width="1.5" height="5" fill="var(--colour)" />
        </pattern>
        {[low, (low + high) / 2, high].map((offset) => (
          <g key={offset}>
            <path class="hair" d={`M${LEFT} ${y(offset)}H${width}`} />
            <text class="code" y={y(offset) + 4}>
              {offset}
            </text>
          </g>
        ))}
        <path d={`M${LEFT} ${AXIS + 0.5}H${width}`} stroke="var(--line-strong)" />
        {ticks
          .filter((at) => x(at) < width - 28)
          .map((at, index) => (
            <g key={at}>
              <path d={`M${x(at) + 0.5} ${AXIS}v6`} stroke="var(--line-strong)" />
              <text x={x(at)} y={AXIS + 22} text-anchor="middle">
                {index === 0 ? formatTime(at) : preciseTime(at).slice(0, 8)}
              </text>
            </g>
          ))}
        <polygon points={[...logEnds, ...watermarks.toReversed()].join(' ')} fill="url(#hatch)" />
        <polyline points={logEnds.join(' ')} fill="none" stroke="var(--colour)" stroke-width="1.5" />
        <polyline points={watermarks.join(' ')} class="rule" stroke-width="3" />
        {expected !== null && expected.highWatermark !== null && (
          <path
            class="rule"
            d={`M${x(time)} ${y(view.highWatermark)}H${x(Math.max(time, expected.at))}V${y(expected.highWatermark)}H${width}`}
            stroke-width="1.5"
            stroke-dasharray="3 4"
          />
        )}
        {marks.map((entry, index) => (
          <g
            key={entry.id}
            class={styles['mark']}
            data-price={entry.type === 'leader' ? epochColour(entry.leaderEpoch) : undefined}
          >
            <path d={`M${x(entry.at)} 4V${AXIS}`} />
            {x(marks[index + 1]?.at ?? to) - x(entry.at) > LABEL - 20 && (
              <text x={x(entry.at) + 6} y="14">
                {entry.type === 'leader' ? `Epoch ${entry.leaderEpoch}` : entryText(entry)}
              </text>
            )}
          </g>
        ))}
        <path class="rule" d={`M${x(time)} 20V${AXIS}`} stroke-width="1.5" />
        <circle cx={x(time)} cy={AXIS} r="8" fill="var(--ink)" />
        <text class="strong" {...beside} y={y(view.highWatermark) - 6}>
          high watermark {view.highWatermark}
        </text>
        {y(view.highWatermark) - y(logEndOf(view)) > 14 && (
          <text class={styles['logEnd']} {...beside} y={y(logEndOf(view)) - 6}>
            log end {logEndOf(view)}
          </text>
        )}
      </svg>
      <input
        type="range"
        aria-label="Time"
        aria-valuetext={playback.isLive ? 'live' : preciseTime(time)}
        min={0}
        max={Math.round(to - from)}
        step={50}
        value={Math.round(time - from)}
        onInput={(event) => playback.play('paused', Math.min(playback.end, from + event.currentTarget.valueAsNumber))}
      />
    </div>
  );
}

/** The range follows the time, but stays in place while the visitor moves the slider. */
function useRange({ recording: { start }, time, end, mode }: Playback, showsAll: boolean): readonly [number, number] {
  const from = useRef(0);
  if (showsAll) return [start, Math.max(end, start + WINDOW_MS)];
  if (mode !== 'paused' || time < from.current || time > from.current + WINDOW_MS) {
    from.current = Math.max(start, time + FUTURE_MS - WINDOW_MS);
  }
  return [from.current, from.current + WINDOW_MS];
}
