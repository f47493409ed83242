/**
 * Sends the order of a basket. Each attempt has one idempotency key, which is stored in the session until the outcome is
 * known, so that a lost response or a reload cannot lead to a second order. During an outage, the request is repeated for as
 * long as the seats are held.
 */
import type { AcceptedReservation, ReservationRequest } from '@seatlog/contracts';
import type { HallLayout } from '@seatlog/seating-plans';
import { sendRequest, type Failure } from '../../page/http.ts';
import { hallTexts } from '../../seat-map/hall-texts.ts';
import { lastDigitsOf } from '../cards.ts';
import { randomHex } from '../random.ts';
import { notePayment } from '../tickets/open-payments.ts';
import { eventOf } from '../tickets/ticket-refresh.ts';
import { storeCard, storeTicket } from '../tickets/ticket-store.ts';
import { forgetDetails, keepDetailsFor } from './contact-fields.tsx';
import { setDoubt } from './doubt.tsx';
import { hasBeenExtended, keepHeld } from './hold-keeper.ts';
import { classifyFailure, hasEndedAttempt, isTrueEitherWay, provesUnpaid } from './payment-outcome.ts';
import type { Payment } from './payment.ts';
import {
  type Attempt,
  counterOf,
  countRequests,
  findOrder,
  forgetAttempt,
  mayHavePaid,
  readAttempt,
  saveAttempt,
} from './saved-attempt.ts';
import { keepSchedule } from './saved-basket.ts';
import { notifyTabs } from './tabs.ts';
import { browserStorage } from '../../page/storage.ts';

/** A page that has not run for this long has lost its buyer. Browsers delay the timers of a hidden tab by up to a minute. */
export const MAX_IDLE_MS = 90_000;
/** How long an outage is waited for if the page knows no hold. This is the default length of a hold. */
const MAX_UNHELD_MS = 240_000;

/** Returns null if the card is incomplete, or if the provider cannot be reached. */
type ReadToken = () => Promise<string | null>;

/** `readToken` is not called for a total of 0. */
export async function pay(
  payment: Payment,
  contact: Pick<ReservationRequest, 'name' | 'email'>,
  readToken: ReadToken,
): Promise<void> {
  const { basket, userId } = payment.options;
  if (payment.state.peek().type !== 'ready') return;
  payment.state.value = { type: 'sending' };
  // P9: the total that the buyer saw, even if a response changes it from now on.
  const expectedTotal = { amount: basket.total.peek(), currency: basket.currency };
  payment.retries = new AbortController();
  const cardToken = expectedTotal.amount === 0 ? undefined : await readToken();
  await basket.settle();
  const seats = [...basket.seatIds];
  if (seats.length === 0 || cardToken === null || payment.retries.signal.aborted) {
    payment.state.value = { type: 'ready', problem: null };
    return;
  }
  const request: ReservationRequest = {
    userId: userId(),
    ...contact,
    seats,
    expectedTotal,
    ...(cardToken === undefined ? {} : { payment: { method: 'card', cardToken } }),
    ...(basket.token === undefined ? {} : { basketToken: basket.token }),
  };
  await sendAttempt(payment, beginAttempt(request), readToken);
}

function beginAttempt(request: ReservationRequest): Attempt {
  const attempt = { key: randomHex(16), request, isUnknown: false, requestCount: 0 };
  browserStorage.setItem(counterOf(attempt), '0');
  return attempt;
}

