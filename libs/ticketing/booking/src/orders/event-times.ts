import { BookingProblem } from '../problems.ts';

export interface EventTimes {
  /** null if the sale has no start. */
  readonly saleStartsAt: Date | null;
  readonly saleEndsAt: Date;
  readonly refundableUntil: Date;
  readonly cancelledAt?: Date | null;
}

/** Returns why seats cannot be sold now, or null. */
export function saleProblem(
  { saleStartsAt, saleEndsAt, cancelledAt = null }: EventTimes,
  now: number,
): BookingProblem | null {
  if (cancelledAt !== null) return new BookingProblem('SALE_ENDED', 'The event has been cancelled');
  if (saleStartsAt !== null && now < saleStartsAt.getTime()) {
    const retryAfterSeconds = Math.ceil((saleStartsAt.getTime() - now) / 1000);
    return new BookingProblem('SALE_NOT_STARTED', `The sale starts at ${saleStartsAt.toISOString()}`, {
      retryAfterSeconds,
    });
  }
  if (now < saleEndsAt.getTime()) return null;
  return new BookingProblem('SALE_ENDED', `The sale ended at ${saleEndsAt.toISOString()}`);
}

/** Returns why tickets cannot be cancelled now, or null. */
export function refundProblem({ refundableUntil }: EventTimes, now: number): BookingProblem | null {
  if (now <= refundableUntil.getTime()) return null;
  return new BookingProblem('NOT_REFUNDABLE', `Tickets could be cancelled until ${refundableUntil.toISOString()}`);
}
