/** A ticket, the journey of its order, and its cancellation. */
import type { ReservationStatus, SeatingPlan } from '@seatlog/contracts';
import { useEffect, useMemo } from 'preact/hooks';
import { JourneySection } from '../journey/journey-section.tsx';
import { announce } from '../../page/announcer.tsx';
import { formatMoney } from '../../page/formats.ts';
import { HallLayout } from '@seatlog/seating-plans';
import { GhostBar } from '../ghost-bar.tsx';
import { NotFound } from '../not-found.tsx';
import { About } from '../organiser.tsx';
import { settings } from '../settings.ts';
import { TopBar } from '../top-bar.tsx';
import { type Loaded, useLoaded } from '../../page/use-loaded.ts';
import { useTitle } from '../../page/use-title.ts';
import { onWake } from '../../page/wake.ts';
import { Icon } from '../../theme/icon.tsx';
import { GiveBack } from './give-back.tsx';
import { lacksTickets, Order } from './order.ts';
import { takePlanOfOrder } from './plan-of-order.ts';
import { Refunds } from './refunds.tsx';
import { TicketCard } from './ticket-card.tsx';
import { TicketCodes } from './ticket-codes.tsx';
import { tickets, updateTicket } from './ticket-store.ts';
import styles from './tickets-page.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';
import { useHasPassed } from './use-has-passed.ts';

export function TicketPage({ params }: { readonly params?: Readonly<Record<string, string>> }) {
  const token = params?.['token'] ?? '';
  return <TicketOrder key={token} token={token} />;
}

function TicketOrder({ token }: { readonly token: string }) {
  const order = useMemo(() => new Order(token), [token]);
  const status = order.status.value;
  const shop = settings.value;
  const handed = useMemo(() => takePlanOfOrder(token), [token]);
  const loaded = useLoaded<SeatingPlan>(
    shop === null || status === null || handed !== null ? null : `${shop.mapUrl}/halls/${status.eventId}`,
  );
  const plan: Loaded<SeatingPlan> = handed === null ? loaded : { type: 'loaded', value: handed };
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
        {(order.hasFailed.value || (plan.type === 'loading' && plan.hasFailed)) && (
          <p class="message" role="status">
            {texts.unavailable}
          </p>
        )}
        {status === null && handed !== null && <h1 data-status="PENDING">{texts.recording}</h1>}
        {status !== null && plan.type === 'loaded' && (
          <TicketView token={token} order={order} status={status} plan={plan.value} />
        )}
      </main>
      {plan.type === 'loaded' && <GhostBar plan={plan.value} />}
    </div>
  );
}

interface TicketViewProps {
  readonly token: string;
  readonly order: Order;
  readonly status: ReservationStatus;
  readonly plan: SeatingPlan;
}

function TicketView({ token, order, status: current, plan }: TicketViewProps) {
  const layout = useMemo(() => new HallLayout(plan), [plan]);
  const placeOf = (seatId: string): string => texts.seat(layout, seatId);
  const { status, seats, orderId } = current;
  const stored = tickets.value.find((ticket) => ticket.token === token);
  const amount = formatMoney({
    amount: seats.reduce((sum, { price }) => sum + price.amount, 0),
    currency: plan.currency,
  });
  const title = texts.status(current);
  const hasEnded = status === 'CANCELLED' || status === 'REJECTED';
  // The tick is for what the buyer has asked for.
  const isBadNews = hasEnded && current.reason !== 'BUYER';
  const isFinal = useHasPassed(plan.refundableUntil, order.clock);
  const codes = order.tickets.value;

  const cancellation = (
    <>
      {!isFinal && (
        <GiveBack
          order={order}
          status={current}
          placeOf={placeOf}
          card={stored?.card ?? ''}
          onAccepted={(refundTiming) => updateTicket(token, { refundTiming })}
        />
      )}
      {plan.refundableUntil !== undefined && (
        <small>{texts.refundableUntil(plan.refundableUntil, plan.timeZone, isFinal)}</small>
      )}
    </>
  );

  useTitle(title);
  useEffect(() => {
    if (status !== 'PENDING') announce(title);
    if (hasEnded) updateTicket(token, { isCancelled: true, isRejected: status === 'REJECTED' });
  }, [status, title, hasEnded, token]);

  return (
    <>
      <h1 data-status={status} data-bad={isBadNews}>
        {status !== 'PENDING' && <Icon name={isBadNews ? 'close' : 'tick'} size={26} />}
        {title}
      </h1>
      <TicketCard
        layout={layout}
        status={current}
        amount={amount}
        stored={stored}
        isSimulated={codes?.simulated === true}
      />
      <CrowdNote status={current} />
      <Refunds status={current} placeOf={placeOf} card={stored?.card ?? ''} />
      {!hasEnded && (
        <TicketCodes order={codes} isUnavailable={lacksTickets(current)} layout={layout} orderId={orderId} />
      )}
      <About plan={plan} />
      <IssuedNote status={current} />
      {order.refusal.value !== null && (
        <p class="message alarm" role="alert">
          {texts.notCancelled(order.refusal.value)}
          <code>{order.refusal.value.code}</code>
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
          timing={hasEnded ? stored?.refundTiming : stored?.timing}
        >
          {hasEnded && current.reason !== 'EVENT_CANCELLED' && (
            <a class="button" href={`/hall/${plan.eventId}`}>
              {texts.chooseOthers}
            </a>
          )}
          {!hasEnded && cancellation}
        </JourneySection>
      )}
    </>
  );
}

/** An issued order has no payment to follow, and its holder cannot cancel it. */
function hasJourney({ status, issuedAs }: ReservationStatus): boolean {
  return status !== 'PENDING' && issuedAs === undefined;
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
