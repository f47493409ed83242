// @module-tag long
// Checks docker-compose.yml against its schema, against the configuration of the programs that it starts, and for
// consistency.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { findPackageJSON } from 'node:module';
import path from 'node:path';
import { brokerProperties } from '@seatlog/local-stack';
import { shopServices } from '@seatlog/contracts';
import { DEFAULT_PARTITIONS } from '@seatlog/provisioning';
import { Ajv } from 'ajv';
import { default as formats } from 'ajv-formats';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import {
  endpointsOf,
  OVERLAY_VARIABLES,
  parseMount,
  builtServicesOf,
  parsePublishedPort,
  readCompose,
  readText,
  repository,
  type Service,
  servicesOf,
  YAML_OPTIONS,
} from './compose-file.ts';
import type { Probe } from './configuration-probe.ts';

const COMPOSE = 'docker-compose.yml';
const PUBLISHED_STORES = 'infra/docker/published-stores.yml';
const compose = readCompose(COMPOSE);
/** Without the commands, which `up` does not start. */
const services = servicesOf(compose).filter(([, { profiles }]) => profiles === undefined);
const ownServices = builtServicesOf(compose).filter(([, { image }]) => !image.startsWith('seatlog-tools:'));
const service = (name: string): Service => {
  const found = compose.services[name];
  if (found === undefined) throw new Error(`unknown service ${name}`);
  return found;
};

/** Returns the folder of the app that a service runs. */
const appOf = (name: string): string =>
  service(name)
    .command?.map((word) => /^apps\/[^/]+/.exec(word)?.[0])
    .find((app) => app !== undefined) ?? '';

const brokers = ['broker-1', 'broker-2', 'broker-3'] as const;

const isOneShot = (candidate: Service): boolean => candidate.restart === 'no';

/**
 * Returns the environment of a container if only the token secret is set from outside. Empty variables count as not
 * set.
 */
const environmentOf = (name: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(service(name).environment ?? {}).flatMap(([variable, value]) => {
      const text = variable === 'TOKEN_SECRET' ? 'handed-in-from-outside-with-enough-characters' : value;
      return text ? [[variable, text]] : [];
    }),
  );

function probeConfiguration(app: string, environment: Readonly<Record<string, string>>): Probe {
  const program = path.join(import.meta.dirname, 'configuration-probe.ts');
  const output = execFileSync(process.execPath, [program, app], {
    cwd: repository,
    input: JSON.stringify(environment),
    encoding: 'utf8',
  });
  return JSON.parse(output) as Probe;
}

describe('the format', () => {
  const packageFile = findPackageJSON('docker-compose', import.meta.url) ?? '';
  const schema = JSON.parse(
    readFileSync(path.join(path.dirname(packageFile), 'schema/compose-spec.json'), 'utf8'),
  ) as object;
  const ajv = formats.default(new Ajv({ allErrors: true, strict: false }));
  // The package refers to the meta schema by a different URL.
  const validate = ajv.compile({ ...schema, $schema: 'http://json-schema.org/draft-07/schema#' });
  const errorsOf = (document: unknown): unknown => {
    validate(document);
    return validate.errors ?? [];
  };

  it.each([
    COMPOSE,
    PUBLISHED_STORES,
    'infra/kafka/compose.yml',
    'infra/public/compose.yml',
    'infra/scale/compose.yml',
    'infra/monitoring/compose.yml',
    ...['postgres', 'redis', 'kafka', 'authority'].map((name) => `infra/own/${name}.yml`),
  ])('%s conforms to the Compose Specification', (file) => {
    expect(errorsOf(readCompose(file, OVERLAY_VARIABLES))).toEqual([]);
  });

  it('does not allow what the specification does not contain', () => {
    expect(errorsOf({ services: { redis: { image: 'redis:7', helthcheck: {} } } })).not.toEqual([]);
  });
});

