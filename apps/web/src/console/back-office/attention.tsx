/** What an operator has to deal with, each with its cause and its remedy. */
import type { Sale } from '@seatlog/contracts';
import { useLocation } from 'preact-iso/router';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Scrolls } from '../page.tsx';
import { countOf, formatDuration, formatNumber } from '../../page/formats.ts';
import { DeadLetters } from './dead-letters.tsx';
import { ForeignRecords } from './foreign-records.tsx';
import { isTooSlow, repairOf, SOURCE_NAMES, titleOf, unavailableSources } from './sale-texts.ts';
import styles from './sale.module.css';
import { Services } from './services.tsx';

export function Attention({ sale }: { readonly sale: Sale }) {
  const { query } = useLocation();
  const [resolution, setResolution] = useState<string | null>(null);
  const message = useRef<HTMLParagraphElement>(null);
  // The button that had the focus disappears with its key.
  useLayoutEffect(() => message.current?.focus(), [resolution]);
  const { attention, parked, parkedCount, stuck, crowd } = sale;
  const sources = unavailableSources(sale);
  const hasStuckMoney = (sale.money?.stuck ?? 0) > 0;
  const mayHaveForeign =
    parkedCount > parked.length || parked.some(({ records }) => records.some(({ type }) => type === null));
  const selected = parked.find(({ key }) => key === query['key']) ?? parked[0];
  return (
    <div class={styles['attention']}>
      <section aria-labelledby="attention">
        <h2 id="attention">Needs attention</h2>
        {sources.length + attention.length + parkedCount + stuck === 0 && !hasStuckMoney && !isTooSlow(sale) && (
          <p class="quiet">Nothing is stuck, and there are no dead letters.</p>
        )}
        {crowd !== undefined && (
          <p class="message" role="status">
            A crowd is buying, so captures, refunds, mails and statistics have been waiting for{' '}
            {formatDuration(crowd.delayMs)}. They continue when it has gone, or after {formatDuration(crowd.maxDelayMs)}
            .
          </p>
        )}
        <ul class={styles['items']}>
          {sources.map((source) => (
            <li key={source}>
              <b>{SOURCE_NAMES[source]} does not respond</b>
              <p>{sale.unavailable[source]?.reason}</p>
            </li>
          ))}
          {isTooSlow(sale) && (
            <li>
              <b>A query took too long</b>
              <p>PostgreSQL responds, but this list may be incomplete.</p>
            </li>
          )}
          {attention.map((item) => (
            <li key={`${item.type} ${item.id}`}>
              {item.type === 'payment-failing' || item.type === 'mail-failing' ? (
                <a href={`/orders/${item.id}`}>
                  <b>{titleOf(item)}</b>
                </a>
              ) : (
                <b>{titleOf(item)}</b>
              )}
              <p>
                {item.cause} {item.remedy}
              </p>
            </li>
          ))}
          {hasStuckMoney && (
            <li>
              <b>Money is stuck</b>
              <p>The payments are listed above, each with its cause.</p>
            </li>
          )}
          {stuck > 0 && (
            <li>
              <b>{countOf(stuck, 'seat differs', 'seats differ')} between the copies</b>
              <p>The database decides who has a seat.</p>
            </li>
          )}
          {parked.map(({ key, count, records }) => (
            <li key={key} aria-current={key === selected?.key}>
              <a href={`/sale?${new URLSearchParams({ ...query, key })}`}>
                <b>
                  {countOf(count, 'parked record')} of {key}
                </b>
              </a>
              <p>The first one {records[0]?.type === null ? 'cannot be decoded' : 'could not be stored'}.</p>
            </li>
          ))}
          {parkedCount > parked.length && <li>{countOf(parkedCount - parked.length, 'more key')}</li>}
        </ul>
        {mayHaveForeign && <ForeignRecords onResolved={setResolution} />}
      </section>
      <div>
        {resolution !== null && (
          <p ref={message} class="message" tabIndex={-1}>
            {resolution}
          </p>
        )}
        {selected !== undefined && <DeadLetters key={selected.key} parked={selected} onResolved={setResolution} />}
        <Services sale={sale} />
        {stuck > 0 && <Differences sale={sale} />}
      </div>
    </div>
  );
}

function Differences({ sale: { differences, stuck } }: { readonly sale: Sale }) {
  return (
    <section>
      <h2>Seats that differ</h2>
      <Scrolls label="Seats that differ">
        <table class="rows">
          <thead>
            <tr>
              {['seat', 'log', 'database', 'lock', 'last change', 'repair'].map((name) => (
                <th key={name}>{name}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {differences.map((seat) => (
              <tr key={seat.label}>
                <th scope="row">
                  <b>{seat.place}</b>
                </th>
                <td>{seat.log ?? '?'}</td>
                <td>{seat.database ?? '?'}</td>
                <td>{seat.lock ?? '?'}</td>
                <td>{formatDuration(seat.ageMs)} ago</td>
                <td class="quiet">{repairOf(seat)}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scrolls>
      {stuck > differences.length && <p class="quiet">and {formatNumber(stuck - differences.length)} more</p>}
    </section>
  );
}
