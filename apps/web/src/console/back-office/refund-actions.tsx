/** What an operator can do about a payment that is stuck. The back office and the page of an order share it. */
import { useState } from 'preact/hooks';
import { Dialog } from '../../theme/dialog.tsx';
import { FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import styles from './money.module.css';

interface RefundActionsProps {
  readonly performance: string;
  readonly orderId: string;
  readonly reference: string;
  /** Only a refund that has failed can be repaid another way. Any other may still arrive. */
  readonly hasFailed: boolean;
  /** Only a payment that the provider keeps not finding can be closed. */
  readonly isNotFound?: boolean;
  readonly onChange: () => void;
}

/** The warnings beside a failed refund whose money the buyer may have, by its reason. */
export const REFUND_DOUBTS: ReadonlyMap<string | null, string> = new Map([
  [
    'outcome_unknown',
    'The provider may still make it. Ask there before you retry or repay it, or the buyer can get it twice.',
  ],
  [
    'unclear_after_restore',
    'You may have repaid it before the restore. Check your transfers before you retry it, or the buyer can get it twice.',
  ],
]);

/** The decisions that need a confirmation and a note. */
const DECISIONS = {
  repayment: {
    label: 'Mark as repaid',
    question: 'Has the buyer got the money another way?',
    effect: (order: string) =>
      `This moves no money, and cannot be undone. The refund of order ${order} is not tried again.`,
    prompt: 'How was it paid?',
    example: 'Bank transfer, 12 March',
  },
  closure: {
    label: 'Close payment',
    question: 'Is this payment missing in the dashboard of the provider too?',
    effect: (order: string) =>
      `This moves no money, and cannot be undone. If order ${order} has not been charged, it is cancelled and its seats are free again. If it has, its open refunds fail, so that you can pay them another way.`,
    prompt: 'Why is it closed?',
    example: 'Made in test mode',
  },
};
type Decision = keyof typeof DECISIONS;

export function RefundActions({
  performance,
  orderId,
  reference,
  hasFailed,
  isNotFound = false,
  onChange,
}: RefundActionsProps) {
  const { post, failure, isInFlight } = useAction();
  const [asked, ask] = useState<Decision | null>(null);
  const send = async (action: 'retry' | Decision, body: object = {}): Promise<void> => {
    if ((await post(`/api/payments/${orderId}/${action}`, { reference, ...body })) !== null) onChange();
  };
  const decide = (decision: Decision, event: Event): void => {
    event.preventDefault();
    ask(null);
    void send(decision, { note: new FormData(event.currentTarget as HTMLFormElement).get('note') });
  };
  const order = <span class="sr-only"> order {orderId.slice(0, 8)}</span>;
  const buttonFor = (decision: Decision) => (
    <button type="button" class="button small" aria-disabled={isInFlight} onClick={() => !isInFlight && ask(decision)}>
      {DECISIONS[decision].label} …{order}
    </button>
  );
  return (
    <>
      <span class={styles['buttons']}>
        <button
          type="button"
          class="button small"
          aria-disabled={isInFlight}
          onClick={() => !isInFlight && void send('retry')}
        >
          Retry{order}
        </button>
        {hasFailed && buttonFor('repayment')}
        {isNotFound && buttonFor('closure')}
      </span>
      {failure !== null && (
        <div>
          <FailureMessage failure={failure} />
        </div>
      )}
      {asked !== null && (
        <Dialog title={DECISIONS[asked].question} onClose={() => ask(null)}>
          <form class={styles['confirm']} onSubmit={(event) => decide(asked, event)}>
            <p>
              <b>{performance}</b>
            </p>
            <p>{DECISIONS[asked].effect(orderId.slice(0, 8))}</p>
            <label>
              {DECISIONS[asked].prompt} Do not enter personal data.
              <input
                class="field"
                name="note"
                required
                maxLength={200}
                placeholder={DECISIONS[asked].example}
                data-focus
              />
            </label>
            <div class="actions">
              <button type="submit" class="button main">
                {DECISIONS[asked].label}
              </button>
              <button type="button" class="button" onClick={() => ask(null)}>
                Back
              </button>
            </div>
          </form>
        </Dialog>
      )}
    </>
  );
}
