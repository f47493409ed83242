/** Texts of the payment, and of its confirmation by the bank. */
import type { Money, Problem } from '@seatlog/contracts';
import { formatMinute, formatMoney } from '../../page/formats.ts';
import { describeIssues } from '../../page/invalid-fields.ts';
import { hallTexts } from '../../seat-map/hall-texts.ts';
import { AGAIN, causes, NO_SESSION } from './refusal-texts.ts';

const OTHER_CARD = 'Please try another card.';
const ASK = 'Please contact the organiser.';
/** For a payment that the bank may have authorized. */
const RESERVED = 'If your bank shows the amount as reserved, it will be released.';

/** Cause and next step, by the reason of the provider. Banks do not say more about the other reasons. */
const declines: Readonly<Record<string, readonly [string, string]>> = {
  insufficient_funds: ['There is not enough money on this card.', OTHER_CARD],
  invalid_card: ['This card is not valid.', OTHER_CARD],
  expired_card: ['This card has expired.', OTHER_CARD],
  incorrect_cvc: ["The card's security code is wrong.", AGAIN],
  authentication_failed: ['Your bank could not confirm that it was you.', 'Please try again, or use another card.'],
  authentication_expired: ['The payment was not confirmed in time.', AGAIN],
  authentication_abandoned: ['You have cancelled the payment.', 'You can pay with another card.'],
  token_used: ['Your card details must be sent again.', 'Please press Pay once more.'],
  provider_error: ['The payment provider could not complete the payment.', `${RESERVED} ${AGAIN}`],
  expired: ['The payment was not completed in time.', `${RESERVED} ${AGAIN}`],
  cancelled: ['The payment was cancelled.', `${RESERVED} ${AGAIN}`],
  amount_too_small: ['This total is too small to be paid by card.', 'Please add a seat, or contact the organiser.'],
  amount_too_large: ['This total is too large for one payment.', 'Please order fewer seats at a time.'],
  invalid_amount: ['This total cannot be paid by card.', ASK],
};

function explain(problem: Problem): readonly [cause: string, next: string] {
  const { code, reason = '', total, detail } = problem;
  if (problem.holder !== undefined) return [hallTexts.limit(problem), ''];
  if (code === 'PAYMENT_DECLINED') return declines[reason] ?? ['Your card was declined.', OTHER_CARD];
  if (problem.issues?.[0]?.field === 'email')
    return ['The email address is not valid.', 'Please enter one address, such as anna@example.org.'];
  if (problem.issues !== undefined) return [describeIssues(problem.issues), ''];
  if (total !== undefined) return [`The total has changed to ${formatMoney(total)}.`, 'Please check it and pay again.'];
  return causes[code] ?? [`Your order could not be placed: ${detail}.`, ''];
}

export const paymentTexts = {
  // The end of a hold.
  moreTime: (canExtend: boolean) => (canExtend ? 'Do you need more time?' : 'Your time is almost over'),
  endsSoon: (canExtend: boolean) =>
    canExtend
      ? 'Your seats are held for less than a minute.'
      : 'Your seats are held for less than a minute. They cannot be held any longer.',
  letGo: 'Let them go',

  payment: 'Payment',
  total: 'Total',
  card: 'Card',
  refundable: (until: string, isFree: boolean) => `You can cancel${isFree ? '' : ' for a full refund'} until ${until}.`,
  final: (isFree: boolean) => `These tickets cannot be cancelled${isFree ? '' : ' or refunded'}.`,
  seller: 'Organiser:',
  terms: 'Terms',
  privacy: 'Privacy',
  pay: (amount: string) => `Pay ${amount}`,
  paying: 'Paying …',
  extend: 'Extend hold',
  book: 'Book for free',
  booking: 'Booking …',
  stripeNotLoaded:
    "The card form hasn't loaded yet, and we keep trying. If you use a blocker, please allow stripe.com.",
  stripeUnavailable:
    "The card form can't be loaded. Please check your connection and any blocker, and reload the page.",
  problem: (problem: Problem, isHeld: boolean, isInDoubt = false): string => {
    // Without its session, the page cannot find out what became of an earlier request.
    if (problem.code === 'SESSION_REQUIRED') return NO_SESSION;
    const [cause, next] = explain(problem);
    if (isInDoubt && problem.code === 'VALIDATION')
      return `Please check your details. ${describeIssues(problem.issues ?? [])}`.trimEnd();
    if (isInDoubt) return `${cause} ${next}`.trimEnd();
    const areKept = isHeld && !problem.code.startsWith('SALE_');
    return `${cause} You haven't been charged.${areKept ? ' Your seats are still held.' : ''} ${next}`.trimEnd();
  },
  waiting: (failure: 'retry' | 'busy' | 'bank' | 'unknown', isHeld: boolean, isInDoubt = false, code = '') =>
    ({
      retry: {
        title: isInDoubt ? 'This try has cost nothing.' : "You haven't been charged.",
        hint: `${causes[code]?.[0] ?? 'The payment did not go through.'} We keep trying${isHeld ? ', and your seats are still held' : ''}.`,
      },
      busy: { title: "It's very busy right now.", hint: isHeld ? 'Your seats are still held.' : 'You are in line.' },
      bank: {
        title: "We're waiting for the result of your payment.",
        hint: "This can take a few minutes. Your seats stay held, so please don't pay again. This page continues on its own.",
      },
      unknown: {
        title: "We're checking whether your order went through.",
        hint: "Please don't pay again. This page continues on its own.",
      },
    })[failure],
  stop: 'Stop trying',
  stopped: "Your payment was not finished. You haven't been charged.",
  unfinished: "We don't know yet whether your payment went through.",
  unfinishedHint: (total?: Money) =>
    `If you continue, you ${total?.amount ? `pay ${formatMoney(total)}` : 'book'} once, and never twice.`,
  resume: 'Continue the payment',
  abandon: 'Back to the basket',

  checking: 'Checking your payment …',
  confirm: 'Confirm the payment with your bank',
  confirmHint: (expiresAt: string) =>
    `Your bank wants to make sure that it is you. Your seats are held until ${formatMinute(Date.parse(expiresAt))}, and you are charged only after you confirm.`,
  toBank: 'Continue to your bank',
  otherCard: 'Use another card',
  notPaid: 'The payment did not go through',
  reserved: RESERVED,
  afterFailure: (isHeld: boolean) => (isHeld ? 'Your seats are held for a short time.' : hallTexts.expired),
  chooseAgain: 'Choose seats again',
  backToSeats: 'Back to your seats',
  inDoubt: (isEarlier: boolean) =>
    `We can't tell whether ${isEarlier ? 'an earlier' : 'your'} order went through. Please check your tickets and your email before you pay again.`,
  toTickets: 'Check my tickets',
  unknown: {
    title: 'Look for your tickets where you ordered',
    cause: (problem: Problem | null): string => {
      if (problem?.code === 'SESSION_REQUIRED') {
        return "This page can't see the result of your payment, because this browser doesn't send the shop's cookie. If you ordered here, please allow cookies and reload the page.";
      }
      return problem?.code === 'NOT_FOUND' && problem.orderId === undefined
        ? "This page can't see the result of your payment. That usually means that you ordered in another browser or app, or more than a day ago."
        : "We can't tell whether your order went through.";
    },
    warning: "Please don't pay again before you have checked.",
    next: 'If the payment went through, your tickets are under My tickets in the browser or app in which you chose the seats. If you gave an email address, we also send them there.',
  },
};
