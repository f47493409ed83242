/** One line for each step of an order, with a common scale. Solid: the buyer waits. Open: in the background. */
import { isNarrow } from '../../theme/theme.ts';
import styles from './journey-chart.module.css';
import type { JourneyDiagram } from './journey-steps.ts';
import { journeyTexts as texts } from './journey-texts.ts';

export function JourneyChart({ diagram }: { readonly diagram: JourneyDiagram }) {
  const { steps, respondedAt, ticks } = diagram;
  const span = ticks.at(-1) ?? 1;
  const at = (time: number) => `${(time / span) * 100}%`;
  // A tick next to the time of the response would overlap its label. The first one has a longer text.
  const minDistance = (tick: number) => span / (tick === 0 ? 4 : 10);
  const isClear = (tick: number) => respondedAt === null || Math.abs(tick - respondedAt) > minDistance(tick);
  // A phone has room for two labels, and shows that of the response in a line of its own.
  const labels = isNarrow.value ? [0, span] : ticks.filter(isClear);
  const labelWithUnit = labels[0] === 0 ? 0 : span;
  return (
    <ol class={styles['journey']}>
      <li class={styles['scale']} aria-hidden="true">
        <div>
          {labels.map((tick) => (
            <span key={tick} style={`left:${at(tick)}`}>
              {tick === labelWithUnit ? texts.unit(tick) : tick}
            </span>
          ))}
          {respondedAt !== null && <b style={`left:${at(respondedAt)}`}>{texts.response}</b>}
        </div>
      </li>
      {steps.map(({ name, from, to, marks, notes, isBackground }) => (
        <li key={name}>
          <b>{name}</b>
          <div data-background={isBackground} data-cut={to > span}>
            {respondedAt !== null && <i class={styles['response']} style={`left:${at(respondedAt)}`} />}
            <i class={styles['bar']} style={`left:${at(from)};width:max(3px,${at(Math.min(to, span) - from)})`} />
            {marks.map((mark) => (
              <i key={mark} class={styles['mark']} style={`left:${at(mark)}`} />
            ))}
            <span class={styles['ms']} style={`left:${at(Math.min(to, span))}`} aria-hidden="true">
              {texts.took(to - from)}
            </span>
            <span class="sr-only">{texts.duration(from, to)}</span>
          </div>
          <p>{notes}</p>
        </li>
      ))}
    </ol>
  );
}
