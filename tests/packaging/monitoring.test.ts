// @module-tag long
/**
 * Lets Prometheus scrape a sale with known figures, and evaluates the queries of the dashboard and the alert rules.
 *
 * @module-tag long
 * @module-tag prometheus
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePort } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { BookingApi } from '@seatlog/shop-client';
import { expect, it, onTestFinished, vi } from 'vitest';
import { readText } from '../repository/compose-file.ts';
import { SaleStack } from '../sale/faults/sale-stack.ts';

const ORDERS = 40;
const REFUNDS = 3;

const folder = folderOfSuite();
const write = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};
/** As in infra/monitoring/compose.yml. */
const writeRules = () =>
  write('alerts.yaml', readText('infra/kubernetes/monitoring/alerts.yaml').replace(/^.*?^spec:\n/ms, ''));

function queryOf(title: string, legend?: string): string {
  const { panels } = JSON.parse(readText('infra/kubernetes/monitoring/dashboards/ticketing.json'));
  const { targets } = panels.find((panel: { title: string }) => panel.title === title);
  return targets.find((target: { legendFormat?: string }) => target.legendFormat === legend).expr;
}

/** Returns a function that evaluates a query, and returns the values by their first label. */
async function startPrometheus(targets: readonly string[]) {
  const config = {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: [writeRules()],
    scrape_configs: [{ job_name: 'seatlog-ticketing', static_configs: [{ targets }] }],
  };
  const address = `127.0.0.1:${await freePort()}`;
  const configFile = write('prometheus.yml', JSON.stringify(config));
  const args = [`--config.file=${configFile}`, `--storage.tsdb.path=${folder}/data`, `--web.listen-address=${address}`];
  const server = spawn('prometheus', args, { stdio: 'ignore' });
  const exited = once(server, 'exit');
  onTestFinished(async () => void (server.kill('SIGKILL') && (await exited)));
  return async (query: string): Promise<Record<string, number>> => {
    const response = await fetch(`http://${address}/api/v1/query?query=${encodeURIComponent(query)}`);
    const { data } = (await response.json()) as { data: { result: { metric: object; value: string[] }[] } };
    return Object.fromEntries(
      data.result.map(({ metric, value }) => [Object.values(metric)[0] ?? 'all', Number(value[1])]),
    );
  };
}

it('the rules pass their own tests', async () => {
  const tests = readText('infra/kubernetes/monitoring/alerts.test.yaml').replace(
    /^rule_files: .*/m,
    `rule_files: [${writeRules()}]`,
  );
  const { stdout } = await promisify(execFile)('promtool', ['test', 'rules', write('alerts.test.yaml', tests)]);
  expect(stdout).toContain('SUCCESS');
});

it('the dashboard counts the orders and refunds of a sale, and no alert needs the metrics of a broker', async () => {
  await using stack = await SaleStack.start({ durable: false });
  const eventId = await stack.putOnSale();
  const api = new BookingApi(stack.endpoints.bookingApiUrl, 1);
  onTestFinished(() => api.close());
  const targets = Object.values(stack.endpoints.apps).map((url) => new URL(url).host);
  const evaluate = await startPrometheus(targets);
  await expect.poll(() => evaluate('count(max_over_time(up[1h]) == 1)')).toEqual({ all: targets.length });
  /** Prometheus extrapolates a count by up to one interval of scrapes, which matters less with each further scrape. */
  const expectCounts = (query: string, expected: Record<string, number>) => {
    const overAnHour = query.replaceAll(/\$__(range|rate_interval)/g, '1h').replaceAll('rate(', 'increase(');
    const ratios = async () => {
      const counts = await evaluate(overAnHour);
      return Object.entries(expected).map(([name, count]) =>
        count === 0 ? counts[name] === 0 : Math.abs((counts[name] ?? 0) / count - 1) < 0.15,
      );
    };
    return expect.poll(ratios, { message: query, interval: 250 }).not.toContain(false);
  };

  // A series that begins with the first order would hide all orders before its first scrape.
  await expectCounts(queryOf('Accepted orders'), { all: 0 });
  await expectCounts(queryOf('Decisions of the workers', '{{kind}}'), { confirm: 0 });

  const tokens: string[] = [];
  for (let index = 0; index < ORDERS; index++) {
    const session = String((await api.createSession()).body['session']);
    const seatIds = [`${eventId}:A-${Math.floor(index / 20) + 1}-${(index % 20) + 1}`];
    const order = { userId: 'ada', session, eventId, idempotencyKey: `order-${index}`, seatIds, card: 'good' as const };
    await vi.waitFor(async () => {
      const { status, body } = await api.reserve(order);
      expect(status).toBe(202);
      tokens.push(String(body['token']));
    }, 60_000);
  }
  await expectCounts(queryOf('Accepted orders'), { all: ORDERS });
  await expectCounts(queryOf('Decisions of the workers', '{{kind}}'), { confirm: ORDERS, reject: 0 });
  await expectCounts(queryOf('Payments', '{{outcome}}'), { captured: ORDERS, cancelled: 0 });
  await expectCounts(queryOf('Refunds', '{{outcome}}'), { refunded: 0, 'refund-failed': 0 });

  for (const token of tokens.slice(0, REFUNDS))
    await expect.poll(async () => (await api.cancel(token)).status).toBeOneOf([200, 202]);
  await expectCounts(queryOf('Refunds', '{{outcome}}'), { refunded: REFUNDS, 'refund-failed': 0 });
  await expectCounts(queryOf('Late rejections'), { all: 0 });
  // Before the first scrape, the rule for a missing API is pending.
  await expect.poll(() => evaluate('count by (alertname) (ALERTS{alertname=~"Kafka.*|.*Absent"})')).toEqual({});
});
