/** An order that waits for the bank or for 3-D Secure. The bank returns to this page, and any tab of the session can open it. */
import { useSignal } from '@preact/signals';
import type { AcceptedReservation, CurrentBasket, EventSummary, Problem } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { useLocation } from 'preact-iso/router';
import { useEffect, useRef } from 'preact/hooks';
import { pause, sendRequest } from '../../page/http.ts';
import { tabStorage } from '../../page/storage.ts';
import { useLoaded } from '../../page/use-loaded.ts';
import { useTitle } from '../../page/use-title.ts';
import { TopBar } from '../top-bar.tsx';
import { LostLink } from '../tickets/lost-link.tsx';
import { refreshTickets } from '../tickets/ticket-refresh.ts';
import styles from './challenge-page.module.css';
import { DoubtNotice, hasDoubt, setDoubt } from './doubt.tsx';
import { classifyFailure, provesUnpaid } from './payment-outcome.ts';
import { paymentTexts as texts } from './payment-texts.ts';
import { keptSchedule, saveBasket } from './saved-basket.ts';
import { notifyTabs } from './tabs.ts';

/** The buyer may confirm in another tab or on a phone. Each poll is a request to the payment provider. */
const POLL_MS = 5000;
/** The order whose ticket this page has last led to. */
const SHOWN_KEY = 'seatlog.ticket-shown';

export function ChallengePage({ params }: { readonly params?: Readonly<Record<string, string>> }) {
  const { eventId = '', orderId = '' } = params ?? {};
  const navigation = useRef(useLocation());
  const isAbandoning = useSignal(false);
  /** Null until the server has a result. */
  const problem = useSignal<Problem | null>(null);
  const delay = useSignal<'bank' | 'unknown' | null>(null);
  /** Whether the seats are back in the basket after a failure; null if that is not known, or they are not on sale. */
  const isHeld = useSignal<boolean | null>(null);
  const method = isAbandoning.value ? 'DELETE' : 'POST';

  useEffect(() => {
    const left = new AbortController();
    const wasShown = (): boolean => tabStorage.getItem(SHOWN_KEY) === orderId;
    // *Back* from the ticket loads this page again, or continues the one from before the bank.
    const mayBeBack = !wasShown() || isFromHistory();
    const follow = async () => {
      while (!left.signal.aborted) {
        const reply = await sendRequest<AcceptedReservation>(`/events/${eventId}/challenges/${orderId}`, { method });
        if (left.signal.aborted) return;
        // Until a slow provider responds, the server cannot know that the buyer has authenticated.
        const isAtBank = !reply.ok && reply.problem?.reason === 'payment_processing';
        const hasReturned = new URLSearchParams(location.search).has('payment_intent');
        if (reply.ok || (classifyFailure(reply, true) === 'final' && !(isAtBank && hasReturned))) {
          const isWaiting = !reply.ok && reply.problem?.challengeUrl !== undefined;
          if (!isWaiting) notifyTabs(eventId);
          if (reply.ok) {
            setDoubt(eventId, false);
            void refreshTickets();
            const path = mayBeBack && wasShown() ? `/hall/${eventId}` : `/tickets/${reply.value.token}`;
            tabStorage.setItem(SHOWN_KEY, orderId);
            return navigation.current.route(path, true);
          }
          if (reply.problem?.reason === 'authentication_abandoned')
            return navigation.current.route(`/hall/${eventId}`, true);
          const isOnSale = reply.problem?.code.startsWith('SALE_') !== true;
          if (isUnpaid(reply.problem) && isOnSale) isHeld.value = await hasBasket(eventId);
          problem.value = reply.problem;
          if (!isWaiting) return;
          await pause(POLL_MS);
        } else {
          delay.value = isAtBank ? 'bank' : (delay.peek() ?? 'unknown');
          await pause(reply.retryAfterMs);
        }
      }
    };
    void follow();
    return () => left.abort();
  }, [eventId, orderId, method]);

  const { challengeUrl, expiresAt = '' } = problem.value ?? {};
  const title = titleOf(problem.value);
  useTitle(title);
  return (
    <div class={styles['page']}>
      <TopBar />
      <main>
        <h1>{title}</h1>
        {(challengeUrl !== undefined || isUnpaid(problem.value)) && <Performance eventId={eventId} />}
        {problem.value === null && delay.value !== null && (
          <p role="status">
            {texts.waiting(delay.value, true).title} {texts.waiting(delay.value, true).hint}
          </p>
        )}
        {challengeUrl !== undefined && (
          <>
            <p>{texts.confirmHint(expiresAt)}</p>
            <div class={styles['actions']}>
              <a class="button main large" href={challengeUrl}>
                {texts.toBank}
              </a>
              <button
                type="button"
                class="button large"
                aria-disabled={isAbandoning.value}
                onClick={() => (isAbandoning.value = true)}
              >
                {texts.otherCard}
              </button>
            </div>
          </>
        )}
        {title === texts.unknown.title && <UnknownOutcome problem={problem.value} />}
        {problem.value !== null && isUnpaid(problem.value) && (
          <>
            <p class="message alarm" role="alert">
              {texts.problem(problem.value, false, hasDoubt(eventId))}{' '}
              {problem.value.code !== 'PAYMENT_DECLINED' && `${texts.reserved} `}
              {isHeld.value !== null && texts.afterFailure(isHeld.value)}
            </p>
            {hasDoubt(eventId) && <DoubtNotice isEarlier />}
            <div class={styles['actions']}>
              <a class="button main large" href={`/hall/${eventId}`}>
                {isHeld.value === false ? texts.chooseAgain : texts.backToSeats}
              </a>
            </div>
          </>
        )}
      </main>
    </div>
  );
}

function isFromHistory(): boolean {
  const [entry] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  return entry?.type === 'back_forward';
}

function Performance({ eventId }: { readonly eventId: string }) {
  const event = useLoaded<EventSummary>(`/events/${eventId}`);
  return event.type === 'loaded' && <b>{performanceWithZone(event.value)}</b>;
}

/** A refusal with `orderId` is the outcome of this order. Any other one is about the request, such as its session. */
function isUnpaid(problem: Problem | null): boolean {
  if (problem?.orderId === undefined) return provesUnpaid(problem);
  return problem.challengeUrl === undefined && problem.reason !== 'outcome_unknown';
}

function titleOf(problem: Problem | null): string {
  if (problem === null) return texts.checking;
  if (problem.challengeUrl !== undefined) return texts.confirm;
  return isUnpaid(problem) ? texts.notPaid : texts.unknown.title;
}

/** A bank's app can return to another browser. Anyone may have this address, so the page says nothing about the order. */
function UnknownOutcome({ problem }: { readonly problem: Problem | null }) {
  const { cause, warning, next } = texts.unknown;
  return (
    <>
      <p role="status">{cause(problem)}</p>
      <p>
        <b>{warning}</b> {next}
      </p>
      <LostLink />
    </>
  );
}

/** Also saves the basket, so that the page with the map can say if it has ended by then. Null without a response. */
async function hasBasket(eventId: string): Promise<boolean | null> {
  const reply = await sendRequest<CurrentBasket>(`/events/${eventId}/basket`);
  if (!reply.ok) return null;
  const { token, seats } = reply.value;
  const seatIds = seats.map(({ seatId }) => seatId);
  if (token !== null) saveBasket(eventId, { token, seatIds, heldIds: seatIds, schedule: keptSchedule(token) });
  return token !== null;
}
