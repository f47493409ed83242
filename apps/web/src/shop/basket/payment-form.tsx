import { useSignal } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { settings } from '../settings.ts';
import { hallTexts } from '../../seat-map/hall-texts.ts';
import type { Hall } from '../../seat-map/hall.ts';
import type { Basket } from './basket.ts';
import { type CardField, StripeCard, TestCards } from './card-fields.tsx';
import { beginOrder, ContactFields, enteredFields } from './contact-fields.tsx';
import { DoubtNotice, hasDoubt } from './doubt.tsx';
import { MoveNotice } from './move-notice.tsx';
import { abandon, pay } from './payment-attempt.ts';
import styles from './payment-form.module.css';
import { paymentTexts as texts } from './payment-texts.ts';
import type { Payment, PaymentState } from './payment.ts';
import { SaleTerms } from './sale-terms.tsx';
import { readAttempt } from './saved-attempt.ts';

interface PaymentFormProps {
  readonly hall: Hall;
  readonly basket: Basket;
  readonly payment: Payment;
  /** Formatted total. */
  readonly amount: string;
  /** Whether the sheet of a narrow screen is open. */
  readonly isOpen: boolean;
}

/** On such a screen, the pay button stays in view. */
const HIGH_SCREEN = '(height >= 480px)';
/** This much of the card form stays above that button. All of Stripe's form would push the contact fields out of view. */
const CARD_PEEK_PX = 80;

export function PaymentForm({ hall, basket, payment, amount, isOpen }: PaymentFormProps) {
  const form = useRef<HTMLFormElement>(null);
  const card = useRef<CardField>(null);
  const { stripe, challenges = false } = settings.value ?? {};
  // A test event is never paid with a real card.
  const { test: isTestEvent = false, requireContact = false } = hall.plan;
  const total = { amount: basket.total.value, currency: basket.currency };
  const isFree = total.amount === 0;
  const state = payment.state.value;
  const problem = state.type === 'ready' ? state.problem : null;
  const invalidField = problem?.issues?.[0]?.field;
  const isHeld = (basket.timer.secondsLeft.value ?? 0) > 0;
  const isInDoubt = hasDoubt(hall.plan.eventId);

  useLayoutEffect(() => beginOrder(hall.plan.eventId, basket.seatIds), [hall, basket]);
  const seats = basket.seats.value.join();
  useLayoutEffect(() => payment.forgetProblem(), [payment, seats]);

  // Many seats push the contact fields out of view, and with them the pay button, which never covers them.
  const decision = useRef<HTMLDivElement>(null);
  const count = basket.seats.value.length;
  const previousCount = useRef(0);
  useLayoutEffect(() => {
    // A buyer who removes seats is looking at their list.
    if (count >= previousCount.current && matchMedia(HIGH_SCREEN).matches) revealPinned(decision.current);
    previousCount.current = count;
  }, [isOpen, count, hall]);

  // The pay button disappears while the outcome is unknown. Whatever scrolls after an outcome is a layout effect here, so
  // that it runs before the panel scrolls to the message. Other effects of two components have no fixed order.
  const hadOutcome = useRef(true);
  useLayoutEffect(() => {
    const field = form.current?.elements.namedItem(invalidField ?? '') as HTMLElement | null | undefined;
    if (state.type === 'ready' && !hadOutcome.current) (field ?? card.current)?.focus();
    hadOutcome.current = state.type === 'ready';
  }, [state, invalidField]);

  // The pay button stays in view, so it can cover a card that is incomplete or declined.
  const [incompleteCards, setIncompleteCards] = useState(0);
  const showCard = () => form.current?.scrollIntoView({ block: 'end' });
  useEffect(() => {
    if (incompleteCards > 0) showCard();
  }, [incompleteCards]);
  useLayoutEffect(() => {
    if (problem?.code === 'PAYMENT_DECLINED') showCard();
  }, [problem]);
  const readToken = async (): Promise<string | null> => {
    const token = (await card.current?.readToken()) ?? null;
    if (token === null) setIncompleteCards((count) => count + 1);
    return token;
  };

  return (
    <form
      ref={form}
      class={styles['pay']}
      aria-label={texts.payment}
      onSubmit={(event) => {
        event.preventDefault();
        void pay(payment, enteredFields(), readToken);
      }}
    >
      <p class={styles['total']}>
        <span>{texts.total}</span>
        <b>{amount}</b>
      </p>
      <ContactFields isRequired={requireContact} isDisabled={state.type !== 'ready'} invalidField={invalidField} />

      <div class={styles['belowContact']}>
        {!isFree &&
          (stripe === undefined || isTestEvent ? (
            <TestCards
              field={card}
              hasChallenges={challenges}
              isDisabled={state.type !== 'ready'}
              describedBy={problem === null ? undefined : 'problem'}
            />
          ) : (
            <StripeCard field={card} settings={stripe} total={total} />
          ))}
        <div ref={decision} class={styles['decision']}>
          <MoveNotice hall={hall} from={basket.schedule.value} />
          <SaleTerms hall={hall} isFree={isFree} />
          {problem !== null && (
            <p class="message alarm" id="problem" role="alert">
              {texts.problem(problem, isHeld, isInDoubt)}
            </p>
          )}
          {isInDoubt && <DoubtNotice />}
          <NextStep basket={basket} payment={payment} amount={amount} isHeld={isHeld} isInDoubt={isInDoubt} />
        </div>
      </div>
    </form>
  );
}

