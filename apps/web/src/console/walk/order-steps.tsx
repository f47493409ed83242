/** The pictures that follow one real order. */
import type { ParkedKey } from '@seatlog/contracts';
import type { GroupView, RecordPage, RecordTimes, TopicRecord } from '@seatlog/view-contracts';
import { useRef, useState } from 'preact/hooks';
import { preciseTime } from '../cluster/cluster-texts.ts';
import { StaleNotice } from '../cluster/live.tsx';
import { bytesPath, groupPath, ORDERS, partitionApi, partitionPath } from '../cluster/paths.ts';
import { Step, Steps } from '../cluster/steps.tsx';
import { FailureMessage } from '../page.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { formatDuration } from '../../page/formats.ts';
import { useSubject } from '../../stream/use-subject.ts';
import styles from './walk.module.css';

type Order = TopicRecord & { readonly topic: string };

const POLL_MS = 3000;
const WORKERS = 'db-writer';

const PURPOSES: readonly (readonly [prefix: string, text: string])[] = [
  [WORKERS, 'writes the row in PostgreSQL'],
  ['seat-map', 'colours the seat on every seat map'],
  ['seat-state', 'publishes the state of the seat to a compacted topic'],
  ['event-statistics', 'counts orders and revenue'],
];

/** Anyone may write to the topic, and it also has the cancellations. */
function isOrder({ value }: TopicRecord): boolean {
  try {
    const { type, orderId, orderSeats, paymentReference } = JSON.parse(value) as Record<string, unknown>;
    return type === 'ReservationCreated' && [orderId, orderSeats, paymentReference].every(Boolean);
  } catch {
    return false;
  }
}

/** Keeps the order that was the latest when the page opened, until the visitor asks for another one. */
function useLatestOrder() {
  const [order, setOrder] = useState<Order | null>(null);
  const url = order === null ? `/api/topics/${ORDERS}/records?search=ReservationCreated` : null;
  const { value: page, failure } = usePolled<RecordPage>(url, POLL_MS);
  // The page of the previous search comes back until the new one has arrived.
  const used = useRef<RecordPage | null>(null);
  const isNew = page !== null && page !== used.current;
  const latest = isNew ? page.records.find(isOrder) : undefined;
  if (latest !== undefined) {
    used.current = page;
    setOrder({ ...latest, topic: ORDERS });
  }
  return { order, isMissing: isNew && latest === undefined, failure, followLatest: () => setOrder(null) };
}

function useOrder() {
  const { order, isMissing, failure, followLatest } = useLatestOrder();
  const groups = useSubject<readonly GroupView[]>('groups');
  const positions = (groups.value ?? []).flatMap(({ groupId, partitions }) => {
    const position = partitions.find(({ topic, partition }) => topic === ORDERS && partition === order?.partition);
    if (position === undefined || order === null) return [];
    return [{ groupId, committed: position.committed ?? 0, hasRead: (position.committed ?? 0) > order.offset }];
  });
  // A worker also commits past a record that it has parked.
  const isPassed = positions.some(({ groupId, hasRead }) => groupId === WORKERS && hasRead);
  const parked = usePolled<readonly ParkedKey[]>(isPassed ? '/api/parked' : null, POLL_MS).value ?? [];
  const isParked = parked.some(({ key }) => key === order?.key);
  const readers = positions.map((reader) => ({ ...reader, hasParked: isParked && reader.groupId === WORKERS }));
  const bar = (
    <>
      {isMissing && (
        <p class={styles['empty']}>
          There is no order yet. <a href="/shop">Buy a seat</a>, and it will appear here.
        </p>
      )}
      {order !== null && (
        <div class={styles['bar']}>
          <button type="button" class="button main small" onClick={followLatest}>
            Follow the latest order
          </button>
          <span>
            Seat <code>{order.key}</code> is <a href={bytesPath(order, order.offset)}>record {order.offset}</a> of{' '}
            <a href={partitionPath(order)}>
              <code>
                {ORDERS}-{order.partition}
              </code>
            </a>
          </span>
        </div>
      )}
      <FailureMessage failure={failure} />
      <StaleNotice error={groups.error} />
    </>
  );
  return { order, readers, bar };
}

