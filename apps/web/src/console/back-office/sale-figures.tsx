import type { Sale, SaleStatistics, ServiceLag } from '@seatlog/contracts';
import type { ComponentChildren } from 'preact';
import { BarChart } from '../bar-chart.tsx';
import { Scrolls } from '../page.tsx';
import { countOf, formatDuration, formatMoney, formatNumber } from '../../page/formats.ts';
import { unavailableSince } from './sale-texts.ts';
import styles from './sale.module.css';
import { colourOf } from './three-counts.tsx';

export function SaleFigures({ sale }: { readonly sale: Sale }) {
  const { statistics, lag } = sale;
  const noDatabase = <p class="bad">{unavailableSince(sale, 'database')}</p>;
  return (
    <div class={`ruled ${styles['figures']}`}>
      {statistics === null ? (
        <Figure title="Revenue">{noDatabase}</Figure>
      ) : (
        <Revenue sale={sale} statistics={statistics} />
      )}
      <Figure
        title="Sold per minute"
        note={
          <>
            <i data-buyers="people" /> people <i data-buyers="ghosts" /> simulated buyers
          </>
        }
      >
        {statistics === null ? noDatabase : <Minutes minutes={statistics.minutes} />}
      </Figure>
      <Figure title="Offsets not read yet" note="by partition">
        {lag === null ? <p class="bad">{unavailableSince(sale, 'brokers')}</p> : <Lag sale={sale} lags={lag} />}
      </Figure>
    </div>
  );
}

interface FigureProps {
  readonly title: string;
  readonly note?: ComponentChildren;
  readonly children: ComponentChildren;
}

function Figure({ title, note, children }: FigureProps) {
  return (
    <section>
      <header>
        <h2>{title}</h2>
        <span class="quiet">{note}</span>
      </header>
      {children}
    </section>
  );
}

function Revenue({ sale, statistics }: { readonly sale: Sale; readonly statistics: SaleStatistics }) {
  const { revenue, orders, sections } = statistics;
  const money = (amount: number) => formatMoney({ amount, currency: sale.event.currency });
  const maxSeats = Math.max(...sections.map(({ seats }) => seats));
  return (
    <Figure
      title={`${money(revenue)} sold`}
      note={`${countOf(orders.confirmed, 'order')}, ${formatNumber(orders.cancelled)} cancelled`}
    >
      <Scrolls label="Sold seats by section">
        <table class="rows">
          <tbody>
            {sections.map(({ name, title, price, maxPrice, sold, seats }) => (
              <tr key={name}>
                <th scope="row">
                  {title}{' '}
                  <span class="quiet">
                    {money(price)}
                    {maxPrice > price && ` to ${money(maxPrice)}`}
                  </span>
                </th>
                <td class={styles['share']} data-price={colourOf(sale, price)}>
                  <svg viewBox={`0 0 ${maxSeats} 1`} preserveAspectRatio="none" aria-hidden="true">
                    <rect width={seats} height="1" fill="var(--tint)" />
                    <rect width={sold} height="1" fill="var(--colour)" />
                  </svg>
                </td>
                <td class="num">
                  {formatNumber(sold)} <span class="quiet">of {formatNumber(seats)}</span>
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scrolls>
    </Figure>
  );
}

function Minutes({ minutes }: Pick<SaleStatistics, 'minutes'>) {
  const bars = minutes.map(({ people, ghosts }) => ({ value: people + ghosts, part: people }));
  return <BarChart label="Seats sold in each minute" bars={bars} from={`${minutes.length} min ago`} to="now" />;
}

/** Adds up the topics of each group. */
function byGroup(lags: readonly ServiceLag[]): readonly ServiceLag[] {
  const groups = new Map<string, ServiceLag>();
  for (const lag of lags) {
    const { records = [], oldestMs = null } = groups.get(lag.group) ?? {};
    const length = Math.max(records.length, lag.records.length);
    groups.set(lag.group, {
      ...lag,
      records: Array.from({ length }, (_, partition) => (records[partition] ?? 0) + (lag.records[partition] ?? 0)),
      oldestMs: oldestMs === null ? lag.oldestMs : Math.max(oldestMs, lag.oldestMs ?? 0),
    });
  }
  return [...groups.values()];
}

function Lag({ sale, lags }: { readonly sale: Sale; readonly lags: readonly ServiceLag[] }) {
  const partitions = Array.from(
    { length: Math.max(...lags.map(({ records }) => records.length)) },
    (_, index) => index,
  );
  return (
    <Scrolls label="Lag of the consumer groups">
      <table class="rows">
        <thead>
          <tr>
            <th>group</th>
            <th class="num">oldest</th>
            {partitions.map((partition) => (
              <th key={partition} class="num">
                {partition}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {byGroup(lags).map(({ group, records, oldestMs }) => {
            const waiting = sale.attention.some(({ id }) => id === group) ? 'num bad' : 'num';
            return (
              <tr key={group}>
                <th scope="row">
                  <a href={`/groups/${encodeURIComponent(group)}`}>{group}</a>
                </th>
                <td class={oldestMs === null ? 'num quiet' : waiting}>
                  {oldestMs === null ? '–' : formatDuration(oldestMs)}
                </td>
                {partitions.map((partition) => (
                  <td key={partition} class={records[partition] ? waiting : 'num quiet'}>
                    {formatNumber(records[partition] ?? 0)}
                  </td>
                ))}
              </tr>
            );
          })}
        </tbody>
      </table>
    </Scrolls>
  );
}
