/** What the basket tells the visitor about their last change. */
import type { Hall } from '../../seat-map/hall.ts';
import { SeatSymbol } from '../../seat-map/seat-symbol.tsx';
import { isBasketWanted } from '../../seat-map/to-basket.tsx';
import { useIsSlow } from '../tickets/use-is-slow.ts';
import { noticeTexts as texts } from './notice-texts.ts';
import styles from './basket-panel.module.css';
import type { Basket, BasketNotice } from './basket.ts';
import { describeRefusal } from './refusal-texts.ts';

/** The seat map can show the visitor's own hold for this long after its end. */
const MAP_DELAY_MS = 2000;

interface NoticeProps {
  readonly hall: Hall;
  readonly basket: Basket;
  readonly notice: BasketNotice;
}

export function Notice({ hall, basket, notice }: NoticeProps) {
  const { layout } = hall;
  switch (notice.type) {
    case 'taken': {
      const { alternative, seats } = notice;
      if (alternative !== null) hall.watchRow(layout.rowOf(alternative).index);
      return (
        <p class={styles['notice']}>
          <SeatSymbol look="held" />
          <span>
            {texts.taken(layout, seats)}{' '}
            {alternative !== null && hall.lookOf(alternative) === 'free' && (
              <button type="button" class="link" data-leaves onClick={() => basket.toggle(alternative)}>
                {texts.take(layout, alternative, seats[0] ?? alternative)}
              </button>
            )}
          </span>
        </p>
      );
    }
    case 'replaced': {
      const seatIds = notice.seats.map((seat) => layout.seatIdOf(seat));
      return (
        <p class={styles['notice']}>
          <span>
            {texts.replaced(texts.places(layout, seatIds))}{' '}
            <button type="button" class="link" data-leaves onClick={() => basket.takeBack(notice.seats)}>
              {texts.takeBack}
            </button>{' '}
            {!notice.isTogether && texts.apart}
          </span>
        </p>
      );
    }
    case 'expired':
    case 'removed':
      return <GoneSeats hall={hall} basket={basket} notice={notice} />;
    case 'full':
      return <p class={styles['notice']}>{texts.full(basket.maxSeats)}</p>;
    case 'none-found':
    case 'withdrawn':
      return <p class={styles['notice']}>{notice.text}</p>;
    case 'apart':
      return <p class={styles['notice']}>{texts.apart}</p>;
    case 'limit':
      return <p class={styles['notice']}>{texts.limit(notice.problem)}</p>;
    case 'unheld':
      return <p class={styles['notice']}>{texts.unheld(layout, notice.seats)}</p>;
    case 'refused':
      return <p class="message alarm">{describeRefusal(notice.problem)}</p>;
    case 'busy':
      return <p class="message">{texts.busy}</p>;
    case 'unreachable':
      return <p class="message">{texts.unreachable}</p>;
  }
}

interface GoneSeatsProps extends NoticeProps {
  readonly notice: Extract<BasketNotice, { readonly type: 'expired' | 'removed' }>;
}

/** Lists the seats that have left the basket, and which of them are still available. */
function GoneSeats({ hall, basket, notice: { type, seats } }: GoneSeatsProps) {
  const { layout } = hall;
  for (const seat of seats) hall.watchRow(layout.rowOf(seat).index);
  const free = seats.filter((seat) => hall.lookOf(seat) === 'free');
  const isMapCurrent = useIsSlow(hall.isReady, MAP_DELAY_MS);
  const stateOf = (seat: number): string => {
    if (free.includes(seat)) return texts.stillFree;
    return isMapCurrent || hall.lookOf(seat) === 'sold' ? texts.gone : texts.checking;
  };
  const holdAgain = (): void => {
    basket.holdAgain(seats);
    // A low screen closes the sheet of an empty basket, which would hide the focus when the seats return.
    isBasketWanted.value = true;
  };
  return (
    <div class={`message ${type === 'expired' ? 'alarm' : ''} ${styles['expired']}`}>
      <b>{texts[type]}</b>
      <ul>
        {seats.map((seat) => (
          <li key={seat}>
            {texts.place(layout, seat)}: {stateOf(seat)}
          </li>
        ))}
      </ul>
      {seats.some((seat) => hall.lookOf(seat) === 'sold') && <p>{texts.ifPaid}</p>}
      {free.length > 0 && (
        <button type="button" class="button" data-leaves onClick={holdAgain}>
          {texts.holdAgain}
        </button>
      )}
    </div>
  );
}
