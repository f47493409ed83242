/** What the changes did (L12), and which orders they lost (L13). */
import type { ControlRoom } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { Table } from '../cluster/table.tsx';
import { countOf, formatNumber, formatTime } from '../../page/formats.ts';
import { lossOf, moneyOf, reasonName } from './control-texts.ts';
import styles from './control.module.css';
import { effectOf } from './effect-texts.ts';

const FIRST_ROWS = 5;

export function Changes({ room }: { readonly room: ControlRoom }) {
  const reasons = Object.entries(room.explanations).filter(([reason, text]) => text !== reason);
  return (
    <section class={`ruled ${styles['changes']}`} aria-label="Changes">
      <h2>Changes</h2>
      {room.marks.length === 0 && (
        <p class="quiet">
          Try this during a spike: set the work per seat to 100 ms, and add workers until the backlog shrinks. Or set
          acks to 1 and click <i>Hold, then kill</i>.
        </p>
      )}
      <ol>
        {room.marks.toReversed().map((mark) => (
          <li key={mark.id}>
            <span class={styles['number']} data-type={mark.type}>
              {mark.id}
            </span>
            <p>
              <b>{mark.text}.</b>{' '}
              {mark.lost !== null && <span class={mark.lost === 0 ? 'fine' : 'bad'}>{lossOf(mark)} </span>}
              {effectOf(mark, room)}
            </p>
            <time class="quiet">{formatTime(mark.at)}</time>
          </li>
        ))}
      </ol>
      {reasons.length > 0 && (
        <p class="quiet">{reasons.map(([reason, text]) => `“${reasonName(reason)}” means that ${text}.`).join(' ')}</p>
      )}
    </section>
  );
}

export function LostOrders({ lost, lostCount }: Pick<ControlRoom, 'lost' | 'lostCount'>) {
  const [showsAll, setShowsAll] = useState(false);
  return (
    <section class={`ruled ${styles['changes']}`} aria-label="Lost orders" id="lost">
      <h2>{lostCount === 0 ? 'No lost orders' : countOf(lostCount, 'lost order')}</h2>
      <p class="quiet">
        {lostCount === 0
          ? 'An order of a spike appears here if the shop has accepted it, but the log does not have it. An order that waits in the log is not lost.'
          : 'The shop accepted them, but no surviving broker has them, so these buyers get no ticket. Only confirmed orders are charged, and the workers release reserved money after about half a minute.'}
      </p>
      {lostCount > 0 && (
        <Table label="Lost orders" columns={['accepted', 'acks', 'event', 'seat', 'money', 'order']}>
          {lost
            .toReversed()
            .slice(0, showsAll ? undefined : FIRST_ROWS)
            .map((order) => (
              <tr key={order.orderId}>
                <td class="quiet">{formatTime(order.acceptedAt)}</td>
                <td>{order.acks ?? '?'}</td>
                <td>{order.eventName}</td>
                <td>{order.place}</td>
                <td>{moneyOf(order)}</td>
                <td class="quiet">
                  <code>{order.orderId}</code>
                </td>
              </tr>
            ))}
        </Table>
      )}
      {lost.length > FIRST_ROWS && (
        <button type="button" class="link" onClick={() => setShowsAll(!showsAll)}>
          {showsAll
            ? 'Show fewer'
            : `Show ${lost.length < lostCount ? 'the latest' : 'all'} ${formatNumber(lost.length)}`}
        </button>
      )}
    </section>
  );
}
