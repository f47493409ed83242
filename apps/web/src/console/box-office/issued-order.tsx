import type { OperatorOrder, OrderLink } from '@seatlog/contracts';
import { useEffect, useRef } from 'preact/hooks';
import { QrCode } from '../../page/qr-code.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { totalOf } from '../orders/order-texts.ts';
import styles from './box-office.module.css';

const POLL_MS = 500;

/** The outcome of an order. Like every other one, it is decided by the database. */
export function IssuedOrder({
  link: { orderId, url },
  onDone,
}: {
  readonly link: OrderLink;
  readonly onDone: () => void;
}) {
  const order = usePolled<OperatorOrder>(`/api/orders/${orderId}`, POLL_MS).value;
  const section = useRef<HTMLElement>(null);
  useEffect(() => section.current?.focus(), []);
  return (
    <section ref={section} class={`ruled ${styles['issued']}`} aria-label="Issued order" tabIndex={-1}>
      <h2 aria-live="polite">{headingOf(order)}</h2>
      <p>
        Order <a href={`/orders/${orderId}`}>{orderId.slice(0, 8)}</a>
        {order !== null && `: ${order.tickets.map(({ place }) => place).join('; ')}`}
      </p>
      {order?.status === 'CONFIRMED' && <TicketLink url={url} />}
      <button type="button" class="button" onClick={onDone}>
        Issue more tickets
      </button>
    </section>
  );
}

function headingOf(order: OperatorOrder | null): string {
  if (order === null || order.status === 'PENDING') return 'The order is in the log, and waits for the database …';
  if (order.status !== 'CONFIRMED') return `The order is ${order.status.toLowerCase()}, so its tickets are not valid`;
  return order.issuedAs === 'guest' ? 'The guest tickets are issued' : `The tickets are issued. Take ${totalOf(order)}`;
}

export function TicketLink({ url }: { readonly url: string }) {
  return (
    <div class={styles['link']}>
      <a class="button main" href={url} target="_blank" rel="noreferrer">
        Open the tickets to print them
      </a>
      <p class="quiet">Or let the guest scan this link. The door needs the codes on that page, not this one.</p>
      <QrCode text={url} label="QR code of the link to the tickets" />
    </div>
  );
}
