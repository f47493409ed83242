// @module-tag long
import { parseEnv } from 'node:util';
import { shopServices } from '@seatlog/contracts';
import { securityFromEnvironment } from '@seatlog/kafka-client';
import { describe, expect, it } from 'vitest';
import { isScalar, parseDocument } from 'yaml';
import {
  interpolate,
  OVERLAY_VARIABLES,
  parseMount,
  readCompose,
  readText,
  type Service,
  servicesOf,
} from './compose-file.ts';

const services = servicesOf(readCompose('docker-compose.yml'));

/** Returns the services as Compose merges them, as far as their scalars, commands and variables are concerned. */
function withOverlay(file: string, variables = {}) {
  const document = parseDocument(readText(file));
  const changes = readCompose(file, { ...OVERLAY_VARIABLES, ...variables }).services;
  const withoutReset = (fields: object, ...path: string[]) =>
    Object.fromEntries(
      Object.entries(fields).filter(([key]) => {
        const node = document.getIn(['services', ...path, key], true);
        return !isScalar(node) || node.tag !== '!reset';
      }),
    );
  return Object.fromEntries(
    servicesOf(readCompose('docker-compose.yml', variables)).map(([name, service]) => {
      const environment = withoutReset({ ...service.environment, ...changes[name]?.environment }, name, 'environment');
      return [name, withoutReset({ ...service, ...changes[name], environment }, name)];
    }),
  );
}

const namesWith = (project: object, pattern: RegExp) =>
  Object.entries(project).flatMap(([name, service]) => (pattern.test(JSON.stringify(service)) ? [name] : []));

describe('the overlay for Apache Kafka', () => {
  const project = withOverlay('infra/kafka/compose.yml');

  it("neither builds nor starts Seatlog's broker", () => {
    expect(namesWith(project, /"target":"broker"|apps\/broker/)).toEqual([]);
  });

  it('removes every address of an HTTP listener of a broker, because Kafka has none', () => {
    expect(namesWith(Object.fromEntries(services), /http:\/\/broker-/)).not.toEqual([]);
    expect(namesWith(project, /http:\/\/broker-/)).toEqual([]);
  });
});

