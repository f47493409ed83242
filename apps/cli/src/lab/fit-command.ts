import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { ExitCode, formatNumber, formatPercent, labDirectory, lockMachine, measureFitness } from '@seatlog/load-tests';
import type { Context } from '../context.ts';
import { sensitivityText } from './plan-text.ts';

const SECONDS = 20;
const USUAL_ROUNDS = 5;

export function addFitCommand(lab: CommandUnknownOpts, context: Context): void {
  lab
    .command('fit')
    .description(`check in ${SECONDS} s whether this machine is quiet enough to measure`)
    .addHelpText('after', '\nRepeats fixed work, and measures what else the machine does. Exit code: 0 quiet, 3 noisy.')
    .action(async () => void (context.exitCode = await fit(context)));
}

async function fit({ print: write, terminal: { signal } }: Context): Promise<number> {
  using _lock = await lockMachine('of lab fit', signal, (message) => write(`${message}\n`));
  write(`Measuring this machine for ${SECONDS} s.\n`);
  const fitness = await measureFitness(labDirectory(), SECONDS, signal);
  const { machine, spread, problems } = fitness;
  const share = (value: number | null): string => (value === null ? 'unknown' : formatPercent(value));
  const conclusion =
    problems.length === 0
      ? `The machine is quiet enough.\n${sensitivityText(fitness, USUAL_ROUNDS)}`
      : `The machine is too noisy, because ${problems.join(', and ')}.\nStop other programs before you measure speed. Verdicts on lost records are valid anyway.`;
  write(`
  CPU time of other processes  ${share(machine.othersShare)}
  CPU time taken by the host   ${share(machine.stealShare)}
  variation of fixed work      ${share(spread)}
  fdatasync of 4 KiB           ${formatNumber(machine.syncMs ?? NaN)} ms
  free disk space              ${share(machine.freeDiskShare)}

${conclusion}
`);
  return problems.length === 0 ? ExitCode.OK : ExitCode.NOISY;
}
