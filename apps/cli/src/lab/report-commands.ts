/** The commands that read finished runs. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs, type ParseArgsOptionsConfig } from 'node:util';
import {
  callerPath,
  compareRuns,
  findRun,
  keptFiles,
  markdownText,
  pageWithFigures,
  renderComparison,
  reportFormats,
  RunFolder,
  summarizeRun,
  terminalComparison,
  terminalReport,
  unknownName,
  writeReports,
} from '@seatlog/load-tests';
import { CommandError } from '@seatlog/local-stack';
import { decodeCharacters, readInputFile, terminalText, trimSpaces } from '@seatlog/runtime';
import { asksForHelp, type Subcommand, type Write } from './subcommand.ts';

const RUN_NAMES = 'A run is last, last~1, a name, an id from seatlog lab list, or the path of a folder.';
const SHOW_ANYWAY = '  --show-anyway  include the speeds of a run that is graded worthless';
const SWITCH = { type: 'boolean', default: false } as const;

interface Syntax<Options> {
  readonly help: string;
  readonly options: Options;
  /** Valid numbers of positional arguments. */
  readonly counts: readonly number[];
}

function command<const Options extends ParseArgsOptionsConfig>(
  { help, options, counts }: Syntax<Options>,
  execute: (
    parsed: ReturnType<typeof parseArgs<{ options: Options; allowPositionals: true }>>,
    write: Write,
  ) => unknown,
): Subcommand {
  const usage = `seatlog lab ${help}\n\n${RUN_NAMES}\n`;
  return async (args, write) => {
    if (asksForHelp(args)) {
      write(usage);
      return 0;
    }
    const parsed = parseArgs({ args: [...args], options, allowPositionals: true });
    if (!counts.includes(parsed.positionals.length)) throw new CommandError(`Usage: ${usage}`);
    await execute(parsed, write);
    return 0;
  };
}

export const showCommand = command(
  {
    help: `show [run]\n\nPrints the results of a run, by default of the latest.\n\n${SHOW_ANYWAY}`,
    options: { 'show-anyway': SWITCH },
    counts: [0, 1],
  },
  ({ values, positionals: [name] }, write) => {
    const summary = summarizeRun(findRun(name).read(), { showAnyway: values['show-anyway'] });
    write(`${summary.plan.run}: ${terminalText(summary.plan.command)}\n\n${terminalReport(summary)}\n`);
  },
);

export const reportCommand = command(
  {
    help: `report [run]

Writes reports into the folder of a run, by default of the latest.

  --format list  ${reportFormats.join(', ')} (OpenMessaging Benchmark's field names); default: all but omb
${SHOW_ANYWAY}`,
    options: { format: { type: 'string' }, 'show-anyway': SWITCH },
    counts: [0, 1],
  },
  async ({ values, positionals: [name] }, write) => {
    const formats = values.format
      ?.toLowerCase()
      .split(',')
      .map(trimSpaces)
      .map((text) => {
        const format = reportFormats.find((known) => known === text);
        if (format === undefined) throw unknownName('format', text, reportFormats);
        return format;
      });
    const folder = findRun(name);
    const files = await writeReports(folder, { formats, showAnyway: values['show-anyway'] });
    if (files.length === 0)
      throw new CommandError('The run has no valid speeds. Use --show-anyway to export the noisy ones.');
    for (const file of files) write(`${join(folder.path, file)}\n`);
  },
);

export const compareCommand = command(
  {
    help: `compare [before after]

Compares the cells that two runs have in common, by default those of the latest two.

  --anyway  compare speeds although the CPU, Node.js, durability or rate differs, or a run is worthless`,
    options: { anyway: SWITCH },
    counts: [0, 2],
  },
  async ({ values, positionals: [before = 'last~1', after] }, write) => {
    const folder = findRun(after);
    const comparison = compareRuns(findRun(before).read(), folder.read(), values);
    folder.write('comparison.html', await renderComparison(comparison));
    write(`${terminalComparison(comparison)}\n\nReport: ${join(folder.path, 'comparison.html')}\n`);
  },
);

export const keepCommand = command(
  {
    help: `keep <run> <folder>

Copies a run without its histograms and logs to a folder such as docs/lab/NAME, and writes its figures into the page
docs/lab/NAME.md, between <!-- figures --> and <!-- /figures -->.`,
    options: {},
    counts: [2],
  },
  ({ positionals: [name, path = ''] }, write) => {
    const run = findRun(name).read();
    const target = new RunFolder(callerPath(path.replace(/\.md$/, '')));
    if (run.attempts.length === 0) throw new CommandError(`${run.plan.run} has no attempts yet. Resume it first.`);
    if (existsSync(join(target.path, 'attempts')))
      throw new CommandError(`${path} contains a complete run. Choose another folder.`);
    const files = keptFiles(run);
    mkdirSync(target.path, { recursive: true });
    for (const [file, text] of Object.entries(files)) target.write(file, text);
    const page = `${target.path}.md`;
    const text = existsSync(page)
      ? decodeCharacters(readInputFile(page), page)
      : `# ${markdownText(run.plan.question ?? run.plan.name)}\n`;
    writeFileSync(page, pageWithFigures(text, target.read()));
    write(`Kept ${run.plan.run} in ${target.path}.\nCheck that the text of ${page} agrees with its new figures.\n`);
  },
);
