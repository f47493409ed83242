import type { StageAction, StageProcess } from '@seatlog/view-contracts';
import { useState } from 'preact/hooks';
import { capabilities } from '../capabilities.ts';
import { FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { formatTime } from '../../page/formats.ts';
import { usePolled } from '../../page/use-polled.ts';
import styles from './sale.module.css';
import { type Health, isBehind, lagOf, stateOf } from './service-state.ts';

const INTERVAL_MS = 1000;
const LABELS = { pause: 'Pause', resume: 'Resume', kill: 'Kill', stop: 'Stop', start: 'Start' };

/** The state, lag and last error of each process (L14), if the console can control them. */
export function Services({ sale, withBrokers = false }: { readonly sale: Health; readonly withBrokers?: boolean }) {
  const hasStage = capabilities.value?.mode === 'lab' && capabilities.value.stage;
  const { value: processes, refresh } = usePolled<readonly StageProcess[]>(
    hasStage ? '/api/stage/processes' : null,
    INTERVAL_MS,
  );
  const { post, failure } = useAction();
  const [command, setCommand] = useState<string | null>(null);
  if (processes === null) return null;
  const act = async (name: string, action: string) => {
    setCommand((await post<StageAction>(`/api/stage/processes/${name}`, { action }))?.command ?? null);
    refresh();
  };
  const services = processes
    .filter(({ name }) => withBrokers || !name.startsWith('broker-'))
    .sort((one, other) => one.name.localeCompare(other.name));
  return (
    <section>
      <header>
        <h2>Services</h2>
        <span class="quiet" role="status">
          {command === null ? 'Pause the worker, and watch the database fall behind.' : <code>{command}</code>}
        </span>
      </header>
      <ul class={styles['services']}>
        {services.map((process) => (
          <li key={process.name}>
            <span>{process.name}</span>
            <span class={isBehind(process, sale) ? 'bad' : 'quiet'}>{lagOf(process, sale)}</span>
            <span class={stateOf(process, sale) === 'running' ? 'quiet' : 'bad'}>{stateOf(process, sale)}</span>
            {actionsOf(process).map((action, index) =>
              action === null ? (
                <span key={index} />
              ) : (
                <button
                  key={index}
                  type="button"
                  class="button plain small"
                  aria-label={`${LABELS[action]} ${process.name}`}
                  onClick={() => void act(process.name, action)}
                >
                  {LABELS[action]}
                </button>
              ),
            )}
            <LastError process={process} />
          </li>
        ))}
      </ul>
      <FailureMessage failure={failure} />
    </section>
  );
}

function LastError({ process: { lastError: error, logCommand } }: { readonly process: StageProcess }) {
  if (error === undefined) return <p class="quiet">{logCommand ?? 'No errors'}</p>;
  return (
    <details>
      <summary>
        {formatTime(error.at)} {error.text}
      </summary>
    </details>
  );
}

/** An action and its opposite have the same place, so that the button keeps the focus. */
function actionsOf({ name, state }: StageProcess): readonly (keyof typeof LABELS | null)[] {
  if (state === 'down' || state === 'stopping') return [null, 'start'];
  // PostgreSQL has a process for each connection, which a signal to its main process does not pause or kill.
  if (name === 'postgres') return [null, 'stop'];
  return [state === 'paused' ? 'resume' : 'pause', 'kill'];
}
