import type { Acks, PartitionView } from '@seatlog/view-contracts';
import { useState } from 'preact/hooks';
import { brokersText, isServing } from '../cluster/cluster-texts.ts';
import { isForExperiments, partitionPath, PLAYGROUND } from '../cluster/paths.ts';
import type { Actions } from '../cluster/use-actions.ts';
import { Command } from '../page.tsx';
import { countOf } from '../../page/formats.ts';
import { Dialog } from '../../theme/dialog.tsx';
import styles from './partition-page.module.css';
import { blockersOf, minIsrOf } from './partition-texts.ts';

interface SendFormProps {
  readonly view: PartitionView;
  readonly actions: Actions;
  /** Called before each action. */
  readonly onAction: () => void;
}

export function SendForm({ view, actions, onAction }: SendFormProps) {
  const { topic, partition, replicas, isr } = view;
  const [count, setCount] = useState('5');
  const [acks, setAcks] = useState<Acks>('1');
  const [unconfirmed, setUnconfirmed] = useState<{ readonly run: () => void } | null>(null);
  const request = { topic, partition, count: Number(count), acks };
  const act = (action: () => Promise<unknown>) => {
    const run = () => {
      setUnconfirmed(null);
      onAction();
      void action();
    };
    if (isForExperiments(topic)) run();
    else setUnconfirmed({ run });
  };
  const choices = [
    ['0', 'nobody', 'No response, so no offset and no error.'],
    ['1', 'the leader', 'Can be lost if the leader dies.'],
    ['all', 'every replica in sync', <AcksAllOutlook key="all" view={view} />],
  ] as const;
  const canFailOver = replicas.every(isServing) && isr.length === replicas.length;
  return (
    <form
      class={styles['send']}
      onSubmit={(event) => {
        event.preventDefault();
        act(() => actions.produce(request));
      }}
    >
      <div class={styles['bar']}>
        <h2>Send</h2>
        <input
          class="field small"
          type="number"
          required
          min={1}
          max={1000}
          value={count}
          aria-label="Number of records"
          onInput={(event) => setCount(event.currentTarget.value)}
        />
        records, and wait for
      </div>
      <fieldset aria-label="acks">
        {choices.map(([value, name, outlook]) => (
          <label key={value}>
            <input type="radio" name="acks" checked={acks === value} onChange={() => setAcks(value)} />
            <code>acks={value}</code> <b>{name}</b> <span>{outlook}</span>
          </label>
        ))}
      </fieldset>
      <div class={styles['bar']}>
        <button type="submit" class="button main small">
          Send {countOf(request.count, 'record')}
        </button>
        <label class={styles['end']}>
          <span class="quiet">min ISR</span>
          <select
            class="field small"
            value={minIsrOf(view)}
            onChange={({ currentTarget: { value } }) => act(() => actions.setMinIsr(topic, value))}
          >
            {replicas.map((_, index) => (
              <option key={index} value={index + 1}>
                {index + 1}
              </option>
            ))}
          </select>
        </label>
      </div>
      {actions.hasStage && replicas.length > 1 && (
        <p class={styles['experiment']}>
          <button
            type="button"
            class="button small"
            aria-disabled={!canFailOver}
            onClick={() => canFailOver && act(() => actions.failOver(request))}
          >
            Send, then kill the leader
          </button>
          {canFailOver
            ? 'The followers are paused meanwhile, so only the leader gets the records. Compare acks=1 with acks=all.'
            : 'This needs all replicas running and in sync.'}
        </p>
      )}
      {!actions.hasStage && <BrokerCommands />}
      {unconfirmed !== null && (
        <Dialog title={`Experiment with ${topic}?`} onClose={() => setUnconfirmed(null)}>
          <p>
            Services use this topic. They skip test records, or park them as dead letters. A higher min ISR can make
            orders fail.
          </p>
          <div class="actions">
            <a class="button main" href={partitionPath(PLAYGROUND)} data-focus>
              Use the playground
            </a>
            <button type="button" class="button" onClick={unconfirmed.run}>
              Continue
            </button>
            <button type="button" class="button plain" onClick={() => setUnconfirmed(null)}>
              Cancel
            </button>
          </div>
        </Dialog>
      )}
    </form>
  );
}

function AcksAllOutlook({ view }: { readonly view: PartitionView }) {
  const blockers = blockersOf(view);
  if (view.isr.length < minIsrOf(view)) return <b class="bad">Refused, because of min ISR.</b>;
  if (blockers.length > 0) return <b class="bad">Has to wait for {brokersText(blockers)}.</b>;
  return <>{view.isr.length > 1 ? 'Survives the loss of any one broker.' : 'That is only the leader now.'}</>;
}

function BrokerCommands() {
  return (
    <p class="quiet">
      Pause a broker with <code>kill -STOP</code> and its process id, resume it with <code>kill -CONT</code>, or end it
      with <code>kill -9</code>.
    </p>
  );
}

/** Replaces the form outside of lab mode. */
export function SendCommands({ topic }: { readonly topic: string }) {
  return (
    <div class={styles['send']}>
      <h2>This console only watches</h2>
      <p class="quiet">
        With <code>SEATLOG_LAB=1</code> it can send records. You can also send them from a terminal:
      </p>
      <Command text={`npx seatlog produce ${topic}`} />
      <BrokerCommands />
    </div>
  );
}
