import type { ControlRoom } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { useState } from 'preact/hooks';
import { FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { Dialog } from '../../theme/dialog.tsx';
import styles from './control.module.css';

export const ACTIONS = '/api/control/actions';
const DEFAULT_SPIKE = { rate: 30, seconds: 120, waitingRoom: false, ownConnections: false } as const;

interface SpikeFormProps {
  readonly room: ControlRoom;
  readonly event: ControlRoom['events'][number];
}

export const isRunning = ({ spike }: ControlRoom): boolean =>
  spike !== null && ['starting', 'selling', 'checking'].includes(spike.state);

/** Starts and stops `seatlog load` (L11), and empties the hall for the next spike. */
export function SpikeForm({ room, event: { eventId, name, startsAt, timeZone } }: SpikeFormProps) {
  const [isResetting, setResetting] = useState(false);
  const isBusy = isRunning(room);
  const { post, failure } = useAction(isBusy);
  const shown = room.spike ?? DEFAULT_SPIKE;
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    const [rate, seconds] = ['rate', 'seconds'].map((field) => Number(form.get(field)));
    const waitingRoom = form.has('waitingRoom');
    const ownConnections = form.has('ownConnections');
    void post(
      ACTIONS,
      isBusy
        ? { action: 'stop-spike' }
        : { action: 'start-spike', eventId, rate, seconds, waitingRoom, ownConnections },
    );
  };
  const reset = () => {
    setResetting(false);
    void post(ACTIONS, { action: 'reset-sale', eventId });
  };
  // The keys show a spike that another tab has started, and keep the focus on the button.
  const numberField = (field: 'rate' | 'seconds', max: number) => (
    <input
      key={`${isBusy} ${shown[field]}`}
      class="field small"
      name={field}
      type="number"
      min="1"
      max={max}
      defaultValue={String(shown[field])}
      required
      disabled={isBusy}
    />
  );
  return (
    <>
      <form class={styles['spike']} onSubmit={submit}>
        {/* The second click of a double click would start another spike, or stop this one. */}
        <button
          type="submit"
          class={isBusy ? 'button' : 'button main'}
          onClick={(click) => click.detail > 1 && click.preventDefault()}
        >
          {isBusy ? 'Stop the spike' : 'Start a spike'}
        </button>
        <label>{numberField('rate', 2000)} buyers per second</label>
        <label>for {numberField('seconds', 600)} seconds</label>
        <label
          key={`queue ${isBusy} ${shown.waitingRoom}`}
          title="A queue opens when the shop is strained. It protects the shop, and hides what acks do."
        >
          <input name="waitingRoom" type="checkbox" defaultChecked={shown.waitingRoom} disabled={isBusy} />
          with waiting room
        </label>
        <label
          key={`crowd ${isBusy} ${shown.ownConnections}`}
          title="Each buyer has a connection of their own, and leaves after 10 seconds without a response."
        >
          <input
            name="ownConnections"
            type="checkbox"
            defaultChecked={shown.ownConnections === true}
            disabled={isBusy}
          />
          real crowd
        </label>
        <button type="button" class="button small" aria-disabled={isBusy} onClick={() => setResetting(!isBusy)}>
          Reset the sale…
        </button>
      </form>
      <FailureMessage failure={failure} />
      <Outcome spike={room.spike} />
      {isResetting && (
        <Dialog
          title={`Reset ${startsAt === undefined ? name : performanceWithZone({ name, startsAt, timeZone })}?`}
          onClose={() => setResetting(false)}
        >
          <p>
            All orders of this test event are cancelled and refunded, including yours. Its lost orders and those of the
            guided experiments are forgotten, the chart is cleared, and the settings stay.
          </p>
          <div class="actions">
            <button type="button" class="button main" onClick={reset}>
              Reset the sale
            </button>
            <button type="button" class="button plain" onClick={() => setResetting(false)} data-focus>
              Keep it
            </button>
          </div>
        </Dialog>
      )}
    </>
  );
}

function Outcome({ spike }: Pick<ControlRoom, 'spike'>) {
  if (spike?.state === 'stopped')
    return (
      <p class="quiet" role="status">
        The spike was stopped. {spike.outcome}
      </p>
    );
  if (spike === null || spike.outcome === null) return null;
  return (
    <p class={spike.state === 'failed' ? 'message alarm' : 'message'} role="status">
      {spike.state === 'failed' && <b>The spike could not run: </b>}
      {spike.outcome}{' '}
      {spike.state === 'finished' && <a href={`/api/lab/runs/${spike.run}/report`}>Open the report from its end</a>}
    </p>
  );
}
