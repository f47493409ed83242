import type { OfferedSeat } from '@seatlog/contracts';
import { type SeatFlag, seatFlags } from '@seatlog/seating-plans';
import { formatNumber } from '../../page/formats.ts';
import { flagSigns } from '../../seat-map/seat-shapes.ts';
import styles from './box-office.module.css';

const STATES = { free: 'on sale', blocked: 'blocked', held: 'held by a buyer', sold: 'sold' } as const;
const FLAGS: Readonly<Record<SeatFlag, string>> = {
  wheelchair: 'wheelchair place',
  companion: 'companion seat',
  'restricted-view': 'restricted view',
};

/** Such as `Stalls, row A, seat 2 (wheelchair place)`. */
export function describeOffered({ place, flags }: OfferedSeat): string {
  return flags === undefined ? place : `${place} (${flags.map((flag) => FLAGS[flag]).join(', ')})`;
}

interface SeatButtonsProps {
  readonly seats: readonly OfferedSeat[];
  readonly chosen: readonly OfferedSeat[];
  readonly onToggle: (seat: OfferedSeat) => void;
}

export function SeatButtons({ seats, chosen, onToggle }: SeatButtonsProps) {
  const isChosen = ({ seatId }: OfferedSeat): boolean => chosen.some((seat) => seat.seatId === seatId);
  if (seats[0]?.label === '')
    return <StandingRoom seats={seats.filter((seat) => !isChosen(seat))} onToggle={onToggle} />;
  const rows = new Map<string, OfferedSeat[]>();
  for (const seat of seats) rows.set(seat.row, [...(rows.get(seat.row) ?? []), seat]);
  return (
    <>
      <p class={styles['legend']}>
        {Object.entries(STATES).map(([state, name]) => (
          <span key={state}>
            <i data-state={state} /> {name}
          </span>
        ))}
        {seatFlags
          .filter((flag) => seats.some(({ flags }) => flags?.includes(flag)))
          .map((flag) => (
            <span key={flag}>
              <FlagSign flag={flag} /> {FLAGS[flag]}
            </span>
          ))}
      </p>
      <div class={styles['seats']}>
        {Array.from(rows, ([row, ofRow]) => (
          <div key={row}>
            <b>{row}</b>
            <div>
              {ofRow.map((seat) => (
                <button
                  key={seat.seatId}
                  type="button"
                  data-state={seat.state}
                  aria-label={`${describeOffered(seat)}, ${STATES[seat.state]}`}
                  aria-pressed={isChosen(seat)}
                  disabled={(seat.state === 'held' || seat.state === 'sold') && !isChosen(seat)}
                  onClick={() => onToggle(seat)}
                >
                  {seat.label}
                  {seat.flags?.map((flag) => (
                    <FlagSign key={flag} flag={flag} />
                  ))}
                </button>
              ))}
            </div>
          </div>
        ))}
      </div>
    </>
  );
}

function FlagSign({ flag }: { readonly flag: SeatFlag }) {
  const { path, line } = flagSigns[flag];
  return (
    <svg class={styles['sign']} viewBox="-7 -7 14 14" aria-hidden="true">
      <path d={path} stroke-width={line} />
    </svg>
  );
}

/** Takes places from the end, where they are least likely to meet those of online buyers. */
function StandingRoom({ seats, onToggle }: Omit<SeatButtonsProps, 'chosen'>) {
  const buttons = (['free', 'blocked'] as const).flatMap((state) => {
    const left = seats.filter((seat) => seat.state === state);
    const next = left.at(-1);
    if (next === undefined) return [];
    return (
      <button key={state} type="button" class="button" onClick={() => onToggle(next)}>
        Add a place ({formatNumber(left.length)} {STATES[state]})
      </button>
    );
  });
  return <p class={styles['buttons']}>{buttons.length > 0 ? buttons : 'No place is left.'}</p>;
}