/** Repeats the request until it has an outcome, or until the buyer stops. `readToken` is null if no new token can be read. */
export async function sendAttempt(payment: Payment, first: Attempt, readToken: ReadToken | null): Promise<void> {
  const { basket, holds } = payment.options;
  const retries = new AbortController();
  payment.retries = retries;
  const giveUpAt = Date.now() + MAX_UNHELD_MS;
  const isHeld = async (): Promise<boolean> =>
    (basket.timer.secondsLeft.peek() ?? giveUpAt - Date.now()) > 0 || hasBeenExtended(basket, holds);
  basket.lock();
  void keepHeld(basket, holds, payment.state, retries.signal);
  try {
    for (let attempt = first; ;) {
      const sentAt = Date.now();
      const retry = await sendOnce(payment, attempt);
      if (retry === null) return;
      stopAfterSleep(retries, sentAt);
      const { reply } = retry;
      attempt = retry.attempt;
      const needsToken = hasEndedAttempt(reply.problem) && attempt.request.payment !== undefined;
      let cardToken: string | null | undefined;
      // A provider that is down cannot issue a token either, so that is repeated too.
      do {
        const isOver = (needsToken && readToken === null) || (retry.isOutage && !(await isHeld()));
        if (isOver && !payment.isClosed) {
          browserStorage.removeItem(counterOf(attempt));
          return end(payment, reply);
        }
        await awaitRetry(retries, reply.retryAfterMs);
        if (needsToken && !retries.signal.aborted) cardToken = await readToken?.();
        if (retries.signal.aborted) return payment.isClosed ? undefined : suspend(payment, attempt);
      } while (cardToken === null);
      if (cardToken === undefined) continue;
      browserStorage.removeItem(counterOf(attempt));
      attempt = beginAttempt({ ...attempt.request, payment: { method: 'card', cardToken } });
    }
  } finally {
    retries.abort();
  }
}

interface Retry {
  readonly attempt: Attempt;
  readonly reply: Failure;
  /** Nothing was bought, and a part of the shop is unavailable. */
  readonly isOutage: boolean;
}

/** Sends one request, and shows its result. Returns null unless it should be repeated. */
async function sendOnce(payment: Payment, attempt: Attempt): Promise<Retry | null> {
  const { eventId } = payment;
  const { layout, isTraced } = payment.options;
  saveAttempt(eventId, attempt, Date.now());
  browserStorage.setItem(counterOf(attempt), String(countRequests(attempt) + 1));
  // The tab may be closed before the response.
  notePayment(layout.plan);
  const reply = await sendRequest<AcceptedReservation>(`/events/${eventId}/reservations`, {
    method: 'POST',
    body: attempt.request,
    headers: { 'idempotency-key': attempt.key, ...(isTraced ? { traceparent: createTraceparent() } : {}) },
  });
  const requestCount = countRequests(attempt);
  // The counter is stored again only if the attempt continues.
  browserStorage.removeItem(counterOf(attempt));
  notifyTabs(eventId);
  if (reply.ok) {
    rememberTicket(layout, reply.value.token, attempt.request, reply.timing);
    succeed(payment, reply.value.token);
    return null;
  }
  const { orderId, challengeUrl } = reply.problem ?? {};
  if (orderId !== undefined) notePayment(layout.plan);
  if (payment.isClosed) return null;
  if (orderId === undefined || challengeUrl === undefined) return prepareRetry(payment, attempt, reply, requestCount);
  keepSchedule(attempt.request.basketToken, payment.options.basket.schedule.peek());
  forget(payment);
  keepDetailsFor(attempt.request.seats);
  storeCard(orderId, lastDigitsOf(attempt.request.payment?.cardToken));
  payment.options.onChallenge(orderId, challengeUrl);
  return null;
}

/** Ends the attempt if its refusal is final. `requestCount` includes the refused request. */
function prepareRetry(payment: Payment, sent: Attempt, reply: Failure, requestCount: number): Retry | null {
  // Any further request may have paid. Its response was lost in a reload, or went to another tab.
  const wasUnknown = sent.isUnknown || requestCount !== sent.requestCount + 1;
  const failure = classifyFailure(reply, wasUnknown);
  if (failure === 'final') {
    end(payment, reply, wasUnknown);
    return null;
  }
  // The server's own request owns the order for a moment when it asks the bank.
  const waitsForBank = failure === 'bank' || (failure === 'unknown' && sent.waitsForBank === true);
  const isEnded = hasEndedAttempt(reply.problem);
  const isUnknown = failure === 'unknown' || waitsForBank;
  const attempt = { ...sent, isUnknown, waitsForBank, requestCount: isEnded ? 0 : requestCount };
  browserStorage.setItem(counterOf(attempt), String(attempt.requestCount));
  // A reload must not send a card token that is used up, or continue an attempt that the buyer has stopped.
  saveAttempt(payment.eventId, attempt, isEnded || payment.retries.signal.aborted ? undefined : Date.now());
  const { retryAfterMs, problem } = reply;
  payment.state.value = {
    type: 'waiting',
    failure: waitsForBank ? 'bank' : failure,
    retryAfterMs,
    code: problem?.code,
  };
  return { attempt, reply, isOutage: failure === 'retry' };
}

