/** A ticket, the journey of its order, and its cancellation. */
import type { OrderTickets, ReservationStatus } from '@seatlog/contracts';
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { JourneySection } from '../journey/journey-section.tsx';
import { announce } from '../../page/announcer.tsx';
import { HallLayout, performanceName, performanceWithZone } from '@seatlog/seating-plans';
import { GhostBar } from '../ghost-bar.tsx';
import { NotFound } from '../not-found.tsx';
import { About } from '../organiser.tsx';
import { TopBar } from '../top-bar.tsx';
import { focusHeading, useTitle } from '../../page/use-title.ts';
import { onWake } from '../../page/wake.ts';
import { Icon } from '../../theme/icon.tsx';
import { GiveBack } from './give-back.tsx';
import { areVoid, lacksTickets, Order } from './order.ts';
import { OrderHistory } from './order-history.tsx';
import { Refunds } from './refunds.tsx';
import { TicketCard } from './ticket-card.tsx';
import { TicketCodes } from './ticket-codes.tsx';
import { eventOf, flagsOf, seatsOf } from './ticket-refresh.ts';
import { keepTicket, tickets, updateTicket } from './ticket-store.ts';
import styles from './tickets-page.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';
import { useHasPassed } from './use-has-passed.ts';
import { type TicketEvent, useTicketEvent } from './use-ticket-event.ts';

export function TicketPage({ params }: { readonly params?: Readonly<Record<string, string>> }) {
  const token = params?.['token'] ?? '';
  return <TicketOrder key={token} token={token} />;
}

function TicketOrder({ token }: { readonly token: string }) {
  const order = useMemo(() => new Order(token), [token]);
  const status = order.status.value;
  const { event, plan, isLoading } = useTicketEvent(token, status?.eventId, order.eventChanges.value);
  useEffect(() => {
    void order.follow();
    return () => order.close();
  }, [order]);
  // The event may have been cancelled, or the ticket given back on another device.
  useEffect(() => onWake(() => void order.follow()), [order]);

  if (order.isMissing.value) return <NotFound text={texts.notFound} />;
  return (
    <div class={styles['page']}>
      <TopBar isTickets />
      <main>
        {order.hasFailed.value && order.cancellation.value === null && (
          <p class="message" role="status">
            {texts.unavailable}
          </p>
        )}
        {isLoading && !order.hasFailed.value && <p>{texts.loading}</p>}
        {status === null && plan !== null && <h1 data-status="PENDING">{texts.recording}</h1>}
        {status !== null && !isLoading && (
          <TicketView token={token} order={order} status={status} event={event} plan={plan} />
        )}
      </main>
      {plan !== null && <GhostBar plan={plan} />}
    </div>
  );
}

interface TicketViewProps extends TicketEvent {
  readonly token: string;
  readonly order: Order;
  readonly status: ReservationStatus;
}

function TicketView({ token, order, status: current, event, plan }: TicketViewProps) {
  const layout = useMemo(() => plan && new HallLayout(plan), [plan]);
  const codes = order.tickets.value;
  const placeOf = (seatId: string): string =>
    layout === null ? texts.seatWithoutPlan(codes, seatId) : texts.seat(layout, seatId);
  const { status, seats, orderId } = current;
  const stored = tickets.value.find((ticket) => ticket.token === token);
  const card = stored?.card ?? '';
  const hasEnded = status === 'CANCELLED' || status === 'REJECTED';
  const isFinal = useHasPassed(event?.refundableUntil, order.clock);

  const cancellation = event !== null && (
    <>
      {!isFinal && (
        <GiveBack
          order={order}
          status={current}
          performance={performanceWithZone(event)}
          placeOf={placeOf}
          card={card}
          onAccepted={(refundTiming) => updateTicket(token, { refundTiming })}
        />
      )}
      {event.refundableUntil !== undefined && (
        <small>{texts.refundableUntil(event.refundableUntil, event.timeZone, isFinal)}</small>
      )}
    </>
  );

  useEffect(() => {
    if (event === null) updateTicket(token, flagsOf(current.status));
    else keepTicket({ token, ...eventOf(event), ...seatsOf(current, layout), ...flagsOf(current.status) });
  }, [token, event, layout, current]);
  useResultInView(order.cancellation.value !== null, hasEnded);

  return (
    <>
      <Heading status={withCancelledEvent(current, codes, event)} event={event} />
      <MoveNote order={codes} />
      {event !== null && (
        <TicketCard
          event={event}
          layout={layout}
          status={current}
          stored={stored}
          isSimulated={codes?.simulated === true}
          when={movedStartOf(codes)}
        />
      )}
      <CrowdNote status={current} />
      <Refunds status={current} placeOf={placeOf} card={card} />
      {!hasEnded && (
        <TicketCodes
          order={codes}
          isUnavailable={lacksTickets(current)}
          event={event}
          layout={layout}
          orderId={orderId}
        />
      )}
      {event !== null && <About plan={event} />}
      <IssuedNote status={current} />
      {order.refusal.value !== null && (
        <p class="message alarm" role="alert" tabIndex={-1} data-result>
          {texts.notCancelled(order.refusal.value, event)}
        </p>
      )}
      {status === 'PENDING' && order.isDelayed.value && (
        <>
          <p class="message" role="status">
            {texts.delayed}
          </p>
          {cancellation}
        </>
      )}
      {hasJourney(current) && (
        <JourneySection
          key={`${hasEnded} ${hasEnded && seats.every(({ refund }) => refund === 'refunded')}`}
          orderId={orderId}
          isRefund={hasEnded}
          isEventCancelled={isEventCancelled(current, event)}
          timing={hasEnded ? stored?.refundTiming : stored?.timing}
        >
          {hasEnded && !isEventCancelled(current, event) && (
            <a class="button" href={`/hall/${current.eventId}`}>
              {texts.chooseOthers}
            </a>
          )}
          {!hasEnded && cancellation}
        </JourneySection>
      )}
      {status !== 'PENDING' && <OrderHistory token={token} event={event} />}
    </>
  );
}

