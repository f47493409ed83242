/** Discards all parked records that do not belong in their topic, after it has shown what that means. */
import type { ForeignRecordsPlan } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { countOf } from '../../page/formats.ts';
import { type Reply, sendRequest } from '../../page/http.ts';
import { capabilities } from '../capabilities.ts';
import { Command, FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { DiscardDialog } from './discard-dialog.tsx';
import styles from './sale.module.css';

export function ForeignRecords({ onResolved }: { readonly onResolved: (text: string) => void }) {
  const { post, failure, isInFlight } = useAction();
  const [plan, setPlan] = useState<Reply<ForeignRecordsPlan> | null>(null);
  const [isPlanning, setPlanning] = useState(false);
  const showPlan = async (): Promise<void> => {
    if (isPlanning || isInFlight) return;
    setPlanning(true);
    const reply = await sendRequest<ForeignRecordsPlan>('/api/foreign-records');
    setPlanning(false);
    if (reply.ok && reply.value.topics.length === 0) onResolved('None of the parked records is foreign.');
    else setPlan(reply);
  };
  const discard = async (lastId: number, reason: string): Promise<void> => {
    setPlan(null);
    const result = await post<{ readonly count: number }>('/api/foreign-records/discard', { lastId, reason });
    if (result !== null) onResolved(`Discarded ${countOf(result.count, 'foreign record')}.`);
  };
  if (capabilities.value?.mode !== 'lab') return <Command text="npx seatlog dead-letters discard-foreign" />;
  return (
    <>
      <div class={styles['actions']}>
        <button type="button" class="button small" onClick={() => void showPlan()}>
          Discard all foreign records…
        </button>
        <span class="quiet" aria-live="polite">
          {isPlanning && 'Counting…'}
          {isInFlight && 'Discarding…'}
        </span>
      </div>
      <FailureMessage failure={plan?.ok === false ? plan : failure} />
      {plan?.ok === true && (
        <DiscardDialog
          title="Discard all foreign records?"
          onDiscard={(reason) => void discard(plan.value.lastId, reason)}
          onClose={() => setPlan(null)}
        >
          {plan.value.topics.map(({ topic, count, example }) => (
            <p key={topic} class={styles['example']}>
              <b>{countOf(count, 'record')}</b> in {topic}, such as <code>{example || '(empty)'}</code>
            </p>
          ))}
          <p>
            They do not match the schema of their topic, and the shop will never process them.
            {plan.value.kept > 0 &&
              ` ${countOf(plan.value.kept, 'other dead letter stays', 'other dead letters stay')} parked.`}
          </p>
        </DiscardDialog>
      )}
    </>
  );
}
