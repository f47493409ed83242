/** The queue of an event: its pace, what limits that, and the operator's settings (Q12). */
import type { Admission, AdmissionChange } from '@seatlog/contracts';
import { countOf, formatNumber } from '../../page/formats.ts';
import { usePolled } from '../../page/use-polled.ts';
import { type Lane, LaneCharts, type Point } from '../control/lane-charts.tsx';
import { FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import styles from './admission.module.css';

type Queue = NonNullable<Admission['queue']>;

const POLL_MS = 2000;
const MIN_SPAN_MS = 60_000;
/** An overloaded API reports only every few seconds. */
const MAX_GAP_MS = 10_000;

const LIMITS: Readonly<Record<NonNullable<Queue['limit']>, string>> = {
  growth:
    'That is the automatic pace. A rehearsal with seatlog load --pace find shows whether you can set a higher one.',
  setting: 'That is the pace that you have set.',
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
  const url = `/api/sale/${eventId}/admission`;
  const polled = usePolled<Admission>(url, POLL_MS);
  const { post, failure } = useAction();
  if (polled.value === null) return null;

  const { isPaused, pace, maxPace, defaultPace, defaultMaxPace, queue } = polled.value;
  const change = (body: AdmissionChange): void => void post(url, body).then(polled.refresh);
  return (
    <section class="ruled" aria-label="Admission">
      <header>
        <h2 class={isPaused ? 'bad' : undefined}>{headingOf(polled.value)}</h2>
        <span class="quiet">{describeQueue(polled.value)}</span>
      </header>
      <FailureMessage failure={failure ?? polled.failure} />
      <div class={styles['controls']}>
        <RateForm
          name="Pace"
          value={pace}
          otherwise={defaultPace ?? 'automatic'}
          onSet={(rate) => change({ pace: rate })}
        />
        <RateForm
          name="Limit"
          value={maxPace}
          otherwise={defaultMaxPace ?? 'none'}
          onSet={(rate) => change({ maxPace: rate })}
        />
        <button type="button" class="button small" onClick={() => change({ isPaused: !isPaused })}>
          {isPaused ? 'Resume admission' : 'Pause admission'}
        </button>
      </div>
      {queue?.limit && (
        <>
          <PaceChart history={queue.history} />
          <p class={styles['limit']}>
            The pace is {countOf(queue.pace, 'buyer')} per second. {LIMITS[queue.limit]}
          </p>
        </>
      )}
    </section>
  );
}

interface RateFormProps {
  readonly name: string;
  readonly value: number | null | undefined;
  /** What applies while the field is empty. */
  readonly otherwise: number | string;
  readonly onSet: (perSecond: number | null) => void;
}

function RateForm({ name, value, otherwise, onSet }: RateFormProps) {
  const onSubmit = (submit: Event): void => {
    submit.preventDefault();
    const typed = new FormData(submit.currentTarget as HTMLFormElement).get('rate');
    onSet(typed === '' ? null : Number(typed));
  };
  return (
    <form onSubmit={onSubmit}>
      <label>
        {name} per second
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
        Set the {name.toLowerCase()}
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

function headingOf(admission: Admission): string {
  if (admission.isPaused) return 'Admission is paused';
  const pace = admission.pace ?? admission.defaultPace;
  const limit = admission.maxPace ?? admission.defaultMaxPace;
  if (limit !== null && limit < (pace ?? Infinity)) return `At most ${countOf(limit, 'buyer')} per second`;
  return pace ? `The pace is set to ${countOf(pace, 'buyer')} per second` : 'The pace is automatic';
}

function describeQueue({ queue }: Admission): string {
  if (queue === null) return 'There is no queue. A pace, a limit or a pause applies from 30 minutes before the sale.';
  return `${formatNumber(queue.waiting)} waiting, ${formatNumber(Math.round(queue.admittedPerSecond))} admitted per second`;
}
