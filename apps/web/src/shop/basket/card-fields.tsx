/** The two ways to enter a card: a list of test cards, and Stripe's Payment Element. */
import { useSignal } from '@preact/signals';
import type { Money } from '@seatlog/contracts';
import type { Ref } from 'preact';
import { useEffect, useImperativeHandle, useRef } from 'preact/hooks';
import { backOff } from '../../page/reload.ts';
import { cards } from '../cards.ts';
import styles from './payment-form.module.css';
import { paymentTexts as texts } from './payment-texts.ts';
import { mountPaymentElement, type PaymentElement, type StripeSettings } from './stripe.ts';

export interface CardField {
  /** Returns null if the input is incomplete. The field then says why. */
  readToken(): Promise<string | null>;
  /** Does not scroll, so that the result of the payment stays in view. */
  focus(): void;
}

interface TestCardsProps {
  readonly field: Ref<CardField>;
  readonly hasChallenges: boolean;
  readonly isDisabled: boolean;
  readonly describedBy: string | undefined;
}

export function TestCards({ field, hasChallenges, isDisabled, describedBy }: TestCardsProps) {
  const select = useRef<HTMLSelectElement>(null);
  useImperativeHandle(field, () => ({
    readToken: () => Promise.resolve(select.current?.value ?? null),
    focus: () => select.current?.focus({ preventScroll: true }),
  }));
  return (
    <label class={styles['card']}>
      {texts.card}
      <select ref={select} class="field" disabled={isDisabled} aria-describedby={describedBy}>
        {cards
          .filter(({ hasChallenge }) => hasChallenges || hasChallenge !== true)
          .map(({ token, number, outcome }) => (
            <option key={token} value={token}>
              {number}, {outcome}
            </option>
          ))}
      </select>
    </label>
  );
}

interface StripeCardProps {
  readonly field: Ref<CardField>;
  readonly settings: StripeSettings;
  readonly total: Money;
}

/** The card's number goes from Stripe's frame to Stripe, and never to this page or the shop. */
export function StripeCard({ field, settings, total: { amount, currency } }: StripeCardProps) {
  const node = useRef<HTMLDivElement>(null);
  const element = useSignal<PaymentElement | null>(null);
  const message = useSignal<string | null>(null);
  const failures = useSignal(0);
  useEffect(() => {
    if (node.current === null) return;
    const mounted = mountPaymentElement(node.current, settings, { amount, currency }).catch(() => null);
    void mounted.then((result) => {
      element.value = result;
      message.value = result === null ? texts.stripeNotLoaded : null;
      if (result === null) void backOff(failures.peek()).then(() => (failures.value += 1));
    });
    return () => void mounted.then((result) => result?.destroy());
  }, [settings, currency, failures.value]);
  useEffect(() => element.value?.setTotal({ amount, currency }), [element.value, amount, currency]);
  useImperativeHandle(field, () => ({
    async readToken() {
      const result = await element.value?.createToken().catch(() => ({ message: undefined }));
      if (result === undefined) {
        message.value = texts.stripeNotLoaded;
        return null;
      }
      message.value = 'token' in result ? null : (result.message ?? texts.stripeUnavailable);
      return 'token' in result ? result.token : null;
    },
    focus: () => node.current?.focus({ preventScroll: true }),
  }));
  return (
    <>
      <div ref={node} role="group" aria-label={texts.card} tabIndex={-1} />
      {message.value !== null && (
        <p class="message alarm" role="alert">
          {message}
        </p>
      )}
    </>
  );
}
