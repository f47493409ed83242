// @module-tag long
// Compares the migrations and a running shop with their committed records. Requires built apps (npm run build).
import { reservationEvents } from '@seatlog/booking';
import { isOwnMigration, readMigrations } from '@seatlog/booking-database';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { SaleStack } from '../../sale/faults/sale-stack.ts';
import { expectGenerated, readGenerated } from './generated-file.ts';
import { MetricDescriptions } from './metrics-page.ts';
import { routesPage } from './reference.ts';
import { OPENAPI_FILE } from './routes.ts';

const MIGRATIONS_FILE = 'tests/compatibility/surface/pins/migrations.txt';
const METRICS_FILE = 'docs/reference/metrics.md';

it('no migration has been edited', () => {
  // The lines of a fork's own migrations would conflict with those of the next release.
  const lines = readMigrations()
    .filter((each) => !isOwnMigration(each))
    .map(({ version, checksum }) => `${version} ${checksum}`);
  const recorded = readGenerated(MIGRATIONS_FILE).trimEnd().split('\n');
  const edited = recorded.filter((line) => !lines.includes(line));
  expect(edited, 'A database refuses a migration that differs from the one it has applied. Add a new one.').toEqual([]);
  expectGenerated(MIGRATIONS_FILE, `${lines.sort().join('\n')}\n`);
});

describe('of a running shop,', () => {
  let stack: SaleStack;
  beforeAll(async () => {
    const allServices = { seatMap: true, console: {}, paymentSimulator: {}, ports: { eventStatistics: null } };
    stack = await SaleStack.start({ brokers: 3, ...allServices, durable: false });
  });
  afterAll(() => stack?.[Symbol.asyncDispose]());

  it('the OpenAPI document and the routes are in the reference', async () => {
    const document: unknown = await (await fetch(`${stack.endpoints.bookingApiUrl}/docs-json`)).json();
    expectGenerated(OPENAPI_FILE, `${JSON.stringify(document, null, 1)}\n`);
    expectGenerated('docs/reference/routes.md', routesPage());
  });

  it('the metrics are in the reference', async () => {
    const { apps, brokerHttpUrls } = stack.endpoints;
    const sources = [...Object.entries(apps), ...brokerHttpUrls.map((url) => ['broker', url] as const)];
    // A broker omits a metric without samples, such as the lag of a group that has not committed yet.
    await stack.client.admin().commitOffsets('surface', [{ topic: reservationEvents.name, partition: 0, offset: 0 }]);
    const listed = readGenerated(METRICS_FILE).match(/^\| `\w+` \|/gm) ?? [];
    const descriptions = new MetricDescriptions();
    const scrape = async () => {
      for (const [name, url] of sources)
        descriptions.add(name.replace(/-\d+$/, ''), await (await fetch(`${url}/metrics`)).text());
      const page = descriptions.toPage();
      expect(listed.filter((row) => !page.includes(row))).toEqual([]);
    };
    // The next line reports what is still missing.
    await vi.waitFor(scrape, { timeout: 20_000, interval: 500 }).catch(() => undefined);
    expectGenerated(METRICS_FILE, descriptions.toPage());
  });
});
