/**
 * Sends the order of a basket. Each attempt has one idempotency key, which is stored in the session until the outcome is
 * known, so that a lost response or a reload cannot lead to a second order.
 */
import type { AcceptedReservation, ReservationRequest } from '@seatlog/contracts';
import type { HallLayout } from '@seatlog/seating-plans';
import { pause, sendRequest, type Failure } from '../../page/http.ts';
import { hallTexts } from '../../seat-map/hall-texts.ts';
import { lastDigitsOf } from '../cards.ts';
import { randomHex } from '../random.ts';
import { notePayment } from '../tickets/open-payments.ts';
import { eventOf } from '../tickets/ticket-refresh.ts';
import { storeCard, storeTicket } from '../tickets/ticket-store.ts';
import { forgetDetails, keepDetailsFor } from './contact-fields.tsx';
import { setDoubt } from './doubt.tsx';
import { classifyFailure, hasEndedAttempt, isTrueEitherWay, provesUnpaid } from './payment-outcome.ts';
import type { Attempt, Payment } from './payment.ts';
import { notifyTabs } from './tabs.ts';
import { browserStorage, tabStorage } from '../../page/storage.ts';

/** Returns null if the card is incomplete. */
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
  const cardToken = expectedTotal.amount === 0 ? undefined : await readToken();
  await basket.settle();
  const seats = [...basket.seatIds];
  if (seats.length === 0 || cardToken === null) {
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

/** The name under which all tabs count the requests of an attempt. A duplicated tab continues the same attempt. */
const counterOf = ({ key }: Attempt): string => `seatlog.payment.${key}`;

/** Returns NaN if another tab has ended the attempt, or if the browser has not kept the counter. */
const countRequests = (attempt: Attempt): number => Number(browserStorage.getItem(counterOf(attempt)) ?? Number.NaN);

export async function sendAttempt(payment: Payment, first: Attempt, readToken: ReadToken): Promise<void> {
  const { layout, basket, isTraced, onAccepted, onChallenge } = payment.options;
  const { eventId } = layout.plan;
  let attempt = first;
  let retries = 0;
  basket.lock();
  while (!payment.isClosed) {
    tabStorage.setItem(payment.storageKey, JSON.stringify(attempt));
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
      forget(payment);
      forgetDetails();
      setDoubt(eventId, false);
      rememberTicket(layout, reply.value.token, attempt.request, reply.timing);
      return onAccepted(reply.value.token);
    }
    const { orderId, challengeUrl } = reply.problem ?? {};
    if (orderId !== undefined) notePayment(layout.plan);
    if (payment.isClosed) return;
    if (orderId !== undefined && challengeUrl !== undefined) {
      forget(payment);
      keepDetailsFor(attempt.request.seats);
      storeCard(orderId, lastDigitsOf(attempt.request.payment?.cardToken));
      return onChallenge(orderId, challengeUrl);
    }
    // Any further request may have paid. Its response was lost in a reload, or went to another tab.
    const wasUnknown = attempt.isUnknown || requestCount !== attempt.requestCount + 1;
    const failure = classifyFailure(reply, wasUnknown, retries);
    if (failure === 'final') return end(payment, reply, wasUnknown);
    if (failure === 'retry') retries += 1;
    // The server's own request owns the order for a moment when it asks the bank.
    const waitsForBank = failure === 'bank' || (failure === 'unknown' && attempt.waitsForBank === true);
    attempt = { ...attempt, isUnknown: failure === 'unknown' || waitsForBank, waitsForBank, requestCount };
    if (hasEndedAttempt(reply.problem) && attempt.request.payment !== undefined) {
      const cardToken = await readToken();
      if (cardToken === null) return end(payment, reply);
      attempt = beginAttempt({ ...attempt.request, payment: { method: 'card', cardToken } });
    } else browserStorage.setItem(counterOf(attempt), String(requestCount));
    tabStorage.setItem(payment.storageKey, JSON.stringify(attempt));
    payment.state.value = {
      type: 'waiting',
      failure: waitsForBank ? 'bank' : failure,
      retryAfterMs: reply.retryAfterMs,
    };
    await pause(reply.retryAfterMs);
  }
}

function forget(payment: Payment): void {
  tabStorage.removeItem(payment.storageKey);
  payment.options.basket.clear();
}

function end(payment: Payment, { problem }: Failure, wasUnknown = false): void {
  const { basket, layout } = payment.options;
  tabStorage.removeItem(payment.storageKey);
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
