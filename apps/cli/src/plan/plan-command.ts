import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { decimal, integer, latency, seconds } from '../arguments.ts';
import type { Context } from '../context.ts';

const EXAMPLES = `
Examples:
  seatlog plan --buyers 1000000 --seats 60000 --minutes 10
  seatlog plan --buyers 6000 --seats 5000 --minutes 0.5 --check

The first call measures this machine for about nine minutes. See docs/scaling.md.`;

/** The lab's buyers and processes cannot vary these. */
const SIMULATED_ONLY = [
  'rush',
  'seatsPerOrder',
  'shoppingSeconds',
  'abandoned',
  'declined',
  'maxShoppers',
  'providerLimit',
  'providerLatency',
  'cores',
];

export function addPlanCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('plan')
    .description('estimate the processes and machines for a ticket sale')
    .requiredOption('--buyers <n>', 'people who want seats', integer(1, 100_000_000))
    .requiredOption('--seats <n>', 'seats on sale', integer(1, 1_000_000))
    .requiredOption('--minutes <n>', 'period in which the buyers arrive', decimal(0.1, 600))
    .option('--rush <share>', 'buyers who arrive in the first tenth of the period', decimal(0.1, 1), 0.5)
    .option('--seats-per-order <n>', 'mean size of an order', decimal(1, 6), 2)
    .option('--shopping-seconds <n>', 'mean time from choosing seats to paying', seconds(160), 60)
    .option('--abandoned <share>', 'baskets that expire', decimal(0, 0.9), 0.1)
    .option('--declined <share>', 'payments that are declined', decimal(0, 0.9), 0.05)
    .option('--max-shoppers <n>', 'WAITING_ROOM_MAX_SHOPPERS of the booking API', integer(1, 100_000), 15_000)
    .option(
      '--provider-limit <n>',
      'requests per second that the payment provider allows; 0 is unlimited',
      integer(0),
      100,
    )
    .option('--provider-latency <ms>', 'time that it takes to authorize a payment', latency, 800)
    .option('--no-waiting-room', 'let all buyers into the shop')
    .option('--no-cache', 'serve the status of the queue without a CDN or nginx')
    .option('--cores <n>', 'cores per machine (default: as on the calibrated machine)', integer(1, 1024))
    .option('--seed <n>', 'random seed of the simulation', integer(0), 1)
    .option('--calibrate', 'measure this machine even if it has a calibration')
    .addOption(new Option('--calibration <file>', 'use the calibration of another machine').conflicts('calibrate'))
    .addOption(
      new Option('--check', 'forecast the sale for this machine, run it, and compare').conflicts(SIMULATED_ONLY),
    )
    .option('--repeats <n>', 'attempts of each sale in a calibration or check; the median counts', integer(1, 15), 1)
    .addHelpText('after', EXAMPLES)
    .action(async ({ minutes, cores, calibrate, calibration, check, repeats, ...behavior }) => {
      const sale = { ...behavior, seconds: Math.round(minutes * 60), retries: true };
      const { runPlanner } = await import('./run-planner.ts');
      await runPlanner(context, sale, { cores, calibrate, calibration, check, repeats });
    });
}
