import type { OperatorOrderDetails, OrderLink, UndoneAdmission } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { Command, FailureMessage, Loading, Page, Scrolls } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { TicketLink } from '../box-office/issued-order.tsx';
import { bytesPath, ORDERS } from '../cluster/paths.ts';
import { formatDateTime } from '../../page/formats.ts';
import { Timeline } from '../../page/timeline.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { focusHeading } from '../../page/use-title.ts';
import { Dialog } from '../../theme/dialog.tsx';
import { OrderPayments } from './order-payments.tsx';
import { buyerOf, describeMail, describeTicket, seatsOf, statusOf, totalOf } from './order-texts.ts';
import styles from './orders.module.css';

const POLL_MS = 2000;

interface PartProps {
  readonly order: OperatorOrderDetails;
  readonly onChange: () => void;
}

export default function OrderPage({ params }: { readonly params?: Readonly<Record<string, string>> }) {
  const url = `/api/orders/${encodeURIComponent(params?.['id'] ?? '')}`;
  const { value: order, failure, refresh } = usePolled<OperatorOrderDetails>(url, POLL_MS);
  if (order === null) return <Loading failure={failure} />;
  const number = order.orderId.slice(0, 8);
  return (
    <Page
      title={`Order ${number} for ${order.performance}`}
      where={
        <>
          <a href="/orders">Orders</a> <b class="mono">{number}</b>
        </>
      }
      heading={
        <>
          <bdi>{buyerOf(order)}</bdi>: {statusOf(order).toLowerCase()}
        </>
      }
      lead={`${order.performance}, ${totalOf(order)}. ${describeOrigin(order)}.`}
    >
      <FailureMessage failure={failure} />
      {order.details?.map((line) => (
        <p key={line}>{line}</p>
      ))}
      <Scrolls label="Tickets">
        <table class="rows">
          <thead>
            <tr>
              {['Seat', 'Price', 'Ticket'].map((name) => (
                <th key={name} scope="col">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {order.tickets.map((ticket) => (
              <tr key={ticket.seatId}>
                <th scope="row">{ticket.place}</th>
                <td>{totalOf(order, [ticket])}</td>
                <td>
                  <TicketState order={order} ticket={ticket} onChange={refresh} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </Scrolls>
      {order.status === 'CONFIRMED' && <Cancellation order={order} onChange={refresh} />}
      {order.status === 'CONFIRMED' && <Link orderId={order.orderId} />}
      <section class={`ruled ${styles['timeline']}`}>
        <h2>Timeline</h2>
        <Timeline
          steps={order.timeline}
          timeZone={order.timeZone}
          recordPath={(partition, offset) => bytesPath({ topic: ORDERS, partition }, offset)}
        />
      </section>
      <OrderPayments order={order} onChange={refresh} />
      <Mails order={order} onChange={refresh} />
      {(order.name ?? order.email) !== null && (
        <p class="ruled">
          To erase the name, the address and the mails: <Command text={`seatlog buyers erase ${order.orderId}`} />
        </p>
      )}
    </Page>
  );
}

function describeOrigin({ issuedAs, createdAt, timeZone, userId }: OperatorOrderDetails): string {
  const time = formatDateTime(createdAt, timeZone);
  if (issuedAs === null) return `Placed on ${time} by the user ${userId}`;
  return `${issuedAs === 'guest' ? 'Issued to a guest' : 'Sold at the box office'} on ${time}`;
}

function describeUndoing({ admittedAt, gate, undoneAt, undoneAtGate }: UndoneAdmission, timeZone: string): string {
  const who = undoneAtGate === null ? 'by an operator' : `at ${undoneAtGate || 'a door'}`;
  return `admitted on ${formatDateTime(admittedAt, timeZone)}${gate === '' ? '' : ` at ${gate}`}, undone on ${formatDateTime(undoneAt, timeZone)} ${who}`;
}

function TicketState({
  order,
  ticket,
  onChange,
}: PartProps & { readonly ticket: OperatorOrderDetails['tickets'][number] }) {
  const { post, failure } = useAction();
  const { seatId, admittedAt } = ticket;
  const [isOutdated, setOutdated] = useState(false);
  const undo = async () => {
    const url = `/api/orders/${order.orderId}/undone-admissions`;
    const changed = await post<OperatorOrderDetails>(url, { seatId, admittedAt });
    setOutdated(changed?.tickets.some((each) => each.seatId === seatId && each.admittedAt !== null) === true);
    onChange();
  };
  return (
    <>
      {describeTicket(ticket, order.timeZone)}{' '}
      {admittedAt !== null && (
        <button type="button" class="button small" onClick={() => void undo()}>
          Undo the admission
        </button>
      )}
      {order.undoneAdmissions
        .filter((undone) => undone.seatId === seatId)
        .map((undone) => (
          <p key={undone.admittedAt} class="quiet">
            {describeUndoing(undone, order.timeZone)}
          </p>
        ))}
      {isOutdated && admittedAt !== null && (
        <p class="message alarm" role="alert">
          Nothing was undone, because the ticket has been admitted again in the meantime.
        </p>
      )}
      <FailureMessage failure={failure} />
    </>
  );
}

function Link({ orderId }: { readonly orderId: string }) {
  const [isOpen, setOpen] = useState(false);
  const { value, failure } = usePolled<OrderLink>(isOpen ? `/api/orders/${orderId}/link` : null, null);
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Show or print the tickets</summary>
      <FailureMessage failure={failure} />
      {value !== null && <TicketLink url={value.url} />}
    </details>
  );
}

function Cancellation({ order, onChange }: PartProps) {
  const [isAsking, setAsking] = useState(false);
  const { post, failure, isInFlight } = useAction();
  const live = seatsOf(order);
  const amount = totalOf(order);
  const isFree = live.every((ticket) => ticket.amount === 0);
  const isRefunded = order.issuedAs === null && !isFree;
  const action = isRefunded ? 'Cancel and refund' : 'Cancel the tickets';
  const money = isRefunded ? `The buyer gets ${amount} back.` : `The box office must pay ${amount} back itself.`;
  const cancel = async () => {
    setAsking(false);
    if ((await post(`/api/orders/${order.orderId}/cancellation`)) !== null) {
      // The button disappears, and the heading has the result.
      focusHeading();
      document.activeElement?.scrollIntoView({ block: 'nearest' });
    }
    onChange();
  };
  return (
    <div>
      <button type="button" class="button" aria-disabled={isInFlight} onClick={() => setAsking(true)}>
        {action} …
      </button>
      <FailureMessage failure={failure} />
      {isAsking && (
        <Dialog title="Cancel this order?" onClose={() => setAsking(false)}>
          <p>
            <b>{order.performance}</b>
          </p>
          <p>
            {!isFree && money} The tickets become invalid, and the seats are on sale again unless they are blocked.
            {live.some(({ state }) => state === 'admitted') && <b> Guests of this order have already been admitted.</b>}
            {live.some(({ disputed }) => disputed) && <b> The refund waits for the end of the dispute.</b>}
          </p>
          <div class="actions">
            <button type="button" class="button main" onClick={() => void cancel()}>
              {isRefunded ? `${action} ${amount}` : action}
            </button>
            <button type="button" class="button" data-focus onClick={() => setAsking(false)}>
              Keep it
            </button>
          </div>
        </Dialog>
      )}
    </div>
  );
}

function Mails({ order, onChange }: PartProps) {
  const { post, failure, isInFlight } = useAction();
  const [typed, setTyped] = useState<string | null>(null);
  const email = typed ?? order.email ?? '';
  const isReplacing = order.email !== null && email.trim() !== order.email;
  const send = async (event: Event) => {
    event.preventDefault();
    await post(`/api/orders/${order.orderId}/mails`, { email });
    onChange();
  };
  return (
    <section class={`ruled ${styles['mails']}`}>
      <h2>{order.email === null ? 'The order has no address' : `Mail to ${order.email}`}</h2>
      <ul>
        {order.mails.map((mail) => (
          <li key={mail.mailId}>{describeMail(mail, order.timeZone)}</li>
        ))}
      </ul>
      {order.status === 'CONFIRMED' && (
        <form class={styles['form']} onSubmit={(event) => void send(event)}>
          <label>
            Address
            <input
              class="field"
              name="email"
              inputMode="email"
              required
              value={email}
              aria-describedby="replacing"
              onInput={({ currentTarget }) => setTyped(currentTarget.value)}
            />
          </label>
          {/* The response can come before the second click of a double click, which would send another mail. */}
          <button
            type="submit"
            class="button"
            aria-disabled={isInFlight}
            onClick={(click) => click.detail > 1 && click.preventDefault()}
          >
            Send the tickets
          </button>
        </form>
      )}
      <p id="replacing" class={isReplacing ? 'message' : undefined} role="status">
        {isReplacing && `Sending replaces the order's address. ${order.email} will get no more mail about this order.`}
      </p>
      <FailureMessage failure={failure} />
    </section>
  );
}
