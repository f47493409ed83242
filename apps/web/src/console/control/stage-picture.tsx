/** The way of an order as two waterfalls (L8): each bar begins where the one above it ends. */
import type { OrderStage } from '@seatlog/contracts';
import { formatDuration } from '../../page/formats.ts';
import { sum } from './control-texts.ts';
import styles from './control.module.css';

const COLUMNS = [
  ['typicalMs', 'typical'],
  ['slowMs', 'slowest 5 %'],
] as const;

export function StagePicture({ stages = [] }: { readonly stages?: readonly OrderStage[] | undefined }) {
  const columns = COLUMNS.map(([key, title]) => ({ title, times: stages.map((stage) => stage[key]) }));
  return (
    <table class={styles['stages']}>
      <thead>
        <tr>
          <th>Time of an order</th>
          {columns.map(({ title, times }) => (
            <th key={title}>
              {title} <b>{times.length > 0 && formatDuration(sum(times))}</b>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {stages.map(({ name }, row) => (
          <tr key={name}>
            <th scope="row">{name}</th>
            {columns.map(({ title, times }) => {
              const ms = times[row] ?? 0;
              const total = sum(times) || 1;
              return (
                <td
                  key={title}
                  data-longest={ms === Math.max(...times)}
                  style={`--from:${sum(times.slice(0, row)) / total};--share:${ms / total}`}
                >
                  <span>{formatDuration(ms)}</span>
                </td>
              );
            })}
          </tr>
        ))}
        {stages.length === 0 && (
          <tr>
            <td colSpan={3}>During a spike, this shows where the orders wait.</td>
          </tr>
        )}
      </tbody>
    </table>
  );
}
