/**
 * Runs the services with the environment, users and ACLs of the manifests in infra/kubernetes. A secured Seatlog broker
 * replaces Strimzi's cluster.
 *
 * @module-tag long
 * @module-tag kubectl
 */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { shopServices } from '@seatlog/contracts';
import { type Admin, createClient, type NewAcl, securityFromEnvironment } from '@seatlog/kafka-client';
import {
  type AppServer,
  type BrokerServer,
  childEnvironment,
  createClusterSecurity,
  freePort,
  query,
  repositoryRoot,
  startApp,
  startBroker,
} from '@seatlog/local-stack';
import { demoEvent } from '@seatlog/provisioning';
import { testServices } from '@seatlog/test-services';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { BookingApi } from '@seatlog/shop-client';
import { readText } from '../repository/compose-file.ts';
import { type Manifest, Overlay } from './manifests.ts';

type KafkaUser = Manifest<{
  authorization: { acls: { resource: { type: string; name?: string; patternType?: string }; operations: string[] }[] };
}>;

/** The API is not ready without the provider. */
const deployments = [...new Set(['payment-simulator', ...shopServices.map(({ name }) => name)])];

const dataDirectory = folderOfSuite();
const resources = new AsyncDisposableStack();
/** Values by `secret/key`. */
const secrets = new Map<string, string>();
const apps = new Map<string, AppServer>();
let overlay: Overlay;
let users: readonly KafkaUser[];
let broker: BrokerServer;
let admin: Admin;

/** Does what Strimzi's user operator does. */
async function createUser({ metadata: { name }, spec }: KafkaUser): Promise<void> {
  const password = randomUUID();
  secrets.set(`${name}/sasl.jaas.config`, `ScramLoginModule required username="${name}" password="${password}";`);
  await admin.alterUserScramCredentials([{ user: name, mechanism: 'scram-sha-512', password }]);
  const constantCase = (text: string): string => text.replaceAll(/\B[A-Z]/g, '_$&').toUpperCase();
  const acls = spec.authorization.acls.flatMap(({ resource, operations }) =>
    operations.map((operation) => ({
      principal: `User:${name}`,
      resourceType: constantCase(resource.type),
      resourceName: resource.name ?? 'kafka-cluster',
      patternType: resource.patternType === 'prefix' ? 'PREFIXED' : 'LITERAL',
      operation: constantCase(operation),
    })),
  );
  await admin.createAcls(acls as NewAcl[]);
}

function environmentOf(deployment: string): Record<string, string> {
  const resolved = (overlay.containerOf(deployment).env ?? []).map(({ name, value, valueFrom = {} }) => [
    name,
    value ??
      overlay.settings[valueFrom.configMapKeyRef?.key ?? ''] ??
      secrets.get(`${valueFrom.secretKeyRef?.name}/${valueFrom.secretKeyRef?.key}`),
  ]);
  const local = {
    BROKERS: broker.address,
    REPLICATION_FACTOR: '1',
    EVENTS_FOLDER: `${repositoryRoot}/examples/events`,
    PAYMENT_SIMULATOR_URL: apps.get('payment-simulator')?.url ?? '',
    PAYMENT_SIMULATOR_FOLDER: `${dataDirectory}/payments`,
    PAYMENT_WEBHOOK_URL: '',
  };
  return { ...overlay.settings, ...Object.fromEntries(resolved), ...local };
}

async function scrape(): Promise<string> {
  const urls = [broker.httpUrl, ...apps.values().map(({ url }) => url)];
  return (await Promise.all(urls.map(async (url) => (await fetch(`${url}/metrics`)).text()))).join('\n');
}

beforeAll(async () => {
  overlay = await Overlay.render('.');
  users = overlay.all('KafkaUser');
  const { properties, environment, caFile } = await createClusterSecurity(dataDirectory);
  const services = resources.adopt(await testServices(), (started) => started.stop());
  broker = resources.use(await startBroker({ dataDirectory, properties }));
  admin = resources.use(createClient({ brokers: broker.address, ...securityFromEnvironment(environment) })).admin();
  secrets.set('seatlog-cluster-ca-cert/ca.crt', readFileSync(caFile, 'utf8'));
  secrets.set('ticketing/DATABASE_URL', services.databaseUrl);
  secrets.set('ticketing/REDIS_URL', services.redisUrl);
  secrets.set('ticketing/TOKEN_SECRET', randomUUID());
  await Promise.all(users.map(createUser));
  const options = { cwd: repositoryRoot, env: childEnvironment(environmentOf('provision')) };
  await promisify(execFile)(process.execPath, ['apps/provision/src/main.ts'], options);
});

for (const name of deployments) {
  beforeAll(async () => {
    const environment = environmentOf(name);
    apps.set(name, resources.use(await startApp({ app: name, name, dataDirectory, environment })));
  });
}

afterAll(() => resources.disposeAsync());

