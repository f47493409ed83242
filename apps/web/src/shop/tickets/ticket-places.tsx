import { type HallLayout, type LayoutRow, seatFlags } from '@seatlog/seating-plans';
import { hallTexts } from '../../seat-map/hall-texts.ts';
import styles from './ticket-card.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';

/** Section, row and seats get the largest letters up to the first number of characters, and large ones up to the second. */
const MAX_SHORT = 10;
const MAX_MEDIUM = 32;

interface PlacesProps {
  readonly layout: HallLayout;
  readonly seats: readonly number[];
}

interface RowProps extends PlacesProps {
  readonly row: LayoutRow;
}

/**
 * The seats of one row are shown in large letters, and those of several rows as a table. Browsers must not translate the
 * labels, because they have to match the signs in the hall.
 */
export function TicketPlaces({ layout, seats }: PlacesProps) {
  const rows = [...Map.groupBy(seats, (seat) => layout.rowOf(seat))];
  const [first] = rows;
  if (first === undefined) return null;
  if (rows.length === 1) return <OneRow layout={layout} row={first[0]} seats={seats} />;
  const hasRows = rows.some(([row]) => rowLabelOf(row) !== '');
  return (
    <div class={styles['places']}>
      <table>
        <thead>
          <tr>
            <th scope="col">{texts.section}</th>
            {hasRows && <th scope="col">{texts.row}</th>}
            <th scope="col">{texts.seats(seats.length)}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(([row, ofRow]) => (
            <tr key={row.index}>
              <td translate={false}>{row.section.label}</td>
              {hasRows && <td translate={false}>{rowLabelOf(row)}</td>}
              <td>
                {row.section.isStanding ? texts.standingPlaces(ofRow.length) : labelsOf(layout, ofRow)}
                <Flags layout={layout} row={row} seats={ofRow} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function OneRow({ layout, row, seats }: RowProps) {
  const { letter, label, isStanding } = row.section;
  const parts = [
    letter === '' ? [texts.section, label] : [label, letter],
    [texts.row, rowLabelOf(row)],
    isStanding ? [texts.standing, String(seats.length)] : [texts.seats(seats.length), labelsOf(layout, seats)],
  ].filter(([, value]) => value !== '');
  const { length } = parts.map(([, value]) => value).join('');
  return (
    <div
      class={styles['places']}
      data-length={length <= MAX_SHORT ? 'short' : length <= MAX_MEDIUM ? 'medium' : 'long'}
    >
      <dl>
        {parts.map(([name, value], index) => (
          <div key={index}>
            <dt>{name}</dt>
            <dd translate={false}>{value}</dd>
          </div>
        ))}
      </dl>
      <Flags layout={layout} row={row} seats={seats} />
    </div>
  );
}

/** Such as `Restricted view: seats 3, 4`. It names no seats if it concerns all of them. */
function Flags({ layout, row, seats }: RowProps) {
  return seatFlags.map((flag) => {
    const flagged = seats.filter((seat) => layout.flagsOf(seat).includes(flag));
    const isAll = flagged.length === seats.length || row.section.isStanding;
    return (
      flagged.length > 0 && (
        <p key={flag} class={styles['flag']}>
          {hallTexts.flags[flag]}
          {!isAll && `: ${texts.seats(flagged.length).toLowerCase()} ${labelsOf(layout, flagged)}`}
        </p>
      )
    );
  });
}

function rowLabelOf({ label, section }: LayoutRow): string {
  return section.isStanding ? '' : label;
}

function labelsOf(layout: HallLayout, seats: readonly number[]): string {
  return seats.map((seat) => layout.labelOf(seat)).join(', ');
}
