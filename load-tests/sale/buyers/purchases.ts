/** What the buyers of a driver have ordered, and what the service has responded. */
import { hash, randomUUID } from 'node:crypto';
import type { CardKind } from '@seatlog/payments';
import type { WRONG_REFUSALS } from '../outcomes/failures.ts';
import type { OrderRequest } from './driver.d.mts';
import { type Claim, SeatClaims } from './seat-claims.ts';

/** All requests with one idempotency key. */
export type Purchase = Pick<OrderRequest, 'buyer' | 'seats' | 'card' | 'key'>;

export interface SentPurchase extends Purchase {
  /** Null if the driver has no `price`. */
  readonly price: number | null;
  /** The last response, unless an earlier one had an id. `none` if all requests have failed. */
  response: 'accepted' | 'taken' | 'declined' | 'none';
  hasFailed?: true;
  wrongRefusal?: keyof typeof WRONG_REFUSALS;
}

/** Each buyer has a card of their own. The card hides the buyer's name, for which the audit searches in records. */
export function purchaseOf(buyer: string, seats: readonly number[], kind: CardKind): Purchase {
  return { buyer, seats, card: `pm_${kind}_${hash('sha256', buyer).slice(0, 16)}`, key: randomUUID() };
}

/** A failed request may have stored an order whose id the test has never learnt. */
export const mayHaveUnknownOrder = ({ response, hasFailed }: SentPurchase): boolean =>
  response !== 'accepted' && hasFailed === true;

const claimsOf = ({ buyer, seats, key }: Purchase): Claim[] => seats.map((seat) => ({ buyer, seat, key }));

export class Purchases {
  /** By key. */
  readonly sent = new Map<string, SentPurchase>();
  readonly #claims = new SeatClaims();

  /** Returns the entry that the other methods update. */
  asked(purchase: Purchase, price: number | null): SentPurchase {
    for (const claim of claimsOf(purchase)) this.#claims.asked(claim);
    return this.sent.getOrInsert(purchase.key, { ...purchase, price, response: 'none' });
  }

  failed(purchase: SentPurchase): void {
    purchase.hasFailed = true;
    for (const claim of claimsOf(purchase)) this.#claims.failed(claim);
  }

  accepted(purchase: SentPurchase): void {
    purchase.response = 'accepted';
    for (const claim of claimsOf(purchase)) this.#claims.accepted(claim);
  }

  /** Returns why this response is wrong, if it is. A declined buyer keeps the claims, because a service may lock first. */
  refused(purchase: SentPurchase, response: 'taken' | 'declined'): SentPurchase['wrongRefusal'] {
    if (purchase.response === 'accepted') return (purchase.wrongRefusal = 'repeat');
    purchase.response = response;
    if (response === 'declined') return undefined;
    const claims = claimsOf(purchase);
    const meanings = claims.map((claim) => this.#claims.refused(claim));
    // A service may hold the free seats of a refused order for a moment.
    if (claims.length > 1) for (const claim of claims) this.#claims.asked(claim);
    if (meanings.includes('taken')) return undefined;
    return (purchase.wrongRefusal = purchase.hasFailed ? 'retry' : 'free');
  }
}
