import type { ParkedKey, ParkedRecord, ResolvedKey } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { capabilities } from '../capabilities.ts';
import { Command, FailureMessage, Scrolls } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { countOf } from '../../page/formats.ts';
import { DiscardDialog } from './discard-dialog.tsx';
import { resolutionOf } from './sale-texts.ts';
import styles from './sale.module.css';

const EVENT_NAMES = { ReservationCreated: 'reserved', ReservationCancelled: 'cancelled', SeatReturned: 'returned' };
/** Messages of the client begin with the position of the record, which has a column of its own. */
const POSITION = /^value of \S+ at \d+: /;

interface DeadLettersProps {
  readonly parked: ParkedKey;
  /** Called with a description of the result. */
  readonly onResolved: (text: string) => void;
}

export function DeadLetters({ parked: { key, count, records }, onResolved }: DeadLettersProps) {
  const { post, failure } = useAction();
  const [isDiscarding, setDiscarding] = useState(false);
  const resolve = async (action: 'replay' | 'discard', reason?: string) => {
    setDiscarding(false);
    const result = await post<ResolvedKey>(`/api/parked/-/${action}`, { key, reason });
    if (result !== null) onResolved(resolutionOf(key, action, result));
  };
  const isUndecodable = records.some(({ type }) => type === null);
  const firstOrder = records.find(({ topic }) => topic === 'reservation-events');
  const quotedKey = `'${key.replaceAll("'", String.raw`'\''`)}'`;
  return (
    <section aria-label="Dead letters">
      <h2>Dead letters of {key}</h2>
      <Scrolls label="Parked records">
        <table class="rows">
          <thead>
            <tr>
              {['partition @ offset', 'event', 'value', 'state'].map((name) => (
                <th key={name}>{name}</th>
              ))}
              <td />
            </tr>
          </thead>
          <tbody>
            {records.map((record) => (
              <Row
                key={`${record.topic}-${record.partition}@${record.offset}`}
                record={record}
                first={firstOrder ?? record}
              />
            ))}
          </tbody>
        </table>
      </Scrolls>
      {count > records.length && <p class="quiet">and {countOf(count - records.length, 'more record')}</p>}
      <div class={styles['actions']}>
        {capabilities.value?.mode === 'lab' ? (
          <>
            <button type="button" class="button small" onClick={() => void resolve('replay')}>
              {count === 1 ? 'Replay' : `Replay all ${count}`}
            </button>
            <button type="button" class="button plain small" onClick={() => setDiscarding(true)}>
              Discard…
            </button>
          </>
        ) : (
          ['replay', 'discard'].map((action) => (
            <Command key={action} text={`npx seatlog dead-letters ${action} ${quotedKey}`} />
          ))
        )}
        <span class="quiet">
          {isUndecodable ? 'A replay helps only after the code has changed.' : 'Correct the cause before you replay.'}
        </span>
      </div>
      <FailureMessage failure={failure} />
      {isDiscarding && (
        <DiscardDialog
          title={`Discard ${countOf(count, 'record')}?`}
          onDiscard={(reason) => void resolve('discard', reason)}
          onClose={() => setDiscarding(false)}
        >
          <p>
            {firstOrder === undefined
              ? 'The shop will never process them. They stay in their topic.'
              : 'Their orders are rejected and not charged, and the seat goes back on sale.'}
          </p>
        </DiscardDialog>
      )}
    </section>
  );
}

function Row({ record, first }: { readonly record: ParkedRecord; readonly first: ParkedRecord }) {
  const { topic, partition, offset, type, eventType, value, code, message, attempts } = record;
  return (
    <tr class={styles['record']}>
      <td>
        <code>
          {partition} @ {offset}
        </code>
        <p class="quiet">{topic}</p>
      </td>
      <td>{eventType === null ? (type ?? '?') : EVENT_NAMES[eventType]}</td>
      <td>
        <details>
          <summary>
            <code>{value || '(empty)'}</code>
          </summary>
        </details>
      </td>
      {code === 'KEY_PARKED' ? (
        <td class="quiet">waits behind {first.offset}</td>
      ) : (
        <td>
          <details>
            <summary class="bad">{message.replace(POSITION, '')}</summary>
          </details>
          <p class="quiet">
            <code>{code}</code>, {countOf(attempts, 'attempt')}
          </p>
        </td>
      )}
      <td class="num">
        <a href={`/topics/${topic}/${partition}/at/${offset}`}>Bytes</a>
      </td>
    </tr>
  );
}