it('both overlays with a proxy pull the same exact version of Caddy', () => {
  const images = ['public', 'scale'].map(
    (name) => readCompose(`infra/${name}/compose.yml`, OVERLAY_VARIABLES).services['proxy']?.image,
  );
  expect([...new Set(images)]).toEqual([expect.stringMatching(/^caddy:\d+\.\d+\.\d+$/)]);
});

it('runs exactly the services of the table', () => {
  const running = ownServices.filter(([name, one]) => !name.startsWith('broker') && !isOneShot(one));
  expect(new Set(running.map(([name]) => `${name} ${appOf(name)}`))).toEqual(
    new Set(shopServices.map(({ name }) => `${name} apps/${name}`)),
  );
});

describe('the environment', () => {
  it.each(ownServices.map(([name]) => name))('of %s is accepted by its program', (name) => {
    const { problems, unknown, required, undescribed } = probeConfiguration(appOf(name), environmentOf(name));
    expect(problems).toEqual([]);
    expect(unknown).toEqual([]);
    expect(undescribed).toEqual([]);
    // Proves that this test can fail: the program rejects an environment without this variable.
    const neededByApp = name === 'payment-simulator' ? 'PAYMENT_SIMULATOR_FOLDER' : 'BROKERS';
    const needed = name.startsWith('broker') ? 'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP' : neededByApp;
    expect(required).toContain(needed);
  });

  it.each(brokers)('gives %s the same settings as the demo, except for addresses and folders', (name) => {
    const settings = Object.fromEntries(
      Object.entries(environmentOf(name)).map(([variable, value]) => [
        variable
          .replace(/^KAFKA_/, '')
          .toLowerCase()
          .replaceAll('_', '.'),
        value,
      ]),
    );
    const ports = { kafka: 9092, controller: 9093, http: 9404 };
    const voters = brokers.map((broker, index) => `${index + 1}@${broker}:9093`).join(',');
    const nodeId = brokers.indexOf(name) + 1;
    const demo = brokerProperties({ nodeId, ports, voters, logDirectory: '/' });
    const machineSettings = ['listeners', 'advertised.listeners', 'log.dirs', 'seatlog.http.listener'];
    const same = Object.entries(demo).filter(([setting]) => !machineSettings.includes(setting));
    expect(settings).toMatchObject(Object.fromEntries(same));
    for (const setting of machineSettings) expect(settings).toHaveProperty([setting]);
  });

  it('contains no secrets', () => {
    // Reads the file without variables, because a default value would be a public secret.
    const { services: written } = parse(readText(COMPOSE), YAML_OPTIONS) as typeof compose;
    const variables = Object.values(written).flatMap(({ environment = {} }) => Object.entries(environment));
    const secrets = variables.filter(([name]) => /SECRET|PASSWORD|TOKEN|_KEY$/.test(name) && !name.endsWith('_FILE'));
    expect(secrets.map(([name]) => name)).toContain('TOKEN_SECRET');
    expect(secrets.filter(([, value]) => value !== null)).toEqual([]);
    const urls = variables.flatMap(([, value]) => (value?.includes('://') ? value.split(',') : []));
    expect(urls.filter((url) => /:\/\/[^/@]*:[^/@]*@/.test(url))).toEqual([]);
  });
});

