/** The guided experiments (L25): a button for each, and the expected figures beside the measured ones. */
import type { ControlRoom, Experiment, ExperimentStep } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { FailureMessage } from '../page.tsx';
import { SimulatedTag } from '../simulated.tsx';
import { useAction } from '../use-action.ts';
import { formatDuration, formatNumber } from '../../page/formats.ts';
import { Icon } from '../../theme/icon.tsx';
import { settingsAfterExperiment } from './control-texts.ts';
import shared from './control.module.css';
import styles from './experiments.module.css';
import { GroupPicture } from './group-picture.tsx';
import { ReplicaPicture } from './replica-picture.tsx';
import { SaleChart } from './sale-chart.tsx';
import { ACTIONS, isRunning } from './spike-form.tsx';
import { StagePicture } from './stage-picture.tsx';
import { WaysPicture } from './ways-picture.tsx';

export function ExperimentButtons({ room }: { readonly room: ControlRoom }) {
  const { experiments, experiment } = room;
  const isTaken = experiment === null ? isRunning(room) : experiment.state === 'running';
  const { post, failure, isInFlight } = useAction(isTaken);
  const isBusy = isInFlight || isTaken;
  return (
    <>
      <section class={styles['buttons']} aria-label="Guided experiments">
        {experiments.map(({ id, title, question, isPossible }) => (
          <button
            key={id}
            type="button"
            class="button"
            title={question}
            aria-current={id === experiment?.id}
            aria-disabled={isBusy || !isPossible}
            onClick={() => !isBusy && void post(ACTIONS, { action: 'start-experiment', experiment: id })}
          >
            <Icon name="play" />
            {title}
          </button>
        ))}
      </section>
      <FailureMessage failure={failure} />
    </>
  );
}

interface ExperimentProps {
  readonly room: ControlRoom;
  readonly experiment: Experiment;
}

/** The controls go back when an experiment ends, so its picture then shows the end of a step. */
export function ExperimentView({ room, experiment }: ExperimentProps) {
  const [chosen, setChosen] = useState(Infinity);
  const isAboutAcks = experiment.id === 'acks';
  const isAboutLog = experiment.id === 'log';
  const hasPicture = ({ result }: ExperimentStep) => (isAboutAcks ? result?.replicas : result?.group);
  const measured = experiment.state === 'running' || isAboutLog ? [] : experiment.steps.filter(hasPicture);
  const shown = measured[chosen] ?? measured.at(-1);
  const { group, settings, replicas = null } = shown?.result ?? room;
  return (
    <div class={styles['view']}>
      <div class={styles['picture']}>
        {isAboutLog ? (
          <WaysPicture />
        ) : replicas === null ? (
          <GroupPicture group={group} settings={settings} />
        ) : (
          <ReplicaPicture replicas={replicas} acks={settings.acks} isBeforeKill={shown !== undefined} />
        )}
        {measured.length > 0 && (
          <div class={styles['moments']}>
            <div class="choice" role="group" aria-label="Step in the picture">
              {measured.map((step, index) => (
                <button key={step.name} type="button" aria-pressed={step === shown} onClick={() => setChosen(index)}>
                  {step.name}
                </button>
              ))}
            </div>
          </div>
        )}
      </div>
      <div class={`${shared['stack']} ${styles['side']}`}>
        <Result room={room} experiment={experiment} />
        {!isAboutAcks && !isAboutLog && <StagePicture stages={(shown?.result ?? room.spike)?.verdict?.stages} />}
      </div>
      <SaleChart room={room} />
    </div>
  );
}

interface Columns {
  readonly caption: string;
  readonly measured: string;
  /** Whether a column has the time to the ticket. */
  readonly hasTicket?: boolean;
}

function columnsOf({ id }: Experiment): Columns {
  if (id === 'acks') return { caption: 'Response time and lost orders', measured: 'measured' };
  if (id === 'log')
    return {
      caption: 'How long a typical buyer waits',
      measured: 'response',
      hasTicket: true,
    };
  return { caption: 'Confirmed orders', measured: 'measured' };
}

function Result({ room, experiment }: ExperimentProps) {
  const { post, failure } = useAction();
  const { expectation, steps, state, note, settings, startedAt, endedAt } = experiment;
  const { caption, measured, hasTicket = false } = columnsOf(experiment);
  return (
    <section class={`${shared['stack']} ${styles['result']}`} aria-label="Result">
      <h2>What to expect</h2>
      <p>{expectation}</p>
      <table class="rows">
        <caption>
          <b>{caption}</b> <SimulatedTag simulated={settings} />
        </caption>
        <thead>
          <tr>
            <th>step</th>
            <th class="num">expected</th>
            <th class="num">{measured}</th>
            {hasTicket && <th class="num">ticket</th>}
            <th class="num">failed buyers</th>
          </tr>
        </thead>
        <tbody>
          {steps.map((step, index) => (
            <StepRow key={index} step={step} number={index + 1} hasTicket={hasTicket} isRunning={state === 'running'} />
          ))}
        </tbody>
      </table>
      <p
        class={`message ${state === 'differs' || state === 'failed' ? 'alarm' : ''} ${styles['note']}`}
        data-state={state}
        role="status"
      >
        {note}
      </p>
      <div class={styles['end']}>
        <button type="button" class="button small" onClick={() => void post(ACTIONS, { action: 'close-experiment' })}>
          {state === 'running' ? 'Stop the experiment' : 'Take the controls'}
        </button>
        <span class="quiet">
          {endedAt === null
            ? `${Math.round((room.at - startedAt) / 1000)} s of about a minute`
            : `It took ${Math.round((endedAt - startedAt) / 1000)} s. ${settingsAfterExperiment(room)}`}
        </span>
      </div>
      <FailureMessage failure={failure} />
    </section>
  );
}

const FORMATS: Readonly<Record<ExperimentStep['figure'], (value: number) => string>> = {
  confirmed: (rate) => `${rate.toFixed(1)} per s`,
  response: formatDuration,
  added: (ms) => `${ms < 0 ? '−' : '+'}${formatDuration(Math.abs(ms))}`,
  lost: (orders) => `${formatNumber(orders)} lost`,
};

interface StepRowProps {
  readonly step: ExperimentStep;
  readonly number: number;
  readonly hasTicket: boolean;
  readonly isRunning: boolean;
}

function StepRow({ step: { name, figure, expected, markId, result }, number, hasTicket, isRunning }: StepRowProps) {
  const ms = result?.ticketMs;
  const isAlarm = result !== null && (!result.agrees || (figure === 'lost' && result.value > 0));
  return (
    <tr>
      <th scope="row">
        <span class={shared['number']} data-type={markId === null ? 'ahead' : figure === 'lost' ? 'kill' : 'setting'}>
          {number}
        </span>{' '}
        {name}
      </th>
      <td class="num">{expected.text}</td>
      <td class="num">
        {result === null ? (
          <span class="quiet">{markId !== null && isRunning ? 'measuring…' : '–'}</span>
        ) : (
          <b class={isAlarm ? 'bad' : undefined}>
            {!result.agrees && '≠ '}
            {FORMATS[figure](result.value)}
          </b>
        )}
      </td>
      {hasTicket && <td class="num">{typeof ms === 'number' ? formatDuration(ms) : '–'}</td>}
      <td class={result?.failed ? 'num bad' : 'num'}>{result === null ? '–' : formatNumber(result.failed)}</td>
    </tr>
  );
}
