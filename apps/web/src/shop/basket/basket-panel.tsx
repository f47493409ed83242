/** The basket and the payment: a column next to the map, and a bar at the bottom of phones that opens into a sheet. */
import { computed, useSignal, useSignalEffect, type Signal } from '@preact/signals';
import type { HallLayout } from '@seatlog/seating-plans';
import type { RefObject } from 'preact';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import type { Hall } from '../../seat-map/hall.ts';
import type { Sale } from '../sale-window.ts';
import { formatMoney } from '../../page/formats.ts';
import { hallTexts as texts } from '../../seat-map/hall-texts.ts';
import { isBasketWanted } from '../../seat-map/to-basket.tsx';
import { focusHeading } from '../../page/use-title.ts';
import { Icon } from '../../theme/icon.tsx';
import styles from './basket-panel.module.css';
import type { Basket, BasketNotice } from './basket.ts';
import { formatCountdown } from './countdown.ts';
import { DoubtNotice, hasDoubt } from './doubt.tsx';
import { Notice } from './notice.tsx';
import { PaymentForm } from './payment-form.tsx';
import { paymentTexts } from './payment-texts.ts';
import type { Payment, PaymentState } from './payment.ts';

/** On such a screen, the open sheet covers the seats. */
const LOW_SCREEN = '(width < 900px) and (height < 480px)';

interface BasketPanelProps {
  readonly hall: Hall;
  readonly basket: Basket;
  readonly payment: Payment;
  readonly hasHolds: boolean;
  readonly sale: Sale;
}

export function BasketPanel({ hall, basket, payment, hasHolds, sale }: BasketPanelProps) {
  const region = useRef<HTMLElement>(null);
  const hasFocusLeft = useRef(false);
  const paying = payment.state.value;
  const isOnSale = sale.state.value === 'open';
  const { seats, notice, secondsLeft } = contentsOf(basket, paying, isOnSale);
  const [challenge] = basket.challenges.value;
  const isInDoubt = hasDoubt(hall.plan.eventId);
  // A doubt replaces the hint to choose seats, but not the reason why none are on sale.
  const isEmpty = seats.length === 0 && notice === null && challenge === undefined && !(isInDoubt && isOnSale);
  const isOpen = useSheet(region, seats.length > 0, paying.type);
  const amount = formatMoney({ amount: basket.total.value, currency: hall.plan.currency });
  useEffect(() => {
    if (notice !== null && document.activeElement === document.body) hasFocusLeft.current = true;
  }, [notice]);
  // The button that had the focus may have disappeared. On phones, the whole panel may have.
  useEffect(() => {
    if (!hasFocusLeft.current) return;
    hasFocusLeft.current = false;
    region.current?.focus({ preventScroll: true });
    if (document.activeElement !== region.current) focusHeading();
  });
  useEffect(() => {
    if (paying.type !== 'sending') showLastMessage(region.current?.parentElement);
  }, [paying.type]);
  return (
    <div
      class={styles['panel']}
      data-open={isOpen.value || seats.length === 0}
      data-empty={isEmpty && isOnSale}
      onClick={(event) => {
        if ((event.target as HTMLElement).closest('[data-leaves]') !== null) hasFocusLeft.current = true;
      }}
    >
      {secondsLeft !== null && <TimeBar share={secondsLeft / basket.timer.totalSeconds.value} />}
      {seats.length > 0 && (
        <div class={styles['summary']}>
          <button type="button" aria-expanded={isOpen} onClick={() => (isOpen.value = !isOpen.value)}>
            <Icon name={isOpen.value ? 'down' : 'up'} />
            <span>
              <b>{texts.summary(hall.layout, seats, amount)}</b>
              {secondsLeft !== null && <small>{texts.heldForTime(secondsLeft)}</small>}
            </span>
          </button>
          {!isOpen.value && (
            <button type="button" class="button main" data-leaves onClick={() => (isOpen.value = true)}>
              {basket.total.value === 0 ? texts.continue : texts.payShort}
            </button>
          )}
        </div>
      )}
      <section ref={region} class={styles['basket']} aria-labelledby="basket" tabIndex={-1}>
        <header>
          <h2 id="basket">{texts.basket}</h2>
          {secondsLeft !== null && (
            <p>
              {texts.heldFor} <b>{formatCountdown(secondsLeft)}</b>
            </p>
          )}
        </header>
        {secondsLeft !== null && <TimeBar share={secondsLeft / basket.timer.totalSeconds.value} />}
        {isEmpty && <Hint hall={hall} basket={basket} payment={payment} hasHolds={hasHolds} sale={sale} />}
        <Seats layout={hall.layout} basket={basket} seats={seats} />
        {isInDoubt && seats.length === 0 && <DoubtNotice />}
        {notice !== null && <Notice hall={hall} basket={basket} notice={notice} />}
        {challenge !== undefined && (
          <p class="message">
            {texts.openChallenge}{' '}
            <a href={`/hall/${hall.plan.eventId}/payment/${challenge}`}>{texts.continueChallenge}</a>
          </p>
        )}
      </section>
      {seats.length > 0 && (
        <PaymentForm hall={hall} basket={basket} payment={payment} amount={amount} isOpen={isOpen.value} />
      )}
    </div>
  );
}

