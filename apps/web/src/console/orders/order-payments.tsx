import type { OperatorOrderDetails, PaymentStep } from '@seatlog/contracts';
import { formatMoney, formatSecond } from '../../page/formats.ts';
import { REFUND_DOUBTS, RefundActions } from '../back-office/refund-actions.tsx';
import styles from './orders.module.css';

const STEPS: Readonly<Record<PaymentStep['type'], string>> = {
  authorized: 'Authorized',
  captured: 'Captured',
  'capture-failed': 'Capture failed',
  released: 'Released, and not charged',
  'refund-due': 'Refund due',
  'refund-pending': 'Refund pending at the provider',
  refunded: 'Refunded',
  'refund-failed': 'Refund failed',
  repaid: 'Repaid another way',
  'refund-covered': 'Not refunded again, because the buyer has it',
  'refunded-elsewhere': 'Refunded at the provider',
  'refund-elsewhere-failed': 'Refund at the provider failed',
  inquiry: 'Inquiry of the bank',
  disputed: 'Disputed',
  'dispute-won': 'Dispute won',
  'dispute-lost': 'Dispute lost',
};

/** The reference and the history of each payment of an order. */
export function OrderPayments({
  order,
  onChange,
}: {
  readonly order: OperatorOrderDetails;
  readonly onChange: () => void;
}) {
  const { orderId, currency, payments } = order;
  return (
    <>
      {payments.map(({ reference, isDuplicate, hasFailedRefund, history }) => (
        <section key={reference} class={`ruled ${styles['payment']}`}>
          <h2>
            {isDuplicate ? 'Duplicate payment' : 'Payment'} <code>{reference}</code>
          </h2>
          <ol>
            {history.map(({ at, type, amount, detail }, index) => (
              <li key={index}>
                <time class="quiet" dateTime={at ?? undefined}>
                  {at !== null && formatSecond(at, order.timeZone)}
                </time>
                <span>
                  {STEPS[type]}
                  {detail !== null && (
                    <>
                      : <bdi>{detail}</bdi>
                    </>
                  )}
                </span>
                <b>{formatMoney({ amount, currency })}</b>
              </li>
            ))}
          </ol>
          {hasFailedRefund && <Doubt history={history} />}
          {hasFailedRefund && (
            <RefundActions
              performance={order.performance}
              orderId={orderId}
              reference={reference}
              hasFailed
              onChange={onChange}
            />
          )}
        </section>
      ))}
    </>
  );
}

function Doubt({ history }: { readonly history: readonly PaymentStep[] }) {
  const step = history.findLast(({ type, detail }) => type === 'refund-failed' && REFUND_DOUBTS.has(detail));
  if (step === undefined) return null;
  return <p class="message alarm">A refund is unconfirmed. {REFUND_DOUBTS.get(step.detail)}</p>;
}
