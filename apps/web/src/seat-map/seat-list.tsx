/** The same seats as a list: one line per row. Adjacent free seats form a group. */
import type { Signal } from '@preact/signals';
import { groupSeats, type LayoutRow, type LayoutSection } from '@seatlog/seating-plans';
import { useEffect, useRef } from 'preact/hooks';
import { hallTexts as texts } from './hall-texts.ts';
import { Icon } from '../theme/icon.tsx';
import type { Hall } from './hall.ts';
import { colourOfSection, priceColourNumber } from './map-theme.ts';
import styles from './seat-list.module.css';
import { SeatSymbol } from './seat-symbol.tsx';
import { ToBasket } from './to-basket.tsx';

interface SeatListProps {
  readonly hall: Hall;
  /** Index of the section whose rows are shown. */
  readonly openSection: Signal<number | null>;
  readonly onToggle: (seat: number) => void;
}

/** Scrolls to the visitor's seats whenever a search has `found` new ones. */
export function SeatList({
  hall,
  openSection,
  found,
  onToggle,
}: SeatListProps & { readonly found: readonly number[] }) {
  const list = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (found.length > 0) list.current?.querySelector(':checked')?.scrollIntoView({ block: 'center' });
  }, [found]);
  return (
    <div ref={list} class={styles['list']}>
      {hall.layout.sections
        .filter(({ isStanding }) => !isStanding)
        .map((section) => (
          <Section key={section.name} hall={hall} section={section} openSection={openSection} onToggle={onToggle} />
        ))}
    </div>
  );
}

function Section({ hall, section, openSection, onToggle }: SeatListProps & { readonly section: LayoutSection }) {
  const isOpen = openSection.value === section.index;
  const price = texts.sectionPrice(hall.layout, section);
  return (
    <section class={styles['section']} data-price={colourOfSection(section)}>
      <h2>
        <button
          type="button"
          aria-expanded={isOpen}
          onClick={() => (openSection.value = isOpen ? null : section.index)}
        >
          <b>{section.letter}</b>
          <span>{section.label}</span>
          <small>{hall.isReady && texts.available(hall.freeSeats.value[section.index] ?? 0)}</small>
          <b class={styles['price']}>{price}</b>
          <Icon name={isOpen ? 'up' : 'down'} />
        </button>
      </h2>
      {isOpen && (
        <ul>
          {section.rows.map((row) => (
            <Row key={row.order} hall={hall} row={row} isReady={hall.isReady} onToggle={onToggle} />
          ))}
        </ul>
      )}
    </section>
  );
}

interface RowProps {
  readonly hall: Hall;
  readonly row: LayoutRow;
  /** False until the states of the seats are known. */
  readonly isReady: boolean;
  readonly onToggle: (seat: number) => void;
}

function Row({ hall, row, isReady, onToggle }: RowProps) {
  // Seats that are taken while the row is on screen stay, crossed out, so that the others do not move.
  const shown = useRef(new Set<string>());
  hall.watchRow(row.index);
  const isFree = (seat: number) => hall.lookOf(seat) === 'free';
  const free = groupSeats(row.blocks, isFree);
  const groups = groupSeats(row.blocks, (seat) => {
    const seatId = hall.layout.seatIdOf(seat);
    if (isFree(seat) || hall.lookOf(seat) === 'yours') shown.current.add(seatId);
    return shown.current.has(seatId);
  });
  const together = Math.max(0, ...free.map((group) => group.length));
  const prices = row.section.prices.filter((each) =>
    groups.flat().some((seat) => hall.layout.priceClassOf(seat) === each),
  );
  return (
    <li>
      <b>{texts.row(row.label)}</b>
      <small>
        {isReady && texts.rowSummary(hall.count(row.seats), together)}
        {row.section.prices.length > 1 &&
          prices.map((each) => (
            <b key={each.rank} data-price={priceColourNumber(each.rank)}>
              {texts.money(hall.layout, each.price)}
            </b>
          ))}
      </small>
      <div class={styles['groups']}>
        {groups.map((group) => (
          <span key={hall.layout.seatIdOf(group[0] ?? 0)}>
            {group.map((seat) => (
              <Seat key={hall.layout.seatIdOf(seat)} hall={hall} seat={seat} onToggle={onToggle} />
            ))}
          </span>
        ))}
      </div>
    </li>
  );
}

function Seat({ hall, seat, onToggle }: Pick<RowProps, 'hall' | 'onToggle'> & { readonly seat: number }) {
  const look = hall.lookOf(seat);
  const isTaken = look !== 'free' && look !== 'yours';
  const { layout } = hall;
  return (
    <>
      <label data-price={priceColourNumber(layout.priceClassOf(seat)?.rank ?? 1)}>
        <input
          type="checkbox"
          checked={look === 'yours'}
          aria-disabled={isTaken}
          aria-label={texts.seat(layout, seat, look)}
          onChange={(event) => {
            onToggle(seat);
            // The basket may have refused the seat.
            event.currentTarget.checked = hall.lookOf(seat) === 'yours';
          }}
        />
        <span>
          {layout.labelOf(seat)}
          {layout.flagsOf(seat).map((flag) => (
            <SeatSymbol key={flag} look="free" flag={flag} />
          ))}
        </span>
      </label>
      {look === 'yours' && <ToBasket />}
    </>
  );
}
