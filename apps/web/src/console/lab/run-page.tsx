import type { LabRun } from '@seatlog/view-contracts';
import { useState } from 'preact/hooks';
import { capabilities } from '../capabilities.ts';
import { Command, FailureMessage, Loading, Page } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { countOf, formatDateTime, formatDuration } from '../../page/formats.ts';
import { useSubject } from '../../stream/use-subject.ts';
import styles from './lab.module.css';
import { RunProgress, Steps } from './run-progress.tsx';

export default function RunPage({ id }: { readonly id: string }) {
  const { value: run, error } = useSubject<LabRun>(`lab/${id}`);
  if (run !== null) return <Run key={id} latest={run} error={error} />;
  return error === null ? <Loading /> : <Page title="Lab" heading="This run can't be shown" lead={error} />;
}

function Run({ latest, error }: { readonly latest: LabRun; readonly error: string | null }) {
  const [paused, setPaused] = useState<LabRun | null>(null);
  const run = paused ?? latest;
  const { id, name, question, createdAt, state, finishedAttempts } = run;
  const report = `/api/lab/runs/${id}/report`;
  const isRunning = state === 'running';

  const where = (
    <>
      <a href="/lab">Lab</a>
      <b>
        {name}, {formatDateTime(createdAt)}
      </b>
      {question !== null && <span>{question}</span>}
      {!isRunning && (
        <span>
          {state} after {countOf(finishedAttempts, 'attempt')}
        </span>
      )}
    </>
  );
  const actions = isRunning ? (
    <>
      <button type="button" class="button small" onClick={() => setPaused(paused === null ? run : null)}>
        {paused === null ? 'Pause view' : 'Resume view'}
      </button>
      {capabilities.value?.mode === 'lab' && <StopButton id={id} />}
    </>
  ) : (
    <a class="button small" href="/lab">
      New run
    </a>
  );
  return (
    <Page title={`Lab run ${name}`} where={where} actions={actions} {...headingOf(run)}>
      {error !== null && <p class="message alarm">{error}</p>}
      {finishedAttempts > 0 && (
        <p class={styles['line']}>
          <a class="button main" href={report}>
            {isRunning ? 'Open the report so far' : 'Open the report'}
          </a>
          <a class="button" href={report} download={`${id}.html`}>
            Save as HTML
          </a>
        </p>
      )}
      {isRunning && <RunProgress run={run} />}
      {!isRunning && (
        <details class="ruled" open={state === 'failed' || run.level === 'replay'}>
          <summary>Steps</summary>
          <Steps messages={run.messages} />
        </details>
      )}
      {state === 'interrupted' && run.level !== 'ticketing' && (
        <p>
          Continue this run: <Command text={`npx seatlog lab resume ${id}`} />
        </p>
      )}
      <p>
        <Command text={run.command} />
      </p>
    </Page>
  );
}

function headingOf({ state, attempt, finishedAttempts }: LabRun): { heading: string; lead?: string } {
  if (state !== 'running') {
    if (finishedAttempts === 0) return { heading: 'The run ended before its first attempt had finished' };
    const heading = state === 'finished' ? 'The run has finished' : 'The run ended early';
    return { heading, lead: 'Its report says what was lost, and how fast the rest was.' };
  }
  const lead = 'The run continues if you close this page.';
  if (attempt === null) return { heading: 'The lab is preparing the first attempt', lead };
  const { number, of, label, etaSeconds } = attempt;
  return {
    heading: `Attempt ${number} of ${of}${label && `: ${label}`}`,
    lead: `${etaSeconds > 0 ? `About ${formatDuration(etaSeconds * 1000)} left.` : 'It takes longer than estimated.'} ${lead}`,
  };
}

function StopButton({ id }: { readonly id: string }) {
  const { post, failure } = useAction();
  const [isStopping, setStopping] = useState(false);
  const stop = async () => {
    if (!isStopping) setStopping((await post(`/api/lab/runs/${id}/stop`)) !== null);
  };
  return (
    <>
      <FailureMessage failure={failure} />
      <button type="button" class="button small" aria-disabled={isStopping} onClick={() => void stop()}>
        {isStopping ? 'Stopping…' : 'Stop'}
      </button>
    </>
  );
}
