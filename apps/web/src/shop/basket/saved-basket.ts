/** What the browser remembers of a basket. The server owns it, but this copy lets a page say which seats have gone. */
import { browserStorage, tabStorage } from '../../page/storage.ts';
import type { Schedule } from '../schedule.ts';

interface SavedBasket {
  readonly seatIds: readonly string[];
  readonly heldIds?: readonly string[];
  readonly token: string | undefined;
  /** Of the event when the visitor came to choose these seats. */
  readonly schedule?: Schedule | undefined;
}

const keyOf = (eventId: string): string => `seatlog.basket.${eventId}`;

/** Returns the copy of this tab. A new tab gets the seats that any tab has last seen held. */
export function readSavedBasket(eventId: string): SavedBasket | null {
  const key = keyOf(eventId);
  return JSON.parse(tabStorage.getItem(key) ?? browserStorage.getItem(key) ?? 'null') as SavedBasket | null;
}

export function saveBasket(eventId: string, basket: SavedBasket & { readonly heldIds: readonly string[] }): void {
  const key = keyOf(eventId);
  tabStorage.setItem(key, JSON.stringify(basket));
  if (basket.heldIds.length === 0) browserStorage.removeItem(key);
  else browserStorage.setItem(key, JSON.stringify({ ...basket, seatIds: basket.heldIds }));
}

export function forgetBasket(eventId: string): void {
  for (const storage of [tabStorage, browserStorage]) storage.removeItem(keyOf(eventId));
}

const AT_BANK_KEY = 'seatlog.schedule-at-bank';

/** The basket is forgotten while its buyer is at the bank. If the payment fails there, it returns with the same token. */
export function keepSchedule(token: string | undefined, schedule: Schedule): void {
  browserStorage.setItem(AT_BANK_KEY, JSON.stringify({ token, schedule }));
}

/** Returns the schedule for which the buyer had chosen the seats of this basket, if they have been to the bank. */
export function keptSchedule(token: string | null): Schedule | undefined {
  const kept = JSON.parse(browserStorage.getItem(AT_BANK_KEY) ?? '{}') as Pick<SavedBasket, 'token' | 'schedule'>;
  return kept.token === token ? kept.schedule : undefined;
}