describe('the public overlay', () => {
  const project = withOverlay('infra/public/compose.yml');

  it('E14: sets the switch for every program that checks it', () => {
    const checked = ['booking-api', 'console', 'fulfilment', 'provision', 'seatlog'];
    expect(namesWith(project, /"PUBLIC_SHOP":"true"/).toSorted()).toEqual(checked);
  });

  it('E14: publishes no port but those of the proxy', () => {
    expect(namesWith(Object.fromEntries(services), /"ports":\["/)).toContain('broker-1');
    expect(namesWith(project, /"ports":\["/)).toEqual([]);
  });

  it('E14: keeps the stores and brokers in a network without the proxy, the simulator, Grafana and the machine', () => {
    const { proxy } = readCompose('infra/public/compose.yml', OVERLAY_VARIABLES).services;
    const { grafana, prometheus } = readCompose('infra/monitoring/compose.yml').services;
    for (const name of ['postgres', 'redis', 'broker-1', 'broker-2', 'broker-3'])
      expect(project[name]).toHaveProperty('networks', ['stores']);
    // Without the tag, Compose would keep the default network too.
    expect(readText('infra/public/compose.yml').match(/networks: !override/g)).toHaveLength(3);
    for (const service of [proxy, grafana, project['payment-simulator']] as Service[]) {
      expect(service.networks ?? ['default']).toEqual(['default']);
      expect(service.volumes?.join()).not.toContain('passwords');
    }
    expect(prometheus?.networks).toContain('stores');
    expect(readCompose('docker-compose.yml').networks?.['stores']).toEqual({
      internal: true,
      driver_opts: { 'com.docker.network.bridge.inhibit_ipv4': 'true' },
    });
  });

  it('E14: takes daily backups into the folder that doctor checks', () => {
    expect(project['backup']).toMatchObject({ scale: 1, volumes: expect.arrayContaining(['./backups:/backups']) });
    expect(project['seatlog']).toMatchObject({ environment: { BACKUP_FOLDER: 'backups', SHOP_PROXY: 'proxy' } });
  });

  it('E14: Compose refuses SHOP_HOST without it, because a volume is then not declared', () => {
    const base = readCompose('docker-compose.yml', { SHOP_HOST: OVERLAY_VARIABLES.SHOP_HOST });
    const guard = parseMount(base.services['provision']?.volumes?.[0] ?? '');
    expect(guard.volume).toContain('SHOP_HOST');
    expect(Object.keys(base.volumes ?? {})).not.toContain(guard.volume);
    expect(project['provision']).toHaveProperty('volumes', [`secrets:${guard.folder}`]);
  });

  it('E14: lets provisioning see TOKEN_SECRET, and says that its own PostgreSQL has no TLS', () => {
    const DATABASE_URL = expect.stringContaining('?sslmode=disable');
    expect(project['provision']).toMatchObject({ environment: { TOKEN_SECRET: null, DATABASE_URL } });
  });

  it('gives the proxy as much of a busy machine as the booking API behind it', () => {
    const { proxy } = readCompose('infra/public/compose.yml', OVERLAY_VARIABLES).services;
    expect(proxy).toHaveProperty('cpu_shares', 16384);
    expect(project['booking-api']).toHaveProperty('cpu_shares', 16384);
  });

  it('L26: has no stage, no stagehand and no lab mode', () => {
    const controls = /stagehand|"SEATLOG_LAB"|"STAGE_URL"/;
    expect(namesWith(Object.fromEntries(services), controls)).toHaveLength(7);
    expect(namesWith(project, controls)).toEqual([]);
    expect(project['stage']).toMatchObject({ scale: 0 });
    expect(namesWith(project, /"stage":\{"condition"/)).toEqual([]);
  });
});

it.each(['public', 'scale'])('with infra/%s, the booking API publishes no port, so that it can be scaled', (name) => {
  const ports = parseDocument(readText(`infra/${name}/compose.yml`)).getIn(['services', 'booking-api', 'ports']);
  expect(ports).toMatchObject({ tag: '!reset' });
});

it('with infra/scale, spikes and load tests reach all booking APIs through the proxy', () => {
  const senders = namesWith(Object.fromEntries(services), /"SEATLOG_TARGET"/);
  expect(namesWith(withOverlay('infra/scale/compose.yml'), /"SEATLOG_TARGET":"http:\/\/proxy"/)).toEqual(senders);
});

describe('servers of your own', () => {
  const clients = namesWith(Object.fromEntries(services), /"BROKERS"/);

  it.each([
    ['postgres', 'DATABASE_URL', 'OWN_POSTGRES', /@postgres:/],
    ['redis', 'REDIS_URL', 'OWN_REDIS', /\/\/redis:/],
    ['kafka', 'BROKERS', 'OWN_KAFKA', /:19092,broker/],
  ] as const)('%s needs both %s and its overlay, and then all services use it', (name, variable, state, container) => {
    const file = `infra/own/${name}.yml`;
    const base = readCompose('docker-compose.yml', { [variable]: OVERLAY_VARIABLES[variable] }).services;
    expect(namesWith(Object.fromEntries(services), container)).toContain('booking-api');
    expect(namesWith(base, container)).toEqual([]);
    expect(base['provision']?.environment?.[state]).toBe('without-overlay');
    expect(withOverlay(file)['provision']).toMatchObject({ environment: { [state]: 'with-overlay' } });
    expect(withOverlay(file)[name === 'kafka' ? 'broker-3' : name]).toMatchObject({ scale: 0 });
    expect(() => readCompose(file)).toThrow(variable);
  });

  it('all clients get every variable for the security of Kafka', () => {
    const given: Record<string, string> = { KAFKA_SECURITY_PROTOCOL: 'SASL_SSL', KAFKA_SASL_MECHANISMS: 'PLAIN' };
    given['KAFKA_SASL_JAAS_CONFIG'] = 'PlainLoginModule required username="a" password="b";';
    const read = new Set<string>();
    securityFromEnvironment(new Proxy(given, { get: (_, name: string) => read.add(name) && given[name] }));
    for (const [, { environment = {} }] of services.filter(([name]) => clients.includes(name))) {
      expect(Object.keys(environment)).toEqual(expect.arrayContaining([...read]));
    }
  });

  it('all clients trust the private authority', () => {
    expect(namesWith(withOverlay('infra/own/authority.yml'), /NODE_EXTRA_CA_CERTS/)).toEqual(clients);
  });
});

describe('a variable of the reference takes effect, or the start says that it is ignored', () => {
  const [ofServices = '', ofTools = ''] = readText('docs/reference/variables.md').split('## Commands');
  const rows = Array.from(ofServices.matchAll(/^\| `(\w+)` \| [^|]+ \| ([^|]+) \|/gm), ([, name = '', users = '']) => ({
    name,
    users: users === 'all' ? [...shopServices.map((service) => service.name), 'provision'] : users.split(', '),
  })).filter(({ name }) => !name.startsWith('IGNORED_'));
  const tracing = (ofTools.match(/(?<=^\| `)OTEL_\w+/gm) ?? []).map((name) => ({ name, users: ['booking-api'] }));
  const values = Object.fromEntries(rows.map(({ name }) => [name, `my-${name}`]));

  it.each([
    'infra/docker/published-stores.yml',
    'infra/public/compose.yml',
    'infra/own/kafka.yml',
    'infra/kafka/compose.yml',
  ])('in Compose with %s', (file) => {
    const project = withOverlay(file, values) as Record<string, Service>;
    const { IGNORED_BY_OVERLAY } = project['provision']?.environment ?? {};
    const { IGNORED_VARIABLES } = parseEnv(interpolate(readText(project['provision']?.env_file ?? ''), values));
    const reported = new Set(`${IGNORED_VARIABLES} ${IGNORED_BY_OVERLAY}`.split(/\s+/));
    const reaches = (name: string, user: string) => {
      const value = project[user]?.environment?.[name];
      return value === null || value === `my-${name}`;
    };
    const all = [...rows, ...tracing];
    expect(all.map(({ name }) => name)).toEqual(expect.arrayContaining(['REQUIRE_SESSION', 'OTEL_TRACES_SAMPLER']));
    const wrong = all.filter(({ name, users }) => users.every((user) => reaches(name, user)) === reported.has(name));
    expect(wrong).toEqual([]);
  });

  it('in the demo', () => {
    const { passed, ignored } = JSON.parse(readText('apps/demo/src/variables.json'));
    const others = new Set(
      rows.map(({ name }) => name).filter((name) => passed.includes(name) === ignored.includes(name)),
    );
    // The demo reads these itself.
    expect([...others]).toEqual([
      'ALLOW_OTHER_TABLES',
      'BROKERS',
      'CONSOLE_URL',
      'DATABASE_URL',
      'MAP_URL',
      'PAYMENT_SIMULATOR_PUBLIC_URL',
      'REDIS_URL',
      'SEATLOG_COMMAND',
      'SHOP_URL',
    ]);
  });
});

it("L26: no container has the engine's socket", () => {
  expect(namesWith(Object.fromEntries(services), /\.sock|"privileged"|"pid":/)).toEqual([]);
});

it.each([
  ['docker-compose.yml', [{ targets: ['broker-1:9404', 'broker-2:9404', 'broker-3:9404'] }]],
  ['infra/own/kafka.yml', []],
  ['infra/kafka/compose.yml', []],
])('with %s, Prometheus scrapes only brokers that serve metrics', (file, targets) => {
  const list = readCompose(file, OVERLAY_VARIABLES).configs?.['monitored-brokers']?.file ?? '';
  expect(parseDocument(readText(list)).toJS()).toEqual(targets);
});

it('Prometheus scrapes every service of the shop', () => {
  const targets = readText('infra/monitoring/prometheus.yml');
  const missing = shopServices.filter(({ name }) => !new RegExp(String.raw`- ${name}:8080|\[${name}]`).test(targets));
  expect(missing.map(({ name }) => name)).toEqual(['payment-simulator']);
});