/** The buttons that give seats back are far below the result, and can disappear with it. */
function useResultInView(isBusy: boolean, hasEnded: boolean): void {
  const wasBusy = useRef(false);
  useEffect(() => {
    if (wasBusy.current && !isBusy) {
      // A refusal comes after the refunds.
      if (hasEnded) focusHeading();
      else [...document.querySelectorAll<HTMLElement>('[data-result]')].at(-1)?.focus({ preventScroll: true });
      document.activeElement?.scrollIntoView({ block: 'center' });
    }
    wasBusy.current = isBusy;
  }, [isBusy, hasEnded]);
}

function Heading({ status: current, event }: Pick<TicketViewProps, 'status' | 'event'>) {
  const { status, reason } = current;
  const title = texts.status(current);
  // The tick is for what the buyer has asked for.
  const isBadNews = (status === 'CANCELLED' || status === 'REJECTED') && reason !== 'BUYER';
  useTitle(event === null ? title : `${title} · ${performanceName(event)}`);
  useEffect(() => {
    if (status !== 'PENDING') announce(title);
  }, [status, title]);
  return (
    <h1 data-status={status} data-bad={isBadNews}>
      {status !== 'PENDING' && <Icon name={isBadNews ? 'close' : 'tick'} size={26} />}
      {title}
    </h1>
  );
}

/** The status for the heading, which must not call an order confirmed whose tickets have ended. */
function withCancelledEvent(
  current: ReservationStatus,
  codes: OrderTickets | null,
  event: TicketEvent['event'],
): ReservationStatus {
  if (current.status !== 'CONFIRMED') return current;
  if (event?.cancelledAt !== undefined) return { ...current, status: 'CANCELLED', reason: 'EVENT_CANCELLED' };
  return areVoid(codes) ? { ...current, status: 'CANCELLED' } : current;
}

/** An order may have ended for another reason before its event was cancelled. */
function isEventCancelled({ reason }: ReservationStatus, event: TicketEvent['event']): boolean {
  return reason === 'EVENT_CANCELLED' || event?.cancelledAt !== undefined;
}

/** An issued order has no payment to follow, and its holder cannot cancel it. */
function hasJourney({ status, issuedAs }: ReservationStatus): boolean {
  return status !== 'PENDING' && issuedAs === undefined;
}

/** The note about a move has dates in the server's format, so the card beside it has the same. */
function movedStartOf(order: OrderTickets | null): string | undefined {
  return order?.movedFrom?.when === undefined ? undefined : order.when;
}

/** A buyer without an address gets no mail about a move. */
function MoveNote({ order }: { readonly order: OrderTickets | null }) {
  if (order?.movedFrom === undefined || areVoid(order)) return null;
  const { title, note } = texts.moved(order.movedFrom, order);
  return (
    <p class={`message alarm ${styles['moved']}`} role="alert">
      <b>{title}</b> {note}
    </p>
  );
}

function CrowdNote({ status: { status, maxSettlementDelayMs } }: { readonly status: ReservationStatus }) {
  if (status === 'PENDING' || maxSettlementDelayMs === undefined) return null;
  return (
    <p class="message" role="status">
      {texts.crowd(maxSettlementDelayMs)}
    </p>
  );
}

function IssuedNote({ status: { status, issuedAs } }: { readonly status: ReservationStatus }) {
  return status === 'CONFIRMED' && issuedAs !== undefined ? <small>{texts.issued}</small> : null;
}
