/** The settings of a new run. They are kept in the URL, with the names and the format of the command's options. */
import type { LabCatalogue, LabExperiment, LabPlan, LabSetting } from '@seatlog/view-contracts';
import { useLocation } from 'preact-iso/router';
import { useEffect, useState } from 'preact/hooks';
import { Command, FailureMessage } from '../page.tsx';
import { useAction } from '../use-action.ts';
import { countOf, formatDuration } from '../../page/formats.ts';
import { type Reply, sendRequest } from '../../page/http.ts';
import { secret } from '../../page/secret.ts';
import styles from './lab.module.css';
import { SettingField } from './setting-field.tsx';

type Options = Readonly<Record<string, string>>;

/** Short runs to begin with. */
const BROKER_RUN: Options = {
  acks: '1,all',
  fault: 'hold-followers:500kB+kill-leader',
  partitions: '1',
  rate: '1000',
  seconds: '8',
  repeats: '1',
};
const LEVELS = [
  { level: 'broker', name: 'The brokers alone', options: BROKER_RUN },
  {
    level: 'ticketing',
    name: 'A whole sale',
    options: {
      level: 'ticketing',
      partitions: '1,4',
      workers: '4',
      'work-per-seat': '50ms',
      rate: '60',
      seconds: '8',
      repeats: '1',
    },
  },
];
const MAIN_SETTINGS = new Set([
  'partitions',
  'acks',
  'min-isr',
  'replicas',
  'workers',
  'work-per-seat',
  'replica-distance',
  'fault',
  'rate',
  'seconds',
  'replay',
  'time-factor',
]);
const SINGLE_VALUES = new Set(['level', 'repeats']);
const DEFAULT_ROUNDS = '5';

interface RunFormProps {
  readonly catalogue: LabCatalogue;
  readonly experiment: LabExperiment | undefined;
  /** A study is shown as its file, because each of its questions has settings of its own. */
  readonly isStudy: boolean;
}

export function RunForm({ catalogue, experiment, isStudy }: RunFormProps) {
  const { query, route } = useLocation();
  const options = Object.keys(query).length === 0 ? BROKER_RUN : query;
  const { experiment: source, ...overrides } = options;
  const matrix = Object.fromEntries(
    Object.entries(overrides).map(([name, text]) => [name, SINGLE_VALUES.has(name) ? text : text.split(',')]),
  );
  const url = `/api/lab/runs?${new URLSearchParams(source === undefined ? {} : { experiment: source })}`;
  const plan = usePlan(url, matrix);
  const { post, failure } = useAction();

  const show = (changed: Options) => route(`/lab?${new URLSearchParams(changed)}`, true);
  const valuesOf = (name: string) => options[name]?.split(',') ?? experiment?.values[name];
  const start = async () => {
    const started = await post<LabPlan>(url, matrix);
    if (started !== null) route(`/lab/${started.id}`);
  };
  const level = valuesOf('level')?.[0] ?? 'broker';
  const settings = [...(catalogue.settings[level] ?? []), ...configsOf(experiment)];
  const fault = settings.find(({ name }) => name === 'fault');
  const isMain = ({ name }: LabSetting) => MAIN_SETTINGS.has(name) || experiment?.values[name] !== undefined;
  // All faults of a sale occur in one test, so `none` excludes the others.
  const chosen = (setting: LabSetting, values: readonly string[]) => {
    if (level !== 'ticketing' || setting !== fault || values.length < 2) return values;
    const choosesNone = values.includes('none') && valuesOf('fault')?.includes('none') === false;
    return values.filter((value) => (value === 'none') === choosesNone);
  };
  const field = (setting: LabSetting) => (
    <SettingField
      key={setting.name}
      setting={setting}
      values={valuesOf(setting.name) ?? [setting.default]}
      onChange={(values) => show({ ...options, [setting.name]: chosen(setting, values).join(',') })}
    />
  );
  return (
    <section class={`ruled ${styles['form']}`} aria-label="New run">
      {isStudy ? (
        <pre class={styles['study']} tabIndex={0}>
          {plan?.ok === true && plan.value.file}
        </pre>
      ) : (
        <>
          <div class={styles['line']}>
            <div class="choice" role="group" aria-label="What to measure">
              {LEVELS.map((one) => (
                <button
                  key={one.level}
                  type="button"
                  aria-pressed={one.level === level}
                  onClick={() => show(one.options)}
                >
                  {one.name}
                </button>
              ))}
            </div>
            <span class="quiet">Give a setting several values to compare them.</span>
          </div>
          <div class={styles['fields']}>
            {settings.filter((setting) => isMain(setting) && setting !== fault).map(field)}
            <label class={styles['setting']}>
              <span>
                <b>repeats</b> rounds; speeds need at least 3
              </span>
              <input
                class="field small"
                type="number"
                min="1"
                value={valuesOf('repeats')?.[0] ?? DEFAULT_ROUNDS}
                onInput={({ currentTarget }) => show({ ...options, repeats: currentTarget.value })}
              />
            </label>
            {fault && field(fault)}
          </div>
          <details>
            <summary>More settings</summary>
            <div class={styles['fields']}>{settings.filter((setting) => !isMain(setting)).map(field)}</div>
          </details>
        </>
      )}
      <div class={`ruled ${styles['line']}`}>
        <button type="button" class="button main" aria-disabled={plan === null} onClick={() => plan && void start()}>
          Start
        </button>
        <div role="status">
          {plan === null && <span class="quiet">Planning…</span>}
          {plan?.ok === true && (
            <>
              <b>{planText(plan.value)}</b> {catalogue.stopsDemo && 'The shop is closed during the run.'}
              <p class="quiet">{plan.value.notes.join(' ')}</p>
            </>
          )}
        </div>
      </div>
      <FailureMessage failure={plan?.ok === false ? plan : failure} />
      {plan?.ok === true && (
        <p>
          <Command text={plan.value.command} />
        </p>
      )}
    </section>
  );
}

/** Lets the lab validate and plan the matrix after each change. Returns null until the plan of these settings has arrived. */
function usePlan(url: string, matrix: object): Reply<LabPlan> | null {
  const settings = JSON.stringify([url, matrix]);
  const [plan, setPlan] = useState<{ readonly settings: string; readonly reply: Reply<LabPlan> } | null>(null);
  useEffect(() => {
    const outdated = new AbortController();
    void sendRequest<LabPlan>(`${url}&dryRun=true`, { method: 'POST', body: matrix }).then((reply) => {
      if (!outdated.signal.aborted) setPlan({ settings, reply });
    });
    return () => outdated.abort();
  }, [settings, secret.value]);
  return plan?.settings === settings ? plan.reply : null;
}

/** Returns the topic and broker configs that an experiment sets, such as `topic.retention.ms`. */
function configsOf(experiment: LabExperiment | undefined): readonly LabSetting[] {
  return Object.entries(experiment?.values ?? {})
    .filter(([name]) => name.includes('.'))
    .map(([name, suggestions]) => ({ name, description: '', default: '', choices: null, suggestions }));
}

function planText({ cells, rounds, attempts, estimatedSeconds }: LabPlan): string {
  const combinations = countOf(cells, 'combination');
  const round = attempts > cells * rounds ? `(${combinations} + 1 twin that measures the noise)` : combinations;
  return `${round} × ${countOf(rounds, 'round')} = ${countOf(attempts, 'attempt')}, about ${formatDuration(estimatedSeconds * 1000)}.`;
}
