/** The latest sales in the log, the database and the lock. Solid is sold, hatched is held, and dotted is missing. */
import type { ComparedSeat, Sale, SeatCopy } from '@seatlog/contracts';
import { countOf, formatDuration, formatNumber } from '../../page/formats.ts';
import { priceColourNumber } from '../../seat-map/map-theme.ts';
import { isNarrow } from '../../theme/theme.ts';
import { isTooSlow, unavailableSince } from './sale-texts.ts';
import styles from './sale.module.css';

const COPIES = [
  { copy: 'log', name: 'Log', role: 'every sale, in order' },
  { copy: 'database', name: 'Database', role: 'written by the workers' },
  { copy: 'lock', name: 'Lock', role: 'keeps others from the seat' },
] as const;
/** The label of a seat is as wide as this many cells. */
const LABEL_CELLS = 6;

export const colourOf = ({ event }: Sale, price: number): number => priceColourNumber(event.prices.indexOf(price) + 1);

export function ThreeCounts({ sale }: { readonly sale: Sale }) {
  const cells = isNarrow.value ? 20 : 44;
  const seats = sale.latest.slice(-cells);
  const issuedBlocked = sale.statistics?.issuedBlocked ?? 0;
  const slots = Array.from({ length: cells }, (_, index) => seats[index]);
  return (
    <section class={`ruled ${styles['counts']}`} aria-label="Sold seats in the log, the database and the lock">
      <div>
        <p class={styles['caption']}>
          The latest seats in the order of their sale, in the colour of their price. Hatched: held. Dotted: missing.
        </p>
      </div>
      {issuedBlocked > 0 && (
        <div>
          <p>
            These counts leave out {countOf(issuedBlocked, 'blocked seat')} that you have issued. The door and the
            exports count {countOf((sale.sold.database ?? 0) + issuedBlocked, 'ticket')}.
          </p>
        </div>
      )}
      {COPIES.map(({ copy, name, role }) => (
        <div key={copy} role="group" aria-label={name}>
          <div>
            <h2>{name}</h2>
            <p class={styles['caption']}>{role}</p>
          </div>
          {copy === 'log' && sale.building !== null ? (
            <progress
              class={styles['cells']}
              aria-label="Records read"
              value={sale.building.read}
              max={sale.building.of}
            />
          ) : (
            <div class={styles['cells']} aria-hidden="true">
              {slots.map((seat, index) => (
                <i
                  key={index}
                  title={seat?.place}
                  data-state={seat?.[copy]}
                  data-price={seat && colourOf(sale, seat.price)}
                />
              ))}
            </div>
          )}
          <p class={styles['count']}>
            <span class={styles['total']}>{sale.sold[copy] === null ? '?' : formatNumber(sale.sold[copy])}</span>
            <span class={copy in sale.unavailable ? 'bad' : 'quiet'}>{noteOf(sale, copy)}</span>
          </p>
        </div>
      ))}
      <div aria-hidden="true">
        <div class={styles['labels']}>
          {labelled(slots).map((seat, index) => (
            <div key={index}>
              {seat && (
                <span>
                  <b>{seat.place}</b>
                  {formatDuration(Math.max(0, seat.ageMs))}
                </span>
              )}
            </div>
          ))}
        </div>
      </div>
    </section>
  );
}

function noteOf(sale: Sale, copy: SeatCopy): string {
  const { building, stuck, inFlight } = sale;
  if (copy in sale.unavailable || (copy === 'database' && isTooSlow(sale))) return unavailableSince(sale, copy);
  if (copy === 'lock') return 'in Redis, once the row exists';
  if (copy === 'database')
    return stuck + inFlight === 0
      ? 'rows in PostgreSQL'
      : `${formatNumber(stuck)} stuck, ${formatNumber(inFlight)} in flight`;
  return building === null
    ? 'as the seat map has read it'
    : `${formatNumber(building.read)} of ${formatNumber(building.of)} records read`;
}

/** Keeps the seats whose copies differ and the latest seat, as far as their labels fit. */
function labelled(slots: readonly (ComparedSeat | undefined)[]): readonly (ComparedSeat | undefined)[] {
  let next = 0;
  return slots.map((seat, index) => {
    const differs = COPIES.some(({ copy }) => (seat?.[copy] ?? 'sold') !== 'sold');
    if (index < next || !(differs || slots[index + 1] === undefined)) return undefined;
    next = index + LABEL_CELLS;
    return seat;
  });
}