export function Lifecycle() {
  const { order, readers, bar } = useOrder();
  const url = order && partitionApi(order, `times?offset=${order.offset}`);
  const times = usePolled<readonly (RecordTimes & { brokerId: number })[]>(url, null).value ?? [];
  if (order === null) return bar;
  const leader = times.find(({ wasLeader }) => wasLeader);
  const after = (at: number | null = null) => (at === null ? 'Not available' : `+${formatDuration(at - order.at)}`);
  const done = readers.filter(({ hasRead, hasParked }) => hasRead && !hasParked).length;
  return (
    <>
      {bar}
      <Steps>
        <Step title="Publish">
          <b class={styles['figure']}>{preciseTime(order.at)}</b>
          <p>
            The shop sends the record with a key, by default its seat. The hash of the key selects{' '}
            <b>partition {order.partition}</b>.
          </p>
        </Step>
        <Step title="Log">
          <b class={styles['figure']}>{after(leader?.appendedAt)}</b>
          <p>
            The leader appends it at <b>offset {order.offset}</b>, and the followers copy it.
          </p>
          <ul>
            {times.map(({ brokerId, appendedAt, wasLeader }) => (
              <li key={brokerId}>
                Broker {brokerId}
                {wasLeader && ', the leader'}: <b>{after(appendedAt)}</b>
              </li>
            ))}
          </ul>
        </Step>
        <Step title="Fetch">
          <b class={styles['figure']}>{after(leader?.committedAt)}</b>
          <p>
            The high watermark passes the record. The leader acknowledges it to the shop, and responds to the waiting
            fetches of the consumers.
          </p>
        </Step>
        <Step title="Commit" isDone={done > 0 && done === readers.length}>
          <b class={styles['figure']}>
            {done} of {readers.length} groups
          </b>
          <p>
            A group that has processed the record commits an offset above {order.offset}. After a restart it continues
            there.
          </p>
        </Step>
      </Steps>
      <Readers order={order} readers={readers} />
    </>
  );
}

export function ApplicationStep() {
  const { order, readers, bar } = useOrder();
  return (
    <>
      {bar}
      {order !== null && <code class={styles['value']}>{order.value}</code>}
      {order !== null && <Readers order={order} readers={readers} />}
    </>
  );
}

/** One row per group, with the records up to the order. Those that the group has not committed are hatched. */
function Readers({
  order,
  readers,
}: {
  readonly order: Order;
  readonly readers: ReturnType<typeof useOrder>['readers'];
}) {
  const offsets = Array.from({ length: Math.min(12, order.offset + 1) }, (_, index) => order.offset - index).reverse();
  return (
    <div>
      {readers.map(({ groupId, committed, hasRead, hasParked }) => (
        <div key={groupId} class={`ruled ${styles['comparison']}`}>
          <p>
            <a href={groupPath(groupId)}>
              <b>{groupId}</b>
            </a>{' '}
            <small>{PURPOSES.find(([prefix]) => groupId.startsWith(prefix))?.[1]}</small>
          </p>
          <span class={styles['records']} aria-hidden="true">
            {offsets.map((offset) => (
              <i key={offset} data-read={offset < committed} />
            ))}
            record {order.offset}
          </span>
          <p>
            {hasParked ? (
              <a class="bad" href="/sale">
                has parked records of this seat
              </a>
            ) : (
              <b class={hasRead ? 'fine' : ''}>{hasRead ? '✓ has processed it' : 'has not committed it yet'}</b>
            )}{' '}
            <small>committed offset {committed}</small>
          </p>
        </div>
      ))}
    </div>
  );
}
