/** `npm run audit`: checks that PostgreSQL, Redis and the log agree about a sale. */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import {
  checkExternalServices,
  externalServices,
  print,
  runCommand,
  type ServiceEndpoints,
  type StackEndpoints,
} from '@seatlog/local-stack';
import { abortable } from '@seatlog/runtime';
import { audit, type AuditReport, collectFacts, readJournal, rules, waitUntilIdle } from '@seatlog/audit';
import { findRunningDemo } from './running-demo.ts';
import { auditOutput } from '@seatlog/load-tests';
import { withoutGhostBuyers } from './ghosts/without-ghost-buyers.ts';

const HELP = `npm run audit -- [options]

  --journal file  also check the responses that buyers received
  --data folder   audit the demo in this folder
  --json          print the result as one line of JSON

Without --data, audits the servers in DATABASE_URL, REDIS_URL and BROKERS if all three are set, else the running demo.
Exit code: 0 no violations, 1 violations found, 2 the audit could not run.`;

/** Short, because a demo may never become idle while someone buys tickets. */
const IDLE_TIMEOUT_MS = 30_000;

async function endpointsToAudit(dataDirectory: string | undefined): Promise<ServiceEndpoints | StackEndpoints> {
  const { databaseUrl, redisUrl, brokers } = externalServices();
  if (dataDirectory === undefined && databaseUrl !== undefined && redisUrl !== undefined && brokers !== undefined) {
    const endpoints = { databaseUrl, redisUrl, brokers };
    await checkExternalServices(endpoints);
    process.stderr.write('Auditing the servers in DATABASE_URL, REDIS_URL and BROKERS\n');
    return endpoints;
  }
  const demo = findRunningDemo(dataDirectory === undefined ? undefined : [resolve(dataDirectory)]);
  process.stderr.write(`Auditing the demo in ${demo.dataDirectory}\n`);
  return demo.endpoints;
}

function formatReport({ ok, figures, violations }: AuditReport): string {
  const { seats, confirmed, rejected, cancelled, refunded, orders, events } = figures;
  const lines = [
    `${orders} orders, ${events} records in the log`,
    `${seats} seats: ${confirmed} sold; reservations: ${cancelled} cancelled, ${rejected} rejected, ${refunded} refunded`,
    ...violations.map(({ rule, message }) => `✗ ${rule}: ${message} (${rules[rule]})`),
    ok ? '✓ no violations' : `✗ ${violations.length} violations`,
  ];
  return lines.join('\n');
}

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      journal: { type: 'string' },
      data: { type: 'string' },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (values.help) {
    print(HELP);
    return 0;
  }
  const journal = values.journal === undefined ? null : readJournal(values.journal);
  const endpoints = await endpointsToAudit(values.data);
  const consoleUrl = 'apps' in endpoints ? endpoints.apps['console'] : undefined;
  const report = await withoutGhostBuyers(consoleUrl, async () => {
    await waitUntilIdle(endpoints, IDLE_TIMEOUT_MS);
    return audit(await collectFacts(endpoints, journal));
  });
  print(values.json ? JSON.stringify(auditOutput(report)) : formatReport(report));
  return report.ok ? 0 : 1;
}

await runCommand((signal) => abortable(main(), signal), 2);
