/** The settings and faults of the control room, each with a plain name and one sentence (L12, L15). */
import type { ControlAction, ControlRoom, SaleSettings } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { Icon } from '../../theme/icon.tsx';
import { FailureMessage } from '../page.tsx';
import { mayBeDone, useAction } from '../use-action.ts';
import { type Failure, sendRequest } from '../../page/http.ts';
import styles from './control.module.css';

const STREAM_DELAY_MS = 1500;

type Value = string | number;

interface Setting {
  readonly key: keyof SaleSettings;
  readonly name: string;
  readonly sentence: string;
  readonly values: readonly Value[];
  readonly format?: (value: number) => string;
}

/** The presets of `--replica-distance`. */
const DISTANCES = new Map([
  [0, 'one rack'],
  [1, 'two zones'],
  [30, 'two regions'],
]);

const SETTINGS: readonly Setting[] = [
  {
    key: 'workPerSeatMs',
    name: 'Work per seat',
    sentence: 'Simulated: a worker waits this long for each seat, as for a slow database.',
    values: [0, 20, 50, 100, 500],
    format: (ms) => (ms === 0 ? 'off' : `${ms} ms`),
  },
  {
    key: 'partitions',
    name: 'Partitions',
    sentence: 'Orders are spread over this many. Only one worker can read each.',
    values: [1, 2, 3, 4, 6, 8, 12, 24, 48],
  },
  {
    key: 'workers',
    name: 'Workers',
    sentence: 'These processes share the partitions, and write the orders to the database.',
    values: [1, 2, 3, 4, 5, 6, 7, 8],
  },
  {
    key: 'key',
    name: 'Key',
    sentence: 'Orders with the same key go to the same partition.',
    values: ['seat', 'section', 'event'],
  },
  {
    key: 'acks',
    name: 'Copies before accepting (acks)',
    sentence: 'The shop waits for all brokers in sync (all), the leader (1) or none (0).',
    values: ['all', '1', '0'],
  },
  {
    key: 'replicaDistanceMs',
    name: 'Replica distance',
    sentence: 'Simulated: a message from broker to broker takes 0, 1 or 30 ms.',
    values: [...DISTANCES.keys()],
    format: (ms) => DISTANCES.get(ms) ?? `${ms} ms`,
  },
  {
    key: 'minIsr',
    name: 'Brokers required (min ISR)',
    sentence: 'With acks=all, orders fail while fewer brokers than this are in sync.',
    values: [1, 2, 3],
  },
  {
    key: 'providerLatencyMs',
    name: 'Payment time',
    sentence: 'Each order waits this long for the payment provider.',
    values: [0, 200, 800, 2000],
    format: (ms) => (ms === 0 ? '0' : `${ms / 1000} s`),
  },
  {
    key: 'providerLimit',
    name: 'Payment limit',
    sentence: 'The provider allows this many requests per second, and an order needs two.',
    values: [0, 100, 25],
    format: (limit) => (limit === 0 ? 'none' : `${limit}`),
  },
];

export function Settings({ room: { settings, brokers } }: { readonly room: ControlRoom }) {
  const [pending, setPending] = useState<Readonly<Record<string, Value | undefined>>>({});
  const [failure, setFailure] = useState<Failure | null>(null);
  const change = async (key: keyof SaleSettings, value: Value) => {
    setPending((others) => ({ ...others, [key]: value }));
    const reply = await sendRequest('/api/control/settings', { method: 'PATCH', body: { [key]: value } });
    setFailure(reply.ok ? null : mayBeDone(reply));
    // The stream needs up to a second to bring the new value.
    setTimeout(
      () => setPending((all) => (all[key] === value ? { ...all, [key]: undefined } : all)),
      reply.ok ? STREAM_DELAY_MS : 0,
    );
  };
  const isPossible = (key: keyof SaleSettings, value: Value) =>
    brokers >= 3 || !((key === 'minIsr' && value !== 1) || (key === 'replicaDistanceMs' && value !== 0));
  return (
    <section class={styles['controls']} aria-label="Settings">
      <h2>Settings</h2>
      {SETTINGS.map(({ key, name, sentence, values, format = String }) => {
        const current = pending[key] ?? settings[key];
        const choices =
          current === undefined || values.includes(current)
            ? values
            : [...values, current].sort((one, other) => Number(one) - Number(other));
        return (
          <div key={key}>
            <b>{name}</b>
            <div class="choice" role="group" aria-label={name}>
              {choices.map((value) => (
                <button
                  key={value}
                  type="button"
                  aria-pressed={value === current}
                  disabled={!isPossible(key, value)}
                  onClick={() => value !== current && void change(key, value)}
                >
                  {typeof value === 'number' ? format(value) : value}
                </button>
              ))}
            </div>
            <p>{sentence}</p>
          </div>
        );
      })}
      <FailureMessage failure={failure} />
    </section>
  );
}

const FAULTS: readonly (readonly [action: ControlAction['action'], name: string, sentence: string])[] = [
  ['hold-and-kill', 'Hold, then kill', 'The leader dies with orders that its followers lack: compare acks=1 with all.'],
  ['kill-leader', 'Kill a leader', 'A broker crashes, and returns when the others have taken over.'],
  ['hold-followers', 'Hold the followers', 'Two brokers freeze for 3.5 s, and copy no orders meanwhile.'],
];

export function Faults({ room: { fault, brokers } }: { readonly room: ControlRoom }) {
  const { post, failure, isInFlight } = useAction();
  return (
    <section class={styles['faults']} aria-label="Faults">
      <h2>
        Faults
        <span class="quiet" role="status">
          {brokers < 3 && 'These need three brokers of the demo.'}
          {fault === 'holding' && 'The followers are held.'}
          {fault === 'recovering' && 'The brokers are recovering…'}
        </span>
      </h2>
      <p>An order goes to one broker, its leader. Two followers copy it.</p>
      {FAULTS.map(([action, name, sentence]) => {
        const isReady =
          brokers >= 3 && !isInFlight && (fault === null || (fault === 'holding' && action === 'kill-leader'));
        return (
          <div key={action}>
            <button
              type="button"
              class="button small"
              aria-disabled={!isReady}
              onClick={() => isReady && void post('/api/control/actions', { action })}
            >
              {name}
            </button>
            <p>{sentence}</p>
          </div>
        );
      })}
      <FailureMessage failure={failure} />
    </section>
  );
}

const SHEETS = ['Faults', 'Settings'] as const;

/** On a phone, the controls stay at the bottom of the screen, and open below the picture or chart that they change. */
export function Dock({ room }: { readonly room: ControlRoom }) {
  const [open, setOpen] = useState<(typeof SHEETS)[number] | null>(null);
  return (
    <div class={styles['dock']}>
      <div>
        {SHEETS.map((name) => (
          <button
            key={name}
            type="button"
            class="button small"
            aria-expanded={open === name}
            onClick={() => setOpen(open === name ? null : name)}
          >
            {name} <Icon name={open === name ? 'down' : 'up'} />
          </button>
        ))}
      </div>
      {open === 'Faults' && <Faults room={room} />}
      {open === 'Settings' && <Settings room={room} />}
    </div>
  );
}
