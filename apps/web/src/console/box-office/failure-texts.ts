import type { OfferedSeat } from '@seatlog/contracts';
import { type Failure, isRefusal } from '../../page/http.ts';
import { withDoubt } from '../use-action.ts';

const MAY_BE_ISSUED = 'The tickets may have been issued.';
const SEND_AGAIN = 'Send the form again as it is: that issues nothing twice.';

/** The hints of the booking API are for programs. */
export function explained(failure: Failure, chosen: readonly OfferedSeat[]): Failure {
  const { problem } = failure;
  if (problem === null) return withDoubt(failure, MAY_BE_ISSUED, SEND_AGAIN);
  const say = (detail: string, hint: string): Failure => ({ ...failure, problem: { ...problem, detail, hint } });
  const detail = problem.detail.replace(/\.?$/, '.');
  switch (problem.code) {
    case 'SEAT_TAKEN': {
      const taken = chosen.filter(({ seatId }) => problem.seats?.includes(seatId));
      const sentences = taken.map(({ place }) => `${place} is sold, or held by a buyer.`);
      return say(sentences.join(' ') || detail, 'Nothing was issued.');
    }
    case 'TOTAL_CHANGED':
      return say('A price has changed, so nothing was issued.', 'Remove the seats, and choose them again.');
    case 'SALE_ENDED':
      return say('The event is over or cancelled.', 'Nothing was issued.');
    case 'IDEMPOTENCY_MISMATCH':
      return say(
        'Your previous attempt may have issued its tickets.',
        'Look for them under Orders before you continue.',
      );
    case 'OPERATOR_REQUIRED':
      return say(detail, problem.hint);
    default:
      return isRefusal(failure) && problem.code !== 'IDEMPOTENCY_IN_FLIGHT'
        ? say(detail, '')
        : say(`${MAY_BE_ISSUED} ${detail}`, SEND_AGAIN);
  }
}
