/** The timeline of an order, which is the same for its buyer and for an operator. */
import type { TimelineStep } from '@seatlog/contracts';
import { formatDuration, formatSecond } from './formats.ts';
import styles from './timeline.module.css';

const STEPS: Readonly<Record<TimelineStep['type'], string>> = {
  placed: 'Placed',
  authorized: 'Payment authorized',
  accepted: 'Accepted',
  confirmed: 'Confirmed',
  rejected: 'Rejected',
  captured: 'Payment captured',
  released: 'Payment released',
  mailed: 'Mailed',
  returned: 'Returned',
  cancelled: 'Cancelled',
  refunded: 'Refunded',
  admitted: 'Admitted',
  'admission-undone': 'Admission undone',
};

export const MAIL_KINDS: Readonly<Record<NonNullable<TimelineStep['mail']>, string>> = {
  confirmation: 'Tickets',
  links: 'Links to the tickets',
  moved: 'Notice of a new date or venue',
  cancellation: 'Cancellation notice',
  refund: 'Refund notice',
  'refund-failed': 'Notice of a failed refund',
};

interface TimelineProps {
  readonly steps: readonly TimelineStep[];
  /** The venue's, if it is known. */
  readonly timeZone: string | undefined;
  /** The address of a record's page. Without it, the positions in the log are not shown. */
  readonly recordPath?: (partition: number, offset: number) => string;
}

export function Timeline({ steps, timeZone, recordPath }: TimelineProps) {
  const times = steps.map(({ at }) => Date.parse(at));
  return (
    <ol class={styles['timeline']} aria-label="Timeline">
      {steps.map(({ type, at, seats = [], mail }, index) => {
        const waitMs = Date.parse(at) - (times[index - 1] ?? Date.parse(at));
        return (
          <li key={index}>
            <time dateTime={at}>{formatSecond(at, timeZone)}</time>
            <div>
              <b>{STEPS[type]}</b>
              {mail !== undefined && <p>{MAIL_KINDS[mail]}</p>}
              {seats.map(({ place, partition, offset }) => (
                <p key={place}>
                  <bdi>{place}</bdi>
                  {recordPath !== undefined && partition !== undefined && offset !== undefined && (
                    <>
                      :{' '}
                      <a href={recordPath(partition, offset)}>
                        partition {partition}, offset {offset}
                      </a>
                    </>
                  )}
                </p>
              ))}
            </div>
            {waitMs > 0 && <span>+{formatDuration(waitMs)}</span>}
          </li>
        );
      })}
    </ol>
  );
}
