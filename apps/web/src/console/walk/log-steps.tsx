/** The steps that show a log: a topic with tiny segments in lab mode, and otherwise the orders. */
import type { BatchCopy, PartitionView, StoredBatch, TopicSetting } from '@seatlog/view-contracts';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { BatchView, useEditedBatch } from '../bytes/batch-view.tsx';
import { rangeText, sizeText } from '../cluster/cluster-texts.ts';
import { StaleNotice } from '../cluster/live.tsx';
import { FIVE_STEPS, ORDERS, partitionApi, partitionPath } from '../cluster/paths.ts';
import { useActions } from '../cluster/use-actions.ts';
import { FailureMessage } from '../page.tsx';
import { usePolled } from '../../page/use-polled.ts';
import { countOf } from '../../page/formats.ts';
import { Lookup } from '../segments/lookup.tsx';
import { SegmentFiles, useSegments } from '../segments/segment-files.tsx';
import { useSubject } from '../../stream/use-subject.ts';
import { IndexRebuild } from './index-rebuild.tsx';
import styles from './walk.module.css';

function useLog() {
  const actions = useActions();
  const name = actions.isLab ? FIVE_STEPS : { topic: ORDERS, partition: 0 };
  const { value: view, error } = useSubject<PartitionView>(`partition/${name.topic}/${name.partition}`);
  return { actions, name, view, error };
}

interface SendBarProps {
  readonly log: ReturnType<typeof useLog>;
  readonly count: number;
  /** Inputs named `key` and `value`. */
  readonly children?: ComponentChildren;
}

function SendBar({ log: { actions, name, error }, count, children }: SendBarProps) {
  const [outcome, setOutcome] = useState('');
  const send = async (form: HTMLFormElement) => {
    setOutcome('');
    const result = await actions.produce({
      ...name,
      ...Object.fromEntries(new FormData(form)),
      count,
      asOneBatch: false,
    });
    if (result?.error) setOutcome(`The send failed with ${result.error}.`);
    else if (result?.offsets)
      setOutcome(`Stored at ${count === 1 ? 'offset' : 'offsets'} ${rangeText(...result.offsets)}.`);
  };
  return (
    <>
      <form
        class={styles['bar']}
        onSubmit={(event) => {
          event.preventDefault();
          void send(event.currentTarget);
        }}
      >
        {actions.isLab && children}
        {actions.isLab && (
          <button type="submit" class="button main small">
            Send {countOf(count, 'record')}
          </button>
        )}
        <span class="quiet">
          {actions.isLab ? 'to ' : 'This console only watches, so it shows '}
          <a href={partitionPath(name)}>
            <code>
              {name.topic}-{name.partition}
            </code>
          </a>
        </span>
        <span role="status">{outcome}</span>
      </form>
      <FailureMessage failure={actions.failure} />
      <StaleNotice error={error} />
    </>
  );
}

export function RecordStep() {
  const log = useLog();
  const { view, name, actions } = log;
  return (
    <>
      <SendBar log={log} count={1}>
        <label>
          Key <input class="field small" name="key" maxLength={200} size={10} defaultValue="A-4-18" />
        </label>
        <label>
          Value{' '}
          <input
            class="field small"
            name="value"
            maxLength={500}
            size={44}
            defaultValue={'{"buyer":"Ada","amount":9500,"currency":"EUR"}'}
          />
        </label>
      </SendBar>
      {view !== null && view.highWatermark === view.logStartOffset && (
        <p class={styles['empty']}>The log is empty. The bytes of the first record will appear here.</p>
      )}
      {/* The last order would change while the visitor reads it. */}
      {view !== null && view.highWatermark > view.logStartOffset && (
        <LoadedBatch
          url={partitionApi(name, `bytes?offset=${actions.isLab ? view.highWatermark - 1 : view.logStartOffset}`)}
        />
      )}
    </>
  );
}

function LoadedBatch({ url }: { readonly url: string }) {
  const { value, failure } = usePolled<readonly BatchCopy[]>(url, null);
  const [copy] = value ?? [];
  if (copy === undefined) return <FailureMessage failure={failure} />;
  return copy.batch === null ? <p class="message">{copy.reason}</p> : <EditableBatch key={url} batch={copy.batch} />;
}

function EditableBatch({ batch }: { readonly batch: StoredBatch }) {
  return <BatchView edited={useEditedBatch(batch)} />;
}

export function SegmentStep() {
  const log = useLog();
  const { value: segments, failure } = useSegments(log.name, log.view?.leader);
  const { value: settings } = usePolled<readonly TopicSetting[]>(`/api/topics/${log.name.topic}/configs`, null);
  const bytesOf = (setting: string) => Number(settings?.find(({ name }) => name === setting)?.value ?? 0);
  const start = log.view?.logStartOffset ?? 0;
  return (
    <>
      <SendBar log={log} count={40} />
      <FailureMessage failure={failure} />
      {segments !== null && <SegmentFiles segments={segments} fullBytes={bytesOf('segment.bytes')} />}
      {settings !== null && (
        <p class="lead">
          A segment of this topic is full at <b>{sizeText(bytesOf('segment.bytes'))}</b>.
          {bytesOf('retention.bytes') > 0 && (
            <>
              {' '}
              The oldest one is deleted when the others have <b>{sizeText(bytesOf('retention.bytes'))}</b>.
            </>
          )}
          {start > 0 && (
            <>
              {' '}
              Offsets <b>{rangeText(0, start - 1)}</b> have been deleted.
            </>
          )}
        </p>
      )}
    </>
  );
}

export function OffsetStep() {
  const log = useLog();
  const { name, view, actions } = log;
  const { value: segments, failure } = useSegments(name, view?.leader);
  return (
    <>
      <SendBar log={log} count={80} />
      <FailureMessage failure={failure} />
      {segments !== null && view !== null && view.leader !== null && (
        <>
          <Lookup name={name} replica={view.leader} segments={segments} />
          {actions.hasStage && (
            <IndexRebuild view={view} segment={segments.findLast(({ active }) => !active)?.baseOffset} />
          )}
        </>
      )}
    </>
  );
}
