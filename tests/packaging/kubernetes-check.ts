/** `npm run deployment -- kubernetes`: runs the trial in a namespace of its own, from nothing to an upgrade under load. */
import { deepStrictEqual, match } from 'node:assert';
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { repository } from '../repository/compose-file.ts';

const WAIT = '--timeout=10m';
/** Pods restart during these sales, so `sell` judges the buyers itself. */
const LIMITS = ['--threshold=confirmP50Ms<2m', '--threshold=failedBuyerShare<50%'];
const RATE = 8;
const LOAD = ['load', '--event=midsummer-open-air', `--rate=${RATE}`, ...LIMITS, '--json'];
/** Above this share of buyers who never started, the shop was not under load. */
const MAX_UNSENT_SHARE = 0.02;
/** Longer than an upgrade on two cores. */
const LOAD_SECONDS = 150;
const MIGRATION = '9999-deployment-check.sql';

interface LoadReport {
  readonly verdict: readonly string[];
  readonly figures: Readonly<Record<'buyers' | 'dropped' | 'failedBuyers', number>>;
}

type Timed = (description: string, action: () => Promise<unknown>) => Promise<void>;

/** What the next release would change: every pod except the single ones of the trial, and the schema. */
function nextRelease(): object {
  const patch = (kind: string, template: object): string =>
    JSON.stringify({ apiVersion: 'apps/v1', kind, metadata: { name: 'all' }, spec: { template } });
  const mountPath = `/app/libs/ticketing/booking-database/src/migrations/own/${MIGRATION}`;
  const spec = {
    containers: [{ name: 'app', volumeMounts: [{ name: 'migration', mountPath, subPath: MIGRATION }] }],
    volumes: [{ name: 'migration', configMap: { name: 'migration' } }],
  };
  return {
    configMapGenerator: [{ name: 'migration', literals: [`${MIGRATION}=ALTER TABLE events ADD COLUMN checked text;`] }],
    patches: [
      {
        target: { kind: 'Deployment', labelSelector: 'app.kubernetes.io/name notin (gateway,payment-simulator)' },
        patch: patch('Deployment', { spec }),
      },
      {
        target: { kind: 'StatefulSet', name: 'broker' },
        patch: patch('StatefulSet', { metadata: { annotations: { release: 'next' } } }),
      },
    ],
  };
}

class Trial {
  readonly namespace = `seatlog-check-${randomUUID().slice(0, 8)}`;
  readonly #context: string;
  readonly #folder: string;
  readonly #signal: AbortSignal;

  constructor(context: string, folder: string, signal: AbortSignal) {
    this.#context = context;
    this.#folder = folder;
    this.#signal = signal;
  }

  /** Returns the standard output. Ctrl-C ends every command except `delete`. */
  async kubectl(...args: readonly string[]): Promise<string> {
    const scope = [`--context=${this.#context}`, `--namespace=${this.namespace}`];
    const options = { maxBuffer: 2 ** 28, ...(args[0] !== 'delete' && { signal: this.#signal }) };
    const { stdout } = await promisify(execFile)('kubectl', [...scope, ...args], options).catch((error: unknown) => {
      const { message, stdout: output = '' } = error as Error & { stdout?: string };
      throw new CommandError(`${message}${output}`);
    });
    return stdout;
  }

  run(...command: readonly string[]): Promise<string> {
    return this.kubectl('exec', 'deployment/seatlog', '--', ...command);
  }

  /**
   * Throws if the shop fails a buyer. While all new pods start on two cores, the generator's own pod may not run for a
   * second. It then leaves out the buyers of that moment, which says nothing about the shop.
   */
  async sell(seconds: number): Promise<void> {
    const unsent = `--threshold=dropped<=${Math.floor(MAX_UNSENT_SHARE * RATE * seconds)}`;
    const output = await this.run('seatlog', ...LOAD, `--seconds=${seconds}`, unsent);
    const { verdict, figures } = JSON.parse(output.trim().split('\n').at(-1) ?? '') as LoadReport;
    if (figures.failedBuyers > 0) throw new CommandError(verdict.join(' '));
    if (figures.dropped > 0)
      process.stderr.write(`! The generator could not start ${figures.dropped} of ${figures.buyers} buyers on time.\n`);
  }

  query(statement: string): Promise<string> {
    return this.kubectl('exec', 'postgres-0', '--', 'psql', '--username=seatlog', '-Atc', statement);
  }

  async apply(changes: object = {}): Promise<void> {
    const resources = [relative(this.#folder, join(repository, 'infra/kubernetes/trial'))];
    const kustomization = { namespace: this.namespace, resources, ...changes };
    writeFileSync(join(this.#folder, 'kustomization.yaml'), JSON.stringify(kustomization, null, 2));
    await this.kubectl('apply', '--kustomize', this.#folder);
  }

  async untilRolledOut(): Promise<void> {
    // Provisioning adds pods to other services.
    await this.kubectl('rollout', 'status', 'deployment/provision', WAIT);
    await this.kubectl('rollout', 'status', 'deployment,statefulset', WAIT);
  }
}

async function upgradeUnderLoad(trial: Trial): Promise<void> {
  const countOrders = (): Promise<string> => trial.query('SELECT count(*) FROM orders');
  const secretOf = (): Promise<string> => trial.kubectl('get', 'secret', 'ticketing', '--output=jsonpath={.data}');
  await trial.kubectl('scale', 'deployment/reservation-worker', '--replicas=3');
  const [ordersBefore, secret] = [await countOrders(), await secretOf()];
  const upgrade = async (): Promise<void> => {
    await until('the load begins', async () => (await countOrders()) !== ordersBefore, { intervalMs: 1000 });
    await trial.apply(nextRelease());
    await trial.apply(nextRelease());
    await trial.untilRolledOut();
  };
  await Promise.all([trial.sell(LOAD_SECONDS), upgrade()]);
  match(await trial.query('SELECT name FROM schema_migrations'), /deployment-check/);
  deepStrictEqual(
    await trial.kubectl('get', 'deployment/reservation-worker', '--output=jsonpath={.spec.replicas}'),
    '3',
  );
  deepStrictEqual((await secretOf()) === secret, true, '`apply` has changed the secret.');
}

export async function checkKubernetes(
  context: string,
  folder: string,
  timed: Timed,
  signal: AbortSignal,
): Promise<boolean> {
  const trial = new Trial(context, folder, signal);
  // This fails if the namespace exists, so only one that the check has created is deleted.
  await trial.kubectl('create', 'namespace', trial.namespace, '--save-config');
  try {
    await timed(`starting the trial in ${trial.namespace}`, () => trial.apply().then(() => trial.untilRolledOut()));
    await timed('buying seats', () => trial.sell(3));
    await timed('upgrading the services, the brokers and the schema under load', () => upgradeUnderLoad(trial));
    await timed('auditing', () => trial.run('seatlog', 'audit'));
    return true;
  } catch (error) {
    const logs = [
      'logs',
      '--selector=app.kubernetes.io/name',
      '--all-containers',
      '--prefix',
      '--ignore-errors',
      '--tail=500',
    ];
    const reports = [trial.kubectl('get', 'pods,events'), trial.kubectl(...logs)].map((report) => report.catch(String));
    writeFileSync(join(folder, 'kubernetes.log'), (await Promise.all(reports)).join('\n'));
    throw error;
  } finally {
    await trial.kubectl('delete', 'namespace', trial.namespace, WAIT);
  }
}