describe('dependencies between services', () => {
  const brokerListeners = (name: string, key: string): ReadonlyMap<string, string> =>
    new Map(
      (service(name).environment?.[key] ?? '').split(',').map((listener) => listener.split('://') as [string, string]),
    );

  it('connects services only to ports with a listener', () => {
    const internal = brokers.map((name) => brokerListeners(name, 'KAFKA_ADVERTISED_LISTENERS').get('INTERNAL'));
    expect(internal).toEqual(brokers.map((name) => `${name}:19092`));
    for (const name of brokers) {
      expect(brokerListeners(name, 'KAFKA_LISTENERS').get('INTERNAL')).toBe('0.0.0.0:19092');
    }
    const listening = [...internal, 'postgres:5432', 'redis:6379', 'seat-projector:8080', 'payment-simulator:8080'];
    const reached = ownServices.flatMap(([, one]) => endpointsOf(one)).map(({ host, port }) => `${host}:${port}`);
    expect(reached.length).toBeGreaterThan(services.length);
    expect(reached.filter((address) => !listening.includes(address))).toEqual([]);
  });

  it.each([
    ['broker-1', 'BROKER_PORT', 9092],
    ['broker-2', 'BROKER_2_PORT', 9093],
    ['broker-3', 'BROKER_3_PORT', 9094],
  ] as const)('advertises the published port of %s to this machine', (name, variable, port) => {
    for (const expectedPort of [port, 19_999]) {
      const broker = readCompose(COMPOSE, { [variable]: String(expectedPort) }).services[name];
      const outside = broker?.ports?.map(parsePublishedPort).find(({ target }) => target === 9092);
      expect(outside?.published).toBe(expectedPort);
      expect(broker?.environment?.['KAFKA_ADVERTISED_LISTENERS']).toContain(
        `EXTERNAL://localhost:${outside?.published}`,
      );
    }
    expect(service(name).ports?.map(parsePublishedPort)).toContainEqual(expect.objectContaining({ published: port }));
    expect(brokerListeners(name, 'KAFKA_LISTENERS').get('EXTERNAL')).toBe('0.0.0.0:9092');
  });

  it('publishes each port once, and only to this machine', () => {
    const stores = servicesOf(readCompose(PUBLISHED_STORES));
    const ports = [...services, ...stores].flatMap(([, one]) => one.ports ?? []).map(parsePublishedPort);
    expect(ports.filter(({ address }) => address !== '127.0.0.1')).toEqual([]);
    const published = ports.map(({ published: port }) => port);
    expect(new Set(published).size).toBe(published.length);
    expect(published).toEqual(expect.arrayContaining([8080, 9092, 9093, 9094]));
  });

  it('starts services after those that they connect to, and applications after provisioning', () => {
    for (const [name, one] of ownServices) {
      const dependencies = new Map(Object.entries(one.depends_on ?? {}).map(([on, { condition }]) => [on, condition]));
      for (const { host } of endpointsOf(one))
        expect([name, host, dependencies.get(host)]).toEqual([name, host, 'service_healthy']);
      if (name.startsWith('broker') || isOneShot(one)) continue;
      expect([name, dependencies.get('provision')]).toEqual([name, 'service_completed_successfully']);
    }
  });

  it('waits only for conditions that can be met', () => {
    for (const [name, one] of services) {
      for (const [on, { condition }] of Object.entries(one.depends_on ?? {})) {
        const target = service(on);
        const canBeMet = isOneShot(target)
          ? condition === 'service_completed_successfully'
          : condition === 'service_started' || target.healthcheck?.test !== undefined;
        expect([name, on, canBeMet]).toEqual([name, on, true]);
      }
    }
  });

  it('gives every client of the stores their network and their passwords', () => {
    const clients = servicesOf(compose).filter(([, { environment }]) => environment?.['DATABASE_URL'] !== undefined);
    expect(clients.length).toBeGreaterThan(10);
    for (const [name, { entrypoint, networks, volumes }] of clients) {
      expect([name, entrypoint?.slice(0, 2), networks, volumes]).toEqual([
        name,
        ['bash', '/app/with-passwords.sh'],
        ['default', 'stores'],
        expect.arrayContaining(['passwords:/var/lib/seatlog/passwords:ro']),
      ]);
    }
  });

  it('declares exactly the volumes that it mounts', () => {
    const mounted = services.flatMap(([, one]) => one.volumes ?? []).map((text) => parseMount(text).volume);
    expect([...new Set(mounted)].filter((volume) => !volume.startsWith('./')).toSorted()).toEqual(
      Object.keys(compose.volumes ?? {}).toSorted(),
    );
  });
});

