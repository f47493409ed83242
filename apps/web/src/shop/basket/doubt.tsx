/**
 * Whether an attempt to order seats of an event has ended without its outcome. Its order may exist, so the failure of a
 * later attempt does not prove that nothing was charged. The tab remembers that across reloads and visits to the bank,
 * until it gets a ticket.
 */
import { tabStorage } from '../../page/storage.ts';
import { paymentTexts as texts } from './payment-texts.ts';

const keyOf = (eventId: string): string => `seatlog.doubt.${eventId}`;

export function hasDoubt(eventId: string): boolean {
  return tabStorage.getItem(keyOf(eventId)) === 'true';
}

export function setDoubt(eventId: string, isInDoubt: boolean): void {
  tabStorage.setItem(keyOf(eventId), String(isInDoubt));
}

/** `isEarlier` is for a page that says that a later payment has failed. */
export function DoubtNotice({ isEarlier = false }: { readonly isEarlier?: boolean }) {
  return (
    <p class="message" role="alert">
      {texts.inDoubt(isEarlier)} <a href="/tickets">{texts.toTickets}</a>
    </p>
  );
}