/** Ends early if the retries are stopped. */
async function awaitRetry(retries: AbortController, ms: number): Promise<void> {
  const dueAt = Date.now() + ms;
  await new Promise<void>((resolve) => {
    const wake = (): void => {
      retries.signal.removeEventListener('abort', wake);
      resolve();
    };
    retries.signal.addEventListener('abort', wake);
    setTimeout(wake, retries.signal.aborted ? 0 : ms);
  });
  stopAfterSleep(retries, dueAt);
}

/** A device that has slept has lost its buyer. No request takes that long, because its timeout is shorter. */
function stopAfterSleep(retries: AbortController, since: number): void {
  if (Date.now() - since > MAX_IDLE_MS) retries.abort();
}

/** Leaves the decision about an attempt to the buyer. Nothing that this sends can pay. */
export function suspend(payment: Payment, attempt: Attempt): void {
  if (!mayHavePaid(attempt)) return abandon(payment);
  saveAttempt(payment.eventId, attempt);
  payment.options.basket.lock();
  const unfinished = { type: 'unfinished' } as const;
  payment.state.value = unfinished;
  void findOrder(attempt).then((token) => {
    if (token !== undefined && !payment.isClosed && payment.state.peek() === unfinished) succeed(payment, token);
  });
}

/** Forgets the stored attempt, and returns to the basket. */
export function abandon(payment: Payment): void {
  const attempt = readAttempt(payment.eventId);
  const isInDoubt = attempt !== null && mayHavePaid(attempt);
  if (isInDoubt) setDoubt(payment.eventId, true);
  if (attempt !== null) browserStorage.removeItem(counterOf(attempt));
  forgetAttempt(payment.eventId);
  payment.state.value = { type: 'ready', problem: null, wasStopped: true };
  if (payment.options.basket.isLocked.peek()) payment.options.basket.unlock();
}

function succeed(payment: Payment, token: string): void {
  forget(payment);
  forgetDetails();
  setDoubt(payment.eventId, false);
  payment.options.onAccepted(token);
}

function forget(payment: Payment): void {
  forgetAttempt(payment.eventId);
  payment.options.basket.clear();
}

function end(payment: Payment, { problem }: Failure, wasUnknown = false): void {
  const { basket, layout } = payment.options;
  forgetAttempt(payment.eventId);
  const isInDoubt = wasUnknown && !provesUnpaid(problem);
  if (isInDoubt) setDoubt(layout.plan.eventId, true);
  const isWithdrawn = problem?.code === 'NOT_FOUND' && basket.withdraw(problem.seats ?? []);
  const isShownInBasket = (isInDoubt && !isTrueEitherWay(problem)) || problem?.code === 'SEAT_TAKEN' || isWithdrawn;
  payment.state.value = { type: 'ready', problem: isShownInBasket ? null : problem };
  basket.setPrices(problem?.prices ?? []);
  basket.unlock();
  if (problem?.code === 'SEAT_TAKEN') {
    basket.refuse((problem.seats ?? []).map((seatId) => ({ seatId, state: 'HELD' })));
  }
  if (problem?.code === 'BASKET_GONE') basket.expire();
}

/** `timing` is the header `Server-Timing` of the response. */
function rememberTicket(layout: HallLayout, token: string, request: ReservationRequest, timing: string): void {
  storeTicket({
    token,
    ...eventOf(layout.plan),
    seats: hallTexts.places(layout, request.seats),
    count: request.seats.length,
    buyer: request.userId,
    card: lastDigitsOf(request.payment?.cardToken),
    isCancelled: false,
    timing,
    refundTiming: '',
  });
}

/** A W3C trace context with the flag `sampled`. */
function createTraceparent(): string {
  return `00-${randomHex(16)}-${randomHex(8)}-01`;
}
