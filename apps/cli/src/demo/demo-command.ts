import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { inputAt } from '@seatlog/runtime';
import type { TicketingOptions } from '@seatlog/ticketing-stack';
import { integer, latency, repeated } from '../arguments.ts';
import type { Context } from '../context.ts';
import { UsageError } from '../failures.ts';
import { harmNames } from '../recovery/backup-commands.ts';

const NOTES = `
If DATABASE_URL, REDIS_URL or BROKERS is set, that server is used instead of a new one. Tables are created in
DATABASE_URL only if the database has no tables of other applications, or if ALLOW_OTHER_TABLES=true.
A new database is refused beside the topics of an existing shop, unless you add --restore or --rebuild.
With --smoke, only BROKERS applies, and the test refuses a cluster with the topics of a shop.`;

export function addDemoCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('demo')
    .description('run the ticket shop on this machine until Ctrl-C')
    .option('--event <file>', 'also sell this event; a file or a folder of them (repeatable)', repeated)
    .option('--smoke', 'sell seats over HTTP, kill a partition leader, audit the sale, print a line of JSON and exit')
    .option('--secure', 'with --smoke: use TLS, SCRAM and ACLs, with generated certificates and a generated password')
    .option('--fresh', 'first delete the data of earlier runs (always the case with --smoke)')
    .option('--restore <file>', 'start a new demo from this backup; set TOKEN_SECRET to the secret of its shop')
    .option('--accept <harms>', 'with --restore: go on despite these harms, as in `seatlog restore`', harmNames)
    .option('--rebuild', 'if the database is lost and has no backup, rebuild its orders from the log')
    .option('--brokers <n>', 'number of brokers: 1, or 3 that replicate all topics', integer(1, 3), 3)
    .option('--apis <n>', 'number of booking API processes, up to 8; more than one needs Linux', integer(1), 1)
    .option('--workers <n>', 'number of reservation worker processes', integer(0), 1)
    .addOption(
      new Option('--acks <acks>', 'replicas that have an order before the shop accepts it (default: all)').choices([
        'all',
        '1',
        '0',
      ] as const),
    )
    .option('--min-isr <n>', 'in-sync replicas that acks=all needs; stays set (default: 2 of 3 brokers)', integer(1, 3))
    .option(
      '--partitions <n>',
      'partitions of the orders; the topic keeps any that it has (default: 6)',
      integer(1, 2000),
    )
    .addOption(
      new Option('--key <key>', 'key of the orders, which selects their partition (default: seat)').choices([
        'seat',
        'section',
        'event',
      ] as const),
    )
    .option(
      '--pace <n>',
      'orders per second for which all queues together admit buyers (default: 0, which is automatic)',
      integer(0, 100_000),
    )
    .option('--work-per-seat <ms>', 'simulated time that a worker waits for each seat (default: 0)')
    .option(
      '--replica-distance <ms>',
      'simulated one-way delay between the brokers, or one-rack (default), two-zones or two-regions',
    )
    .option('--provider-latency <ms>', 'response time of the simulated payment provider (default: 0)', latency)
    .option('--provider-limit <n>', 'requests per second that it allows (default: no limit)', integer(0, 1_000_000))
    .option('--stripe', 'send the payments of all events except test events to Stripe, with the STRIPE_* variables')
    .option('--seed <n>', 'random seed of the smoke test; the same seed repeats the same plan', integer(0, 2 ** 32 - 1))
    .option(
      '--data <folder>',
      'folder for data and logs: new, empty or of an earlier run (default: .data/3-nodes, .data/one-node or .data/smoke)',
    )
    .option('--no-console', 'run only the shop, without the console and the ghost buyers')
    .option('--no-build', 'in a checkout: use the existing build of the apps')
    .addHelpText('after', NOTES)
    .action(async (flags) => {
      const { smoke = false, secure = false, fresh = false } = flags;
      if (flags.brokers === 2) throw new UsageError('--brokers must be 1 or 3', 'two brokers cannot outvote a failure');
      if (secure && !smoke) throw new UsageError('--secure requires --smoke', 'add --smoke');
      if (flags.stripe && smoke) throw new UsageError('--smoke sells only test events', 'remove --stripe');
      if (flags.event && smoke) throw new UsageError('--smoke sells its own event', 'use seatlog load --event');
      if ((flags.minIsr ?? 1) > flags.brokers)
        throw new UsageError('--min-isr is above the number of brokers', 'use 1');
      if (smoke && [flags.acks, flags.minIsr, flags.partitions, flags.pace].some((value) => value !== undefined))
        throw new UsageError('--smoke has fixed acks, min ISR, partitions and pace', 'use seatlog load to try others');
      if (smoke && (flags.key ?? flags.workPerSeat ?? flags.replicaDistance) !== undefined)
        throw new UsageError('--smoke has a fixed key, and simulates no waiting', 'use seatlog load to try others');
      const restore = restoreOf(context, flags);
      const simulated = await simulatedOf(flags);
      const events = flags.event && (await import('./own-events.ts')).readOwnEvents(context, flags.event, flags);
      context.failureCode = 1;
      const { signal } = context.terminal;
      if (flags.build) await (await import('@seatlog/local-stack')).buildApps(signal);
      const { runDemo, runSmokeCommand } = await import('@seatlog/demo');
      const options = { ...flags, restore, ...events, simulated, secure, fresh, workers: Math.max(1, flags.workers) };
      context.exitCode = await (smoke ? runSmokeCommand : runDemo)(options, signal);
    });
}

function restoreOf(
  context: Context,
  flags: { restore?: string; accept?: readonly string[]; rebuild?: boolean; fresh?: boolean; smoke?: boolean },
): TicketingOptions['restore'] {
  const { restore: file, accept, fresh, smoke } = flags;
  if (flags.rebuild && (fresh || smoke))
    throw new UsageError('--fresh and --smoke delete the log that --rebuild needs', 'use only --rebuild');
  if (file === undefined && accept !== undefined)
    throw new UsageError('--accept requires --restore', 'remove --accept');
  if (file === undefined) return undefined;
  if (fresh || smoke)
    throw new UsageError(
      '--fresh and --smoke delete data before the backup is checked',
      'name a new folder with --data instead',
    );
  return async (endpoints, dataDirectory) => {
    const { restoreDemo } = await import('../recovery/restore-demo.ts');
    await restoreDemo(context, { ...endpoints, dataDirectory }, file, accept);
  };
}

async function simulatedOf(flags: { workPerSeat?: string; replicaDistance?: string; brokers: number }) {
  const { parseReplicaDistance, parseWorkPerSeat } = await import('@seatlog/ticketing-stack');
  const workPerSeatMs = inputAt('--work-per-seat', () => parseWorkPerSeat(flags.workPerSeat ?? '0'));
  const replicaDistanceMs = inputAt('--replica-distance', () => parseReplicaDistance(flags.replicaDistance ?? '0'));
  if (replicaDistanceMs > 0 && flags.brokers === 1)
    throw new UsageError('--replica-distance needs three brokers', 'remove --brokers 1');
  return { workPerSeatMs, replicaDistanceMs };
}
