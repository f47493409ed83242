import { signal } from '@preact/signals';
import { hallTexts as texts } from './hall-texts.ts';
import styles from './to-basket.module.css';

/** True from a press of the button until the basket has opened and taken the focus. */
export const isBasketWanted = signal(false);

/** Follows a chosen seat, so that a keyboard can skip the rest of the hall. It is visible only with the focus. */
export function ToBasket() {
  return (
    <button type="button" class={`button main small ${styles['skip']}`} onClick={() => (isBasketWanted.value = true)}>
      {texts.toBasket}
    </button>
  );
}
