/** A ticket, the journey of its order, and its cancellation. */
import { useSignal } from '@preact/signals';
import type { ReservationStatus, SeatingPlan } from '@seatlog/view-contracts';
import { useEffect, useMemo } from 'preact/hooks';
import { JourneySection } from '../journey/journey-section.tsx';
import { announce } from '../page/announcer.tsx';
import { formatMoney } from '../page/formats.ts';
import { GhostBar } from '../shop/ghost-bar.tsx';
import { NotFound } from '../shop/not-found.tsx';
import { settings } from '../shop/settings.ts';
import { TopBar } from '../shop/top-bar.tsx';
import { useLoaded } from '../page/use-loaded.ts';
import { useTitle } from '../page/use-title.ts';
import { Icon } from '../theme/icon.tsx';
import { CancelDialog } from './cancel-dialog.tsx';
import { Order } from './order.ts';
import { TicketCard } from './ticket-card.tsx';
import { tickets, updateTicket } from './ticket-store.ts';
import styles from './tickets-page.module.css';
import { ticketTexts as texts } from './tickets-texts.ts';

export function TicketPage({ params }: { readonly params?: Readonly<Record<string, string>> }) {
  const token = params?.['token'] ?? '';
  return <TicketOrder key={token} token={token} />;
}

function TicketOrder({ token }: { readonly token: string }) {
  const order = useMemo(() => new Order(token), [token]);
  const status = order.status.value;
  const shop = settings.value;
  const plan = useLoaded<SeatingPlan>(
    shop === null || status === null ? null : `${shop.mapUrl}/halls/${status.eventId}`,
  );
  useEffect(() => {
    void order.follow();
    return () => order.close();
  }, [order]);

  if (order.isMissing.value) return <NotFound text={texts.notFound} />;
  return (
    <div class={styles['page']}>
      <TopBar isTickets />
      <main>
        {order.hasFailed.value && (
          <p class="message" role="status">
            {texts.unavailable}
          </p>
        )}
        {status !== null && plan.type === 'loaded' && (
          <TicketView token={token} order={order} status={status} plan={plan.value} />
        )}
      </main>
      {status !== null && <GhostBar eventId={status.eventId} />}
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
  const isAsking = useSignal(false);
  const { status, seats, reservationId } = current;
  const stored = tickets.value.find((ticket) => ticket.token === token);
  const amount = formatMoney({
    amount: seats.reduce((sum, { price }) => sum + price.amount, 0),
    currency: plan.currency,
  });
  const title = texts.status(current, amount);
  const hasEnded = status === 'CANCELLED' || status === 'REJECTED';
  const isFinal = plan.refundableUntil !== undefined && Date.parse(plan.refundableUntil) < Date.now();

  const cancellation = isFinal ? (
    <small>{texts.refundableUntil(plan.refundableUntil ?? '')}</small>
  ) : (
    <button
      type="button"
      class="button"
      aria-disabled={order.isCancelling.value}
      onClick={() => (isAsking.value = !order.isCancelling.value)}
    >
      {order.isCancelling.value ? texts.cancelling : texts.cancel}
    </button>
  );

  useTitle(title);
  useEffect(() => {
    if (status !== 'PENDING') announce(title);
    if (hasEnded) updateTicket(token, { isCancelled: true, isRejected: status === 'REJECTED' });
  }, [status, title, hasEnded, token]);

  return (
    <>
      <h1 data-status={status}>
        {status !== 'PENDING' && <Icon name={status === 'REJECTED' ? 'close' : 'tick'} size={26} />}
        {title}
      </h1>
      <TicketCard plan={plan} status={current} amount={amount} stored={stored} />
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
      {status !== 'PENDING' && (
        <JourneySection
          key={hasEnded}
          reservationId={reservationId}
          isRefund={hasEnded}
          timing={hasEnded ? stored?.refundTiming : stored?.timing}
        >
          {hasEnded && (
            <a class="button" href={`/hall/${plan.eventId}`}>
              {texts.chooseOthers}
            </a>
          )}
          {!hasEnded && cancellation}
        </JourneySection>
      )}
      {isAsking.value && (
        <CancelDialog
          seats={seats.length}
          amount={amount}
          card={stored?.card ?? ''}
          onConfirm={() => {
            isAsking.value = false;
            void order.cancel((refundTiming) => updateTicket(token, { refundTiming }));
          }}
          onClose={() => (isAsking.value = false)}
        />
      )}
    </>
  );
}
