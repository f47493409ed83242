/** The pace of the shop and of one event's queue, what limits them, and the operator's settings (Q12). */
import type { Admission, AdmissionChange, ShopAdmission } from '@seatlog/contracts';
import { countOf, formatNumber } from '../../page/formats.ts';
import { usePolled } from '../../page/use-polled.ts';
import { type Lane, LaneCharts, type Point } from '../control/lane-charts.tsx';
import { FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import styles from './admission.module.css';

type Queue = NonNullable<Admission['queue']>;

const SHOP_URL = '/api/admission';
const POLL_MS = 2000;
const MIN_SPAN_MS = 60_000;
/** An overloaded API reports only every few seconds. */
const MAX_GAP_MS = 10_000;

const LIMITS: Readonly<Record<NonNullable<Queue['limit']>, string>> = {
  growth:
    'It comes from the automatic pace. A rehearsal with seatlog load --pace find shows whether you can set a higher one.',
  setting: 'It comes from the pace that you have set.',
  operator: 'Your limit or pause lowers it.',
  'first-orders': 'Few buyers are let in until the first orders have shown how fast the workers are.',
  workers: 'The workers lower it, because they cannot confirm more orders. Add workers, or check the database.',
  api: 'The API lowers it, because requests had to wait or failed.',
  arrivals: 'A rush of visitors lowers it until they have their places.',
  provider: 'The rate limit of the payment provider lowers it.',
  seats: 'The seats lower it, because only buyers who will find free ones are let in.',
  shoppers: 'WAITING_ROOM_MAX_SHOPPERS lowers it, because that many buyers are in the shop.',
};

/** Shows nothing until the booking API has responded, because the rest of the page works without it. */
export function AdmissionSection({ eventId }: { readonly eventId: string }) {
  const polled = usePolled<ShopAdmission>(SHOP_URL, POLL_MS);
  const { post, failure } = useAction();
  const shop = polled.value;
  const change = (body: AdmissionChange): void => void post(SHOP_URL, body).then(polled.refresh);
  return (
    <>
      {shop !== null && (
        <section class="ruled" aria-label="Whole shop">
          <header>
            <h2 class={shop.isPaused ? 'bad' : undefined}>{shopHeadingOf(shop)}</h2>
            <span class="quiet">{describeShop(shop)}</span>
          </header>
          <FailureMessage failure={failure} />
          <div class={styles['controls']}>
            <RateForm
              label="Orders per second"
              action="Set for the shop"
              value={shop.pace}
              otherwise={shop.defaultPace ?? 'automatic'}
              onSet={(rate) => change({ pace: rate })}
            />
            <button type="button" class="button small" onClick={() => change({ isPaused: !shop.isPaused })}>
              {shop.isPaused ? 'Resume all events' : 'Pause all events'}
            </button>
          </div>
          {shop.queues > 1 && <PaceReport queue={shop.queue} subject="The shop’s pace" />}
        </section>
      )}
      <EventAdmission eventId={eventId} shop={shop} />
    </>
  );
}

function EventAdmission({ eventId, shop }: { readonly eventId: string; readonly shop: ShopAdmission | null }) {
  const url = `/api/sale/${eventId}/admission`;
  const polled = usePolled<Admission>(url, POLL_MS);
  const { post, failure } = useAction();
  if (polled.value === null) return null;

  const { isPaused, pace, maxPace, defaultPace, defaultMaxPace, queue } = polled.value;
  const change = (body: AdmissionChange): void => void post(url, body).then(polled.refresh);
  return (
    <section class="ruled" aria-label="Admission">
      <header>
        <h2 class={isPaused ? 'bad' : undefined}>{headingOf(polled.value, shop)}</h2>
        <span class="quiet">{describeQueue(polled.value)}</span>
      </header>
      <FailureMessage failure={failure ?? polled.failure} />
      <div class={styles['controls']}>
        <RateForm
          label="Pace per second"
          action="Set the pace"
          value={pace}
          otherwise={defaultPace ?? 'automatic'}
          onSet={(rate) => change({ pace: rate })}
        />
        <RateForm
          label="Limit per second"
          action="Set the limit"
          value={maxPace}
          otherwise={defaultMaxPace ?? 'none'}
          onSet={(rate) => change({ maxPace: rate })}
        />
        <button type="button" class="button small" onClick={() => change({ isPaused: !isPaused })}>
          {isPaused ? 'Resume admission' : 'Pause admission'}
        </button>
      </div>
      <PaceReport queue={queue} subject={(shop?.queues ?? 0) > 1 ? 'This event’s share' : 'The pace'} />
    </section>
  );
}

function PaceReport({ queue, subject }: { readonly queue: Queue | null; readonly subject: string }) {
  if (!queue?.limit) return null;
  return (
    <>
      <PaceChart history={queue.history} />
      <p class={styles['limit']}>
        {subject} is {countOf(queue.pace, 'order')} per second. {LIMITS[queue.limit]}
      </p>
    </>
  );
}

interface RateFormProps {
  readonly label: string;
  readonly action: string;
  readonly value: number | null | undefined;
  /** What applies while the field is empty. */
  readonly otherwise: number | string;
  readonly onSet: (perSecond: number | null) => void;
}

function RateForm({ label, action, value, otherwise, onSet }: RateFormProps) {
  const onSubmit = (submit: Event): void => {
    submit.preventDefault();
    const typed = new FormData(submit.currentTarget as HTMLFormElement).get('rate');
    onSet(typed === '' ? null : Number(typed));
  };
  return (
    <form onSubmit={onSubmit}>
      <label>
        {label}
        <input
          key={value}
          class="field small"
          name="rate"
          type="number"
          min={1}
          max={100_000}
          defaultValue={String(value ?? '')}
          placeholder={String(otherwise)}
        />
      </label>
      <button type="submit" class="button small">
        {action}
      </button>
    </form>
  );
}

function PaceChart({ history }: Pick<Queue, 'history'>) {
  const from = history[0]?.at;
  const end = history.at(-1)?.at;
  if (from === undefined || end === undefined) return null;
  const pointsOf = (name: 'pace' | 'admitted' | 'confirmed'): Point[] =>
    history.map((point) => [point.at, point[name]]);
  const lane: Lane = {
    title: 'Per second',
    height: 150,
    maxGapMs: MAX_GAP_MS,
    series: [
      { name: 'pace', colour: 'line', shape: 'area', points: pointsOf('pace') },
      { name: 'admitted buyers', colour: 'ink', points: pointsOf('admitted') },
      { name: 'confirmed orders', colour: 'price-2', points: pointsOf('confirmed') },
    ],
  };
  return <LaneCharts lanes={[lane]} from={from} to={Math.max(end, from + MIN_SPAN_MS)} end={end} />;
}

function shopHeadingOf({ isPaused, pace, defaultPace }: ShopAdmission): string {
  if (isPaused) return 'The whole shop is paused';
  const perSecond = pace ?? defaultPace;
  return perSecond ? `All events share ${countOf(perSecond, 'order')} per second` : 'All events share one pace';
}

function describeShop(shop: ShopAdmission): string {
  if (shop.queue === null) return 'No queue is open. The pace applies to a crowd, and a pause to every new visitor.';
  return `${countOf(shop.queues, 'queue')} with ${countOf(shop.queue.waiting, 'buyer')}`;
}

function headingOf(admission: Admission, shop: ShopAdmission | null): string {
  if (admission.isPaused) return 'Admission is paused';
  if (shop?.isPaused) return 'This event is paused with the shop';
  const pace = admission.pace ?? admission.defaultPace;
  const limit = admission.maxPace ?? admission.defaultMaxPace;
  if (limit !== null && limit < (pace ?? Infinity)) return `At most ${countOf(limit, 'buyer')} per second`;
  if (pace) return `The pace is set to ${countOf(pace, 'order')} per second`;
  return (shop?.pace ?? shop?.defaultPace) ? 'The pace is a share of the shop’s' : 'The pace is automatic';
}

function describeQueue({ queue }: Admission): string {
  if (queue === null)
    return 'This event has no queue. A pace, a limit or a pause applies from 30 minutes before the sale.';
  return `${formatNumber(queue.waiting)} waiting for this event, ${formatNumber(Math.round(queue.admittedPerSecond))} admitted per second`;
}
