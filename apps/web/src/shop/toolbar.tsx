import type { Signal } from '@preact/signals';
import type { SeatWish } from '@seatlog/seating-plans';
import type { Basket } from './basket/basket.ts';
import type { Hall } from '../seat-map/hall.ts';
import { SeatSymbol } from '../seat-map/seat-symbol.tsx';
import { Icon } from '../theme/icon.tsx';
import { formatMoney, formatNumber } from '../page/formats.ts';
import { hallTexts as texts } from '../seat-map/hall-texts.ts';
import { Stepper } from './stepper.tsx';
import styles from './toolbar.module.css';

export type HallView = 'map' | 'list';

interface ToolbarProps {
  readonly hall: Hall;
  readonly basket: Basket;
  readonly view: HallView;
  readonly isOnSale: boolean;
  /** The choice of seats to find. It is kept outside, because a phone hides the toolbar while a section is open. */
  readonly choice: Signal<SeatWish>;
  readonly onView: (view: HallView) => void;
  readonly onFind: (wish: SeatWish) => void;
}

/** Minimum number of seats of a hall whose counts need more space. */
const LARGE_HALL = 1500;

export function Toolbar({ hall, basket, view, isOnSale, choice, onView, onFind }: ToolbarProps) {
  return (
    <div class={styles['tools']} data-large={hall.plan.seats >= LARGE_HALL}>
      <div class="choice" role="group" aria-label={texts.view}>
        <button type="button" aria-pressed={view === 'map'} onClick={() => onView('map')}>
          {texts.map}
        </button>
        <button type="button" aria-pressed={view === 'list'} onClick={() => onView('list')}>
          {texts.list}
        </button>
      </div>
      <LiveState hall={hall} />
      <SeatFinder hall={hall} basket={basket} isOnSale={isOnSale} choice={choice} onFind={onFind} />
    </div>
  );
}

/** The live counts, which are also the legend, or why they are not live. */
function LiveState({ hall }: { readonly hall: Hall }) {
  const status = hall.status.value;
  const counts = hall.counts.value;
  const isPaused = status === 'paused';
  if (counts === null) return null;
  if (status === 'lost') {
    return (
      <p class={styles['late']} role="status">
        <b>{texts.lost(hall.updatedAt.value)}</b> {texts.reconnecting}
      </p>
    );
  }
  const entries = { free: counts.free, held: counts.held, sold: counts.sold, yours: hall.yours.value.size };
  return (
    <>
      <ul class={styles['counts']}>
        {(['free', 'held', 'sold', 'yours'] as const).map((look) => (
          <li key={look}>
            <SeatSymbol look={look} />
            <b>{formatNumber(entries[look])}</b> {texts.counts[look]}
          </li>
        ))}
      </ul>
      <button
        type="button"
        class={`button plain small ${styles['pause']}`}
        aria-label={isPaused ? texts.resumeLabel : texts.pauseLabel}
        onClick={() => hall.togglePause()}
      >
        <Icon name={isPaused ? 'play' : 'pause'} />
        {isPaused ? texts.resume : texts.pause}
      </button>
    </>
  );
}

function SeatFinder({ hall, basket, isOnSale, choice, onFind }: Omit<ToolbarProps, 'view' | 'onView'>) {
  const seated = hall.layout.sections.filter(({ isStanding }) => !isStanding);
  const prices = hall.layout.prices.filter((each) => seated.some((section) => section.prices.includes(each)));
  if (seated.length === 0) return null;
  // A change of the event can lower its limit, or remove the chosen price.
  const wish = {
    count: Math.min(choice.value.count, basket.maxSeats),
    price: prices.find((each) => each.price === choice.value.price)?.price,
  };
  const step = (change: number) => {
    choice.value = { ...wish, count: Math.min(basket.maxSeats, Math.max(1, wish.count + change)) };
  };
  return (
    <form
      class={styles['find']}
      onSubmit={(event) => {
        event.preventDefault();
        onFind(wish);
      }}
    >
      <Stepper labels={texts.stepper} value={wish.count} unit={wish.count === 1 ? 'seat' : 'seats'} onStep={step} />
      <span>{texts.together(wish.count)}</span>
      <select
        class="field small"
        aria-label={texts.price}
        value={wish.price ?? ''}
        onChange={({ currentTarget: { value } }) =>
          (choice.value = { ...wish, price: value === '' ? undefined : Number(value) })
        }
      >
        <option value="">{texts.anyPrice}</option>
        {prices.map(({ price: amount }) => (
          <option key={amount} value={amount}>
            {formatMoney({ amount, currency: hall.plan.currency })}
          </option>
        ))}
      </select>
      <button type="submit" class="button small" disabled={!isOnSale}>
        {texts.find}
      </button>
    </form>
  );
}
