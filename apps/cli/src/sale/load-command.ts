import { type CommandUnknownOpts, InvalidArgumentError } from '@commander-js/extra-typings';
import { acceptOpposites, repeated, typedArguments } from '../arguments.ts';
import type { Context } from '../context.ts';

const NOTES = `
An arrival that cannot start within a second of its scheduled time is dropped and counted. Latencies count from the
scheduled time. Exit code: 0 audit passed, 1 audit failed, 2 no result. The last line is JSON.
If DATABASE_URL, REDIS_URL or BROKERS is set, that server is used instead of a new one.
To compare several values, use seatlog lab run --level ticketing.`;

export type LoadOptions = ReturnType<ReturnType<typeof defineLoad>['opts']>;

export function addLoadCommand(program: CommandUnknownOpts, context: Context): void {
  const command = defineLoad(program).action(async (options) => {
    context.failureCode = 2;
    const { runLoad } = await import('./run-load.ts');
    context.exitCode = await runLoad(context, options, typedArguments(command));
  });
  acceptOpposites(command);
}

/** The lab validates the values of its settings. */
export function defineLoad(program: CommandUnknownOpts) {
  return program
    .command('load')
    .description('load-test one ticket sale and audit it')
    .requiredOption('--rate <n>', 'arrivals per second; buyers do not wait for earlier responses')
    .requiredOption('--seconds <n>', 'duration of the measurement')
    .option(
      '--profile <name>',
      'constant (default), spike, opening-rush, hot-seat, zipf, polling-storm, abandoned-holds, cancel-and-rebuy, soak, crowd or queue-polls',
    )
    .option('--partitions <n>', 'partitions of reservation-events (default: 6)')
    .option('--acks <acks>', 'acks of the producer in the booking API: all (default), 1 or 0')
    .option('--brokers <n>', 'number of brokers: 1 (default), or 3 that replicate all topics')
    .option('--workers <n>', 'number of reservation worker processes (default: 1)')
    .option('--web', 'also run the seat projector and the console')
    .option('--seats <n>', 'seats on sale (default: as in the profile, or enough for all buyers and at least 20000)')
    .option(
      '--mix <shares>',
      'buyers who request two seats, who request one of 20 popular seats, and whose card is declined (default: pairs=0.5,popular=0,declined=0)',
    )
    .option('--connections <n>', 'maximum number of concurrent requests (default: 512)')
    .option('--no-keep-alive', 'use a new connection for each request, like a real crowd')
    .option('--warm-up <n>', 'minimum seconds at half the rate before the measurement (default: 5)')
    .option('--seed <n>', 'random seed; the same seed repeats the same requests')
    .option('--fsync', 'make the brokers flush records to disk before they acknowledge them')
    .option('--kill <name@n>', 'kill a process n seconds into the measurement; it is restarted (repeatable)', kill)
    .option('--fault <name>', 'any fault of seatlog lab run, such as flush-redis@5s (repeatable)', repeated)
    .option('--data <folder>', 'keep the data and the logs of the processes in this folder')
    .option('--results <folder>', 'folder for the run and its report (default: .data/lab)')
    .option('--no-build', 'in a checkout: use the existing build of the apps')
    .addHelpText('after', NOTES);
}

function kill(text: string, previous: readonly string[] = []): readonly string[] {
  if (/^[a-z0-9-]+@\d+$/.test(text)) return [...previous, `kill:${text}s`];
  throw new InvalidArgumentError('Expected a process and a second, such as broker-1@4.');
}