interface Contents {
  readonly seats: readonly number[];
  readonly notice: BasketNotice | null;
  readonly secondsLeft: number | null;
}

function contentsOf(basket: Basket, paying: PaymentState, isOnSale: boolean): Contents {
  // Nothing can be paid outside the sale, but a payment that has begun still gets its outcome.
  if (!isOnSale && paying.type === 'ready') return { seats: [], notice: null, secondsLeft: null };
  // The order keeps its seats while the bank works, also beyond the hold of the basket.
  const secondsLeft = paying.type === 'waiting' && paying.failure === 'bank' ? null : basket.timer.secondsLeft.value;
  return { seats: basket.seats.value, notice: basket.notice.value, secondsLeft };
}

/** What an empty basket says. A payment that came too late for the sale keeps its outcome. */
function Hint({ hall, basket, payment, hasHolds, sale }: BasketPanelProps) {
  const hint = useMemo(
    () => computed(() => texts.shortage(hall.counts.value) ?? texts.hint(hall.layout, hasHolds, basket.maxSeats)),
    [hall, hasHolds, basket],
  );
  if (sale.state.value === 'open') return <p class={styles['hint']}>{hint}</p>;
  const paying = payment.state.value;
  const problem = paying.type === 'ready' && paying.problem?.code.startsWith('SALE_') ? paying.problem : null;
  return (
    <p class={styles['hint']}>
      {problem === null ? sale.reason : paymentTexts.problem(problem, false, hasDoubt(hall.plan.eventId))}
    </p>
  );
}

interface SeatsProps {
  readonly layout: HallLayout;
  readonly basket: Basket;
  readonly seats: readonly number[];
}

function Seats({ layout, basket, seats }: SeatsProps) {
  return (
    <ul>
      {seats.map((seat) => (
        <li key={layout.seatIdOf(seat)}>
          <span>
            {texts.place(layout, seat)}
            {layout.flagsOf(seat).length > 0 && <small> ({texts.flagsOf(layout, seat).join(', ')})</small>}
          </span>
          <span>{formatMoney({ amount: basket.priceOf(seat), currency: layout.plan.currency })}</span>
          <button
            type="button"
            class="button plain small icon"
            aria-label={texts.remove(layout, seat)}
            data-leaves
            disabled={basket.isLocked.value}
            onClick={() => basket.toggle(seat)}
          >
            <Icon name="close" />
          </button>
        </li>
      ))}
    </ul>
  );
}

/** On an enlarged page, only a part of the panel is in view. The buyer would miss the result of a payment. */
function showLastMessage(panel: Element | null | undefined): void {
  const messages = panel?.querySelectorAll(`.message, .${styles['notice']}`) ?? [];
  // Without a message, the card is incomplete, and has the focus.
  ([...messages].at(-1) ?? panel?.querySelector(':focus'))?.scrollIntoView({ block: 'nearest' });
}

/** Returns whether the sheet of a narrow screen is open. */
function useSheet(
  region: RefObject<HTMLElement | null>,
  hasSeats: boolean,
  step: PaymentState['type'],
): Signal<boolean> {
  const isOpen = useSignal(false);
  const isWaiting = step === 'waiting' || step === 'unfinished';
  // A closed sheet would hide each step of a payment, and offer to pay again. It opens in this render, because effects
  // move the focus into it.
  const shownStep = useRef('ready');
  if (shownStep.current !== step) isOpen.value = true;
  shownStep.current = step;
  // Otherwise the next seat would open the whole sheet, with its pay button, under the finger.
  useEffect(() => {
    if (!isWaiting && !hasSeats) isOpen.value = false;
  }, [step, isWaiting, hasSeats, isOpen]);
  useEffect(() => {
    const uncover = ({ target }: FocusEvent): void => {
      const isBehind = (target as Element).closest('aside, dialog') === null;
      if (isBehind && !isWaiting && matchMedia(LOW_SCREEN).matches) isOpen.value = false;
    };
    document.addEventListener('focusin', uncover);
    return () => document.removeEventListener('focusin', uncover);
  }, [isWaiting, isOpen]);
  useSignalEffect(() => {
    if (!isBasketWanted.value) return;
    isBasketWanted.value = false;
    isOpen.value = true;
    region.current?.focus();
  });
  return isOpen;
}

function TimeBar({ share }: { readonly share: number }) {
  return <div class={styles['time']} style={`--left:${Math.min(100, 100 * share)}%`} />;
}
