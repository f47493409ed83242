/**
 * `npm run demo`: runs the whole ticket shop on this machine until Ctrl-C. With `--smoke`, runs the smoke test and the
 * audit on separate data instead, and stops everything; the last line is JSON, the exit code 0 or 1.
 */
import { parseArgs } from 'node:util';
import { buildApps, CommandError, print, runCommand } from '@seatlog/local-stack';
import { inputAt, parseInteger } from '@seatlog/runtime';
import { runDemo } from './run-demo.ts';
import { runSmokeCommand } from './run-smoke-command.ts';

const HELP = `npm run demo -- [options]

  --smoke        run the smoke test: sell seats through the HTTP API, kill a partition leader during the sale, audit the
                 result, print one line of JSON and exit
  --secure       with --smoke: use TLS, SCRAM and ACLs, with certificates and a password that are generated for the run
  --fresh        delete the data of earlier runs first (always the case with --smoke)
  --brokers n    number of brokers: 1, or 3 that replicate all topics (default 3)
  --workers n    number of reservation worker processes (default 1)
  --seed n       random seed of the smoke test; the same seed repeats the same plan
  --data folder  folder for data and logs: a new or an empty one, or one of an earlier run (default .data/3-nodes or
                 .data/one-node, with --smoke .data/smoke)
  --no-console   run only the shop, without the console and the ghost buyers
  --no-build     use the existing build of the apps

If DATABASE_URL, REDIS_URL or BROKERS is set, that server is used instead of a new one. Tables are created in
DATABASE_URL only if the database has no tables of other applications, or if ALLOW_OTHER_TABLES=true.
`;

function readOptions() {
  const { values } = parseArgs({
    options: {
      smoke: { type: 'boolean', default: false },
      secure: { type: 'boolean', default: false },
      fresh: { type: 'boolean', default: false },
      brokers: { type: 'string', default: '3' },
      workers: { type: 'string', default: '1' },
      seed: { type: 'string' },
      data: { type: 'string' },
      console: { type: 'boolean', default: true },
      build: { type: 'boolean', default: true },
      help: { type: 'boolean', short: 'h', default: false },
    },
    allowNegative: true,
  });
  const parseWholeNumber = (name: 'brokers' | 'workers' | 'seed', text: string): number =>
    inputAt(`--${name}`, () => parseInteger(text, { min: 0, max: 2 ** 32 - 1 }));
  const brokers = parseWholeNumber('brokers', values.brokers);
  if (brokers !== 1 && brokers !== 3) throw new CommandError('--brokers must be 1 or 3');
  if (values.secure && !values.smoke) throw new CommandError('--secure requires --smoke');
  return {
    ...values,
    brokers,
    workers: Math.max(1, parseWholeNumber('workers', values.workers)),
    seed: values.seed === undefined ? undefined : parseWholeNumber('seed', values.seed),
  };
}

await runCommand(async (signal) => {
  const options = readOptions();
  if (options.help) {
    print(HELP);
    return 0;
  }
  if (options.build) await buildApps(signal);
  return options.smoke ? runSmokeCommand(options, signal) : runDemo(options, signal);
});
