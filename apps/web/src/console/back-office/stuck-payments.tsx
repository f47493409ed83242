/** The payments of an event that need an operator, in pages. */
import type { Sale, SaleMoney, StuckPayment } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { useState } from 'preact/hooks';
import { countOf, formatDateTime, formatMoney, formatNumber } from '../../page/formats.ts';
import { usePolled } from '../../page/use-polled.ts';
import { FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import styles from './money.module.css';
import { REFUND_DOUBTS, RefundActions } from './refund-actions.tsx';

const POLL_MS = 2000;
const PROBLEMS: Readonly<Record<StuckPayment['problem'], { title: string; remedy: string; isOver?: true }>> = {
  'refund-failed': { title: 'Refund failed', remedy: 'Correct the cause and retry, or pay the buyer another way.' },
  'no-response': { title: 'Outcome unknown', remedy: 'It is looked up and repeated every minute.' },
  disputed: {
    title: 'Disputed',
    remedy: 'Respond at the provider. Until you win, the door refuses the tickets, and refunds wait.',
  },
  inquiry: { title: 'Inquiry of the bank', remedy: 'Respond at the provider, or it can become a dispute.' },
  'dispute-lost': {
    title: 'Dispute lost',
    remedy: 'The bank has taken the money, and the order is cancelled.',
    isOver: true,
  },
  'refunded-elsewhere': {
    title: 'Refunded at the provider',
    remedy: 'A full refund cancels the order. A part is deducted from later refunds.',
    isOver: true,
  },
  'capture-failed': {
    title: 'Capture failed',
    remedy: 'The order is cancelled, and its seats are free again.',
    isOver: true,
  },
};
const NOT_FOUND: (typeof PROBLEMS)['no-response'] = {
  title: 'Not found at the provider',
  remedy: 'It is looked up less and less often. Correct the key and retry, or close it if it does not exist.',
};

export function StuckPayments({ event, money }: { readonly event: Sale['event']; readonly money: SaleMoney }) {
  const url = `/api/sale/${event.eventId}`;
  const [chosenPage, choosePage] = useState(1);
  const pages = Math.ceil(money.stuckCount / money.stuckPayments.length);
  const page = Math.min(chosenPage, pages);
  const later = usePolled<readonly StuckPayment[]>(page > 1 ? `${url}/payments?page=${page}` : null, POLL_MS);
  const { post, failure, isInFlight } = useAction();
  return (
    <>
      {(money.failedRefunds > 1 || pages > 1) && (
        <div class={`${styles['buttons']} ${styles['tools']}`}>
          {money.failedRefunds > 1 && (
            <button
              type="button"
              class="button small"
              aria-disabled={isInFlight}
              onClick={() => void post(`${url}/refunds/retry`)}
            >
              Retry all {countOf(money.failedRefunds, 'failed refund')}
            </button>
          )}
          {pages > 1 && (
            <label>
              {formatNumber(money.stuckCount)} entries, page{' '}
              <select
                class="field"
                value={page}
                onChange={({ currentTarget }) => choosePage(Number(currentTarget.value))}
              >
                {Array.from({ length: pages }, (_, index) => (
                  <option key={index} value={index + 1}>
                    {index + 1}
                  </option>
                ))}
              </select>
            </label>
          )}
        </div>
      )}
      <FailureMessage failure={failure ?? later.failure} />
      <ul aria-label="Payments with problems">
        {(page > 1 ? (later.value ?? []) : money.stuckPayments).map((payment) => (
          <Problem key={`${payment.reference} ${payment.problem}`} payment={payment} event={event} />
        ))}
      </ul>
    </>
  );
}

function describe({ problem, reason, isNotFound }: StuckPayment): (typeof PROBLEMS)[StuckPayment['problem']] {
  const doubt = problem === 'refund-failed' ? REFUND_DOUBTS.get(reason) : undefined;
  if (doubt !== undefined) return { title: 'Refund unconfirmed', remedy: `${doubt} “Retry all” leaves it out.` };
  return isNotFound && problem === 'no-response' ? NOT_FOUND : PROBLEMS[problem];
}

function Problem({ payment, event }: { readonly payment: StuckPayment; readonly event: Sale['event'] }) {
  const { orderId, reference, problem, reason, amount, since, isNotFound } = payment;
  const { title, remedy, isOver } = describe(payment);
  const [isRequested, setRequested] = useState(false);
  return (
    <li>
      <b class={isOver ? undefined : 'bad'}>
        {title}: {formatMoney({ amount, currency: event.currency })}
      </b>
      <p>
        Order{' '}
        <a class="mono" href={`/orders/${orderId}`}>
          {orderId.slice(0, 8)}
        </a>
        , payment <code>{reference}</code>
        {reason !== '' && (
          <>
            : <code>{reason}</code>
          </>
        )}
        <span class="quiet" role="status">
          {isOver ? '' : 'Since '}
          {formatDateTime(since, event.timeZone)}. {isRequested ? 'Your request has been recorded.' : remedy}
        </span>
      </p>
      {(problem === 'refund-failed' || problem === 'no-response') && (
        <RefundActions
          performance={performanceWithZone(event)}
          orderId={orderId}
          reference={reference}
          hasFailed={problem === 'refund-failed'}
          isNotFound={isNotFound}
          onChange={() => setRequested(true)}
        />
      )}
    </li>
  );
}
