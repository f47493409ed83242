// @module-tag long
// Compares what programs can use with the files in pins/. Requires built apps (npm run build).
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { reservationEvents } from '@seatlog/booking';
import { isOwnMigration, readMigrations } from '@seatlog/booking-database';
import { repositoryRoot } from '@seatlog/local-stack';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { isolateLab } from '../../command.ts';
import { SaleStack } from '../../sale/faults/sale-stack.ts';
import { apiReports, reportEntries, unpackPackages } from './api-reports.ts';
import { CommandLine } from './commands.ts';
import { jsonKeys } from './json-keys.ts';
import { MetricDescriptions, UPDATE_METRICS } from './metrics-page.ts';
import { openApiEntries } from './openapi.ts';
import { checkPin, pinnedLines, pinPath, surfaceOf } from './pin.ts';
import { programs, PROVISIONING_PATHS, run } from './programs.ts';
import { routeEntries } from './routes.ts';
import { variables } from './variables.ts';

const checkLines = (name: string, entries: Iterable<string>) => checkPin(pinPath(name), surfaceOf(entries));

describe('the API report', () => {
  const entryPoints = [
    ['kafka-client', 'kafka-client', '.'],
    ['kafka-client-topics', 'kafka-client', './topics'],
    ['kafka-nest', 'kafka-nest', '.'],
    ['kafka-testkit', 'kafka-testkit', '.'],
  ] as const;
  let reports: string[];
  beforeAll(async () => {
    mkdirSync(join(repositoryRoot, '.cache'), { recursive: true });
    using folder = mkdtempDisposableSync(join(repositoryRoot, '.cache', 'api-'));
    await unpackPackages(folder.path);
    reports = apiReports(entryPoints.map(([, name, subpath]) => [join(folder.path, name), subpath]));
  });

  it.each(entryPoints.map(([pin], index) => [pin, index] as const))('of %s is pinned', (pin, index) => {
    checkPin(pinPath(`${pin}.api.md`), { text: reports[index] ?? '', entriesOf: reportEntries });
  });
});

it('commands and flags are pinned', async () => {
  // The help of the lab lists the latest runs.
  isolateLab();
  const pinned = pinnedLines('commands.txt');
  const found = await Promise.all(
    // The other programs have no subcommands, or those of `seatlog lab`.
    Object.entries(programs).map(([name, program]) =>
      new CommandLine(name, program).entries(pinned, name === 'seatlog' ? Infinity : 0),
    ),
  );
  const { scripts } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8'));
  checkLines('commands.txt', [...found.flat(), ...Object.keys(scripts).map((name) => `npm run ${name}`)]);
});

it.each(PROVISIONING_PATHS)('%s is the provisioning program', async (path) => {
  vi.stubEnv('REPLICATION_FACTOR', 'none');
  const { output } = await run(process.execPath, [path]).finally(() => vi.unstubAllEnvs());
  expect(output).toMatch(/CONFIGURATION_INVALID.*REPLICATION_FACTOR/);
});

it('environment variables are pinned', () => checkLines('variables.txt', variables(pinnedLines('variables.txt'))));

it('the keys of JSON output are pinned', () => checkLines('json-keys.txt', jsonKeys()));

it('the routes outside the OpenAPI document are pinned', () => checkLines('routes.txt', routeEntries()));

// A database refuses a migration whose checksum differs from the one that it has applied. Add a new one instead.
it('no migration has been edited', () =>
  checkLines(
    'migrations.txt',
    // The lines of a fork's own migrations would conflict with those of the next release.
    readMigrations()
      .filter((each) => !isOwnMigration(each))
      .map(({ version, checksum }) => `${version} ${checksum}`),
  ));

describe('of a running system,', () => {
  let stack: SaleStack;
  beforeAll(async () => {
    const allServices = { seatMap: true, console: {}, paymentSimulator: {}, ports: { eventStatistics: null } };
    stack = await SaleStack.start({ brokers: 3, ...allServices, durable: false });
  });
  afterAll(() => stack?.[Symbol.asyncDispose]());

  it('the OpenAPI document is pinned', async () => {
    const document: unknown = await (await fetch(`${stack.endpoints.bookingApiUrl}/docs-json`)).json();
    checkPin(pinPath('booking-api.openapi'), {
      text: `${JSON.stringify(document, null, 1)}\n`,
      entriesOf: openApiEntries,
    });
  });

  it('the configs of brokers and topics are pinned', async () => {
    const described = await stack.client.admin().describeConfigs([
      { type: 'broker', name: '1' },
      { type: 'topic', name: reservationEvents.name },
    ]);
    const names = described.flatMap(({ resource, entries }) => entries.map(({ name }) => `${resource.type} ${name}`));
    checkLines('configs.txt', names);
  });

  it('the metrics are pinned, and listed in the reference', async () => {
    const { apps, brokerHttpUrls } = stack.endpoints;
    const sources = [...Object.entries(apps), ...brokerHttpUrls.map((url) => ['broker', url] as const)];
    // A broker omits a metric without samples, such as the lag of a group that has not committed yet.
    await stack.client.admin().commitOffsets('surface', [{ topic: reservationEvents.name, partition: 0, offset: 0 }]);
    const pinned = pinnedLines('metrics.txt');
    const seen = new Set<string>();
    const descriptions = new MetricDescriptions();
    const scrape = async () => {
      for (const [name, url] of sources) {
        const text = await (await fetch(`${url}/metrics`)).text();
        const source = name.replace(/-\d+$/, '');
        for (const metric of metricsOf(text, name === 'broker')) seen.add(`${source} ${metric}`);
        descriptions.add(source, text);
      }
      expect(pinned.filter((entry) => !seen.has(entry))).toEqual([]);
    };
    // The next line reports what is still missing.
    await vi.waitFor(scrape, { timeout: 20_000, interval: 500 }).catch(() => undefined);
    checkLines('metrics.txt', seen);
    const reference = join(repositoryRoot, 'docs/reference/metrics.md');
    if (process.env['UPDATE_SURFACE'] === 'true') writeFileSync(reference, descriptions.toPage());
    expect(readFileSync(reference, 'utf8'), `Update it with ${UPDATE_METRICS}`).toBe(descriptions.toPage());
  });
});

/** The labels of services appear only with traffic. Their metrics of Node.js belong to the client of Prometheus. */
function metricsOf(text: string, isBroker: boolean): string[] {
  const types = text.match(/(?<=^# TYPE ).*/gm) ?? [];
  if (!isBroker) return types.filter((type) => !/^(nodejs|process)_/.test(type));
  const labels = Array.from(text.matchAll(/^(\w+)\{(.*)\}/gm), ([, name, pairs = '']) =>
    (pairs.match(/\w+(?==")/g) ?? []).map((label) => `${name} label ${label}`),
  );
  return [...types, ...labels.flat()];
}
