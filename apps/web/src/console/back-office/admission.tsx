/** The queue of an event, with the operator's pause and limit (Q12). */
import type { Admission, AdmissionChange } from '@seatlog/contracts';
import { countOf, formatNumber } from '../../page/formats.ts';
import { usePolled } from '../../page/use-polled.ts';
import { FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import styles from './admission.module.css';

const POLL_MS = 2000;

/** Shows nothing until the booking API has responded, because the rest of the page works without it. */
export function AdmissionSection({ eventId }: { readonly eventId: string }) {
  const url = `/api/sale/${eventId}/admission`;
  const polled = usePolled<Admission>(url, POLL_MS);
  const { post, failure } = useAction();
  if (polled.value === null) return null;

  const { isPaused, maxPace, defaultMaxPace } = polled.value;
  const change = (body: AdmissionChange): void => void post(url, body).then(polled.refresh);
  const setLimit = (submit: Event): void => {
    submit.preventDefault();
    const typed = new FormData(submit.currentTarget as HTMLFormElement).get('maxPace');
    change({ maxPace: typed === '' ? null : Number(typed) });
  };
  return (
    <section class="ruled" aria-label="Admission">
      <header>
        <h2 class={isPaused ? 'bad' : undefined}>{headingOf(polled.value)}</h2>
        <span class="quiet">{describeQueue(polled.value)}</span>
      </header>
      <FailureMessage failure={failure ?? polled.failure} />
      <form class={styles['controls']} onSubmit={setLimit}>
        <label>
          Limit of buyers per second
          <input
            key={maxPace}
            class="field small"
            name="maxPace"
            type="number"
            min={1}
            max={100_000}
            defaultValue={String(maxPace ?? '')}
            placeholder={String(defaultMaxPace ?? 'none')}
          />
        </label>
        <button type="submit" class="button small">
          Set the limit
        </button>
        <button type="button" class="button small" onClick={() => change({ isPaused: !isPaused })}>
          {isPaused ? 'Resume admission' : 'Pause admission'}
        </button>
      </form>
    </section>
  );
}

function headingOf({ isPaused, maxPace, defaultMaxPace }: Admission): string {
  if (isPaused) return 'Admission is paused';
  const limit = maxPace ?? defaultMaxPace;
  return limit === null ? 'Admission follows the shop' : `At most ${countOf(limit, 'buyer')} per second`;
}

function describeQueue({ queue }: Admission): string {
  if (queue === null) return 'There is no queue. A limit or a pause opens one.';
  return `${formatNumber(queue.waiting)} waiting, ${formatNumber(Math.round(queue.admittedPerSecond))} admitted per second`;
}
