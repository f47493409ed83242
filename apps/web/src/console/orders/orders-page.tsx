import type { Found, OperatorOrder, OrderEvent } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { useLocation } from 'preact-iso/router';
import { EventFinder } from '../event-finder.tsx';
import { Command, FailureMessage, Loading, Page, Scrolls } from '../page.tsx';
import { countOf, formatDateTime } from '../../page/formats.ts';
import { QrCode } from '../../page/qr-code.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { buyerOf, channelOf, countSeats, statusOf, totalOf } from './order-texts.ts';
import styles from './orders.module.css';

export default function OrdersPage() {
  const { value: events, failure } = usePolled<readonly OrderEvent[]>('/api/orders/events', null);
  return events === null ? <Loading failure={failure} /> : <Orders events={events} />;
}

function Orders({ events }: { readonly events: readonly OrderEvent[] }) {
  const { query, route } = useLocation();
  const search = query['search'] ?? '';
  // After `demo --event`, the page begins with the orders of that event. An empty id selects all events.
  const featured = events.filter(({ isFeatured }) => isFeatured);
  const eventId = query['event'] ?? (featured.length === 1 ? featured[0]?.eventId : undefined) ?? '';
  const url = `/api/orders?${new URLSearchParams({ search, ...(eventId !== '' && { event: eventId }) }).toString()}`;
  const { value: found, failure, refresh } = usePolled<Found<OperatorOrder>>(url, null);
  const show = (text: string, chosen: string) => route(`/orders?search=${encodeURIComponent(text)}&event=${chosen}`);
  const submit = (event: Event) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const text = (form.get('search') as string).trim();
    const chosen = form.get('event') as string;
    if (text === search && chosen === eventId) refresh();
    else show(text, chosen);
  };
  // The form stays while the orders load, so that the choice of the event keeps the focus.
  return (
    <Page
      title="Orders"
      actions={
        eventId !== '' && (
          <a class="button small" href={`/sale?event=${eventId}`}>
            Totals and export
          </a>
        )
      }
      heading={found === null ? 'Orders' : headingOf(found, search, eventId !== '')}
    >
      <EventFinder events={events} onChoose={(chosen) => show(search, chosen)} />
      <form class={`${styles['form']} ${styles['filter']}`} onSubmit={submit}>
        <label>
          Event
          <select
            class="field"
            name="event"
            value={eventId}
            onChange={({ currentTarget }) => currentTarget.form?.requestSubmit()}
          >
            <option value="">All events</option>
            {events.map((event) => (
              <option key={event.eventId} value={event.eventId}>
                {performanceWithZone(event)}
              </option>
            ))}
          </select>
        </label>
        <label>
          Name, email, order number, user id or payment reference
          <input key={search} class="field" type="search" name="search" maxLength={200} defaultValue={search} />
        </label>
        <button type="submit" class="button main">
          Search
        </button>
      </form>
      <FailureMessage failure={failure} />
      <DoorLink />
      {found !== null && found.orders.length > 0 && <OrderTable orders={found.orders} />}
    </Page>
  );
}

function headingOf({ orders, hasMore }: Found<OperatorOrder>, search: string, isOfEvent: boolean): string {
  const scope = isOfEvent ? ' of this event' : '';
  if (orders.length === 0)
    return search === '' ? `There are no orders${scope} yet` : `No order${scope} matches “${search}”`;
  const count = countOf(orders.length, 'order') + scope;
  if (search === '') return hasMore ? `The latest ${count}` : count;
  return `${hasMore ? 'The latest ' : ''}${count} for “${search}”`;
}

function OrderTable({ orders }: { readonly orders: readonly OperatorOrder[] }) {
  return (
    <Scrolls label="Orders">
      <table class={`rows ${styles['table']}`}>
        <thead>
          <tr>
            {['Order', 'Buyer', 'Email', 'Event', 'Channel', 'Seats', 'Total', 'Status', 'Placed'].map((name) => (
              <th key={name} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {orders.map((order) => (
            <tr key={order.orderId}>
              <th scope="row">
                <a class="mono" href={`/orders/${order.orderId}`}>
                  {order.orderId.slice(0, 8)}
                </a>
              </th>
              <td>
                <bdi>{buyerOf(order)}</bdi>
              </td>
              <td>{order.email}</td>
              <td class={styles['performance']}>{order.performance}</td>
              <td>{channelOf(order)}</td>
              <td>{countSeats(order)}</td>
              <td>{totalOf(order)}</td>
              <td>{statusOf(order)}</td>
              <td>{formatDateTime(order.createdAt, order.timeZone)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </Scrolls>
  );
}

function DoorLink() {
  const url = usePolled<{ readonly url: string | null }>('/api/door', null).value?.url ?? null;
  if (url === null) return null;
  return (
    <details class={styles['door']}>
      <summary>Link for the staff at the door</summary>
      <p>
        It allows scanning, searching for guests and the door list, and nothing else.{' '}
        <a href={url} target="_blank" rel="noreferrer">
          Open the door page
        </a>
        , or scan this code with a phone that can reach the shop.
      </p>
      <QrCode text={url} label="QR code of the door page" />
      <Command text={url} />
    </details>
  );
}