describe('a service', () => {
  it.each(services.filter(([, one]) => !isOneShot(one)))('%s has a restart policy and a health check', (_, one) => {
    expect(one.restart).toBe('unless-stopped');
    expect(one.healthcheck?.test?.length).toBeGreaterThan(1);
    expect(one.healthcheck).toMatchObject({ start_interval: '2s', interval: '60s' });
  });

  it.each([COMPOSE, 'infra/kafka/compose.yml'])('of %s starts on a busy machine with few open files', (file) => {
    for (const [name, one] of servicesOf(readCompose(file))) {
      expect(one).not.toHaveProperty('ulimits');
      if (one.healthcheck?.test === undefined) continue;
      expect(one.healthcheck.test.join(' ')).toMatch(/^CMD bash |^CMD-SHELL .* (psql|redis-cli) /);
      // An overlay is merged into the service.
      const { timeout, retries, start_period } = { ...service(name).healthcheck, ...one.healthcheck };
      expect([name, timeout, retries, start_period]).toEqual([name, '30s', 3, '30m']);
    }
  });

  it('that runs once is provisioning, which has no health check', () => {
    const once = services.filter(([, one]) => isOneShot(one));
    expect(once.map(([name, { healthcheck }]) => [name, healthcheck])).toEqual([['provision', { disable: true }]]);
  });

  it.each(services)('%s has a memory limit, an init process, and time to stop', (_, one) => {
    expect(one.init).toBe(true);
    expect(one.deploy?.resources?.limits?.memory).toMatch(/^\d+[mg]$/);
    expect(Number.parseInt(one.stop_grace_period ?? '', 10)).toBeGreaterThan(10);
  });

  it.each(ownServices.filter(([, one]) => !isOneShot(one)))('%s has a health check on its own HTTP port', (_, one) => {
    const url = new URL(one.healthcheck?.test?.at(-1) ?? '');
    const { HTTP_PORT, KAFKA_SEATLOG_HTTP_LISTENER } = one.environment ?? {};
    expect(url.hostname).toBe('127.0.0.1');
    expect(url.port).toBe(HTTP_PORT ?? KAFKA_SEATLOG_HTTP_LISTENER?.split(':')[1]);
  });

  it('uses a fixed version of its image, and for our own images that of the repository', () => {
    const { version } = JSON.parse(readText('package.json')) as { readonly version: string };
    const tags = services.map(([name, { image }]) => [name, /^[a-z/-]+:([\w.-]+)$/.exec(image)?.[1]] as const);
    expect(tags.filter(([, tag]) => tag === undefined || tag === 'latest')).toEqual([]);
    const ownTags = tags.filter(([name]) => service(name).build !== undefined);
    expect(ownTags.filter(([, tag]) => tag !== version)).toEqual([]);
  });

  it('for workers has more than one instance, but no more than there are partitions', () => {
    const { scale = 1 } = service('reservation-worker');
    expect(scale).toBeGreaterThan(1);
    expect(scale).toBeLessThanOrEqual(DEFAULT_PARTITIONS);
  });

  it('for Redis stores its data and rejects writes before it runs out of memory', () => {
    const { command = [], deploy } = service('redis');
    const settings = Object.fromEntries(
      command.flatMap((word, index) => (word.startsWith('--') ? [[word.slice(2), command[index + 1]] as const] : [])),
    );
    expect(settings).toMatchObject({ 'maxmemory-policy': 'noeviction', appendonly: 'yes' });
    const megabytes = (text: string | undefined) => Number.parseInt(text ?? '', 10);
    // A rewrite of the append-only file may copy every page.
    expect(megabytes(settings['maxmemory']) * 2).toBeLessThanOrEqual(megabytes(deploy?.resources?.limits?.memory));
  });
});