interface NextStepProps extends Pick<PaymentFormProps, 'basket' | 'payment' | 'amount'> {
  readonly isHeld: boolean;
  readonly isInDoubt: boolean;
}

/** The pay button, or what replaces it while an attempt has no outcome. */
function NextStep({ basket, payment, amount, isHeld, isInDoubt }: NextStepProps) {
  const state = payment.state.value;
  if (state.type === 'unfinished') return <Unfinished payment={payment} />;
  if (state.type === 'waiting')
    return <Waiting state={state} isHeld={isHeld} isInDoubt={isInDoubt} onStop={() => payment.stop()} />;
  const isSending = state.type === 'sending';
  const isFree = basket.total.value === 0;
  return (
    <>
      {!isSending && state.wasStopped === true && !isInDoubt && (
        <p class="message" role="status">
          {texts.stopped}
        </p>
      )}
      <div class={styles['actions']}>
        {/* Not disabled while sending, because the button has the focus. */}
        <button type="submit" class="button main large" aria-describedby="terms" aria-disabled={isSending}>
          {isFree ? (isSending ? texts.booking : texts.book) : isSending ? texts.paying : texts.pay(amount)}
        </button>
        {isHeld && basket.timer.extensionsLeft.value > 0 && (
          <button type="button" class="button large" aria-disabled={isSending} onClick={() => void basket.extend()}>
            {texts.extend}
          </button>
        )}
      </div>
    </>
  );
}

/** Scrolls just far enough to show all of an element that is pinned to the bottom of the basket, and the card above it. */
function revealPinned(element: HTMLElement | null): void {
  if (element === null) return;
  for (let parent = element.parentElement; parent?.closest('aside'); parent = parent.parentElement) {
    const edge = parent.getBoundingClientRect().bottom - Number.parseFloat(getComputedStyle(parent).paddingBottom);
    parent.scrollTop += Math.max(0, element.getBoundingClientRect().bottom - edge);
    const card = element.previousElementSibling?.getBoundingClientRect();
    const cardEnd = card === undefined ? -Infinity : Math.min(card.bottom, card.top + CARD_PEEK_PX);
    parent.scrollTop += Math.max(0, cardEnd - element.getBoundingClientRect().top);
  }
}

interface WaitingProps {
  readonly state: Extract<PaymentState, { readonly type: 'waiting' }>;
  readonly isHeld: boolean;
  readonly isInDoubt: boolean;
  readonly onStop: () => void;
}

/** Replaces the pay button, and takes its focus, until the same request has been repeated. */
function Waiting({ state, isHeld, isInDoubt, onStop }: WaitingProps) {
  const message = useRef<HTMLDivElement>(null);
  useEffect(() => message.current?.focus({ preventScroll: true }), []);
  const { title, hint } = texts.waiting(state.failure, isHeld, isInDoubt, state.code);
  return (
    <>
      <div ref={message} class="message" role="status" tabIndex={-1}>
        <b>{title}</b>
        <br />
        {hint}
        {state.failure === 'busy' && <Countdown key={state} seconds={Math.ceil(state.retryAfterMs / 1000)} />}
      </div>
      {(state.failure === 'retry' || state.failure === 'busy') && (
        // The second click of a double click on the pay button can land here.
        <button type="button" class="button" onClick={({ detail }) => detail < 2 && onStop()}>
          {texts.stop}
        </button>
      )}
    </>
  );
}

/** Replaces the pay button if the buyer returns to an order whose outcome is unknown. */
function Unfinished({ payment }: Pick<PaymentFormProps, 'payment'>) {
  const total = readAttempt(payment.eventId)?.request.expectedTotal;
  return (
    <>
      <p class="message" role="status">
        <b>{texts.unfinished}</b>
        <br />
        {texts.unfinishedHint(total)}
      </p>
      <div class={styles['actions']}>
        <button type="button" class="button main large" onClick={() => payment.resume()}>
          {texts.resume}
        </button>
        <button type="button" class="button large" onClick={() => abandon(payment)}>
          {texts.abandon}
        </button>
      </div>
    </>
  );
}

function Countdown({ seconds }: { readonly seconds: number }) {
  const left = useSignal(seconds);
  useEffect(() => {
    const timer = setInterval(() => (left.value = Math.max(0, left.value - 1)), 1000);
    return () => clearInterval(timer);
  }, [left]);
  return <span aria-hidden="true"> {hallTexts.nextTry(left.value)}</span>;
}