it.each(shopServices)('$name may use exactly its topics and groups', ({ name, reads = [], writes = [] }) => {
  const user = name === 'fulfilment' ? 'refund-notifier' : name;
  const acls = users.find(({ metadata }) => metadata.name === user)?.spec.authorization.acls ?? [];
  const permitted = (type: string, operation: string) =>
    new Set(
      acls.flatMap(({ resource, operations }) =>
        resource.type === type && resource.name !== '*' && operations.includes(operation) ? resource.name : [],
      ),
    );
  expect(permitted('topic', 'Write')).toEqual(new Set(writes));
  expect(permitted('topic', 'Read')).toEqual(new Set(reads.map(({ topic }) => topic)));
  expect(permitted('group', 'Read')).toEqual(new Set(reads.flatMap(({ group }) => group ?? [])));
});

it('permits each service what it needs to sell and refund a seat', async () => {
  const api = new BookingApi(apps.get('booking-api')!.url, 1);
  onTestFinished(() => api.close());
  const { eventId } = demoEvent;
  const session = (await api.createSession()).body['session'] as string;
  const order = {
    userId: 'ada',
    session,
    eventId,
    idempotencyKey: randomUUID(),
    seatIds: [`${eventId}:A-1-1`],
    card: 'good' as const,
  };
  // The requests are idempotent, so they can be repeated while a slow machine responds with 503.
  const { token, statusUrl } = await vi.waitFor(async () => {
    const response = await api.reserve(order);
    expect(response).toMatchObject({ status: 202 });
    return response.body as { token: string; statusUrl: string };
  }, 60_000);
  await expect.poll(() => api.status(statusUrl)).toMatchObject({ body: { status: 'CONFIRMED' } });
  await expect.poll(async () => (await api.cancel(token)).status).toBeOneOf([200, 202]);
  await expect.poll(scrape).toMatch(/^seatlog_refund_notices_total\S* 1$/m);

  for (const { resource, operations } of users.flatMap(({ spec }) => spec.authorization.acls)) {
    if (resource.type !== 'group' || !operations.includes('Read')) continue;
    await expect.poll(() => admin.fetchOffsets(resource.name!), { message: resource.name! }).not.toEqual([]);
  }
  for (const { process } of apps.values())
    expect(readFileSync(process.logFile, 'utf8')).not.toContain('AUTHORIZATION_FAILED');
});

it.each(['alerts.yaml', 'dashboards/ticketing.json', 'dashboards/kafka.json'])(
  '%s uses only metrics that exist',
  async (file) => {
    const exported = [...(await scrape()).matchAll(/^# TYPE (\w+)/gm)].map(([, name]) => name);
    const used = readText(`infra/kubernetes/monitoring/${file}`).match(/\b[a-z]+_\w+\b(?!\()/g) ?? [];
    expect(used.length).toBeGreaterThan(10);
    // The service `backup` of Compose and kube-state-metrics serve these.
    const ofBackups = /^(seatlog_backup_timestamp_seconds|kube_cronjob_|status_last_successful_time)$/;
    const missing = used.filter((name) => !exported.includes(name.replace(/_bucket$/, '')) && !ofBackups.test(name));
    expect(missing).toEqual([]);
  },
);

it.for(deployments.slice(1))('T35: a new %s waits for a missing migration, beside the old one', async (service) => {
  const change = (columns: string) =>
    query(secrets.get('ticketing/DATABASE_URL')!, `UPDATE schema_migrations SET ${columns} WHERE version = 27`);
  const groups = (shopServices.find(({ name }) => name === service)?.reads ?? []).flatMap(({ group }) => group ?? []);
  const countMembers = async () =>
    groups.length === 0 ? [] : (await admin.describeGroups(groups)).map(({ members }) => members.length);
  const readiness = async (url: string) => (await fetch(`${url}/health/ready`)).json();
  const [membersBefore, port] = [await countMembers(), await freePort()];

  await change("name = 'other-' || name, checksum = 'other-' || checksum");
  const environment = environmentOf(service);
  const starting = startApp({ app: service, name: `${service}-2`, dataDirectory, environment, port });
  try {
    await expect
      .poll(() => readiness(`http://127.0.0.1:${port}`))
      .toMatchObject({ status: 'unavailable', checks: { schema: { detail: expect.stringContaining('0027-') } } });
    await expect.poll(() => readiness(apps.get(service)!.url)).toMatchObject({ status: 'ok' });
    expect(await countMembers()).toEqual(membersBefore);
  } finally {
    await change('name = substr(name, 7), checksum = substr(checksum, 7)');
    await (await starting).stop();
  }
});

it('the statistics start while the database is down', async () => {
  const app = 'event-statistics';
  const environment = { ...environmentOf(app), DATABASE_URL: `postgres://shop@127.0.0.1:${await freePort()}/shop` };
  await using started = await startApp({ app, name: `${app}-3`, dataDirectory, environment });
  expect(await (await fetch(`${started.url}/health/ready`)).json()).toMatchObject({ status: 'ok' });
});
