/** The commands that read finished runs. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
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
  terminalComparison,
  terminalReport,
  unknownName,
  writeReports,
} from '@seatlog/load-tests';
import { CommandError, readTextFile, terminalText, trimSpaces } from '@seatlog/runtime';
import type { Context } from '../context.ts';

const RUN = 'last, last~1, a name, an id from seatlog lab list, or the path of a folder';
const SHOW_ANYWAY = 'include the speeds of a run that is too noisy to compare';

export function addReportCommands(lab: CommandUnknownOpts, { print }: Context): void {
  lab
    .command('show')
    .description('print the results of a run')
    .argument('[run]', `${RUN} (default: last)`)
    .option('--show-anyway', SHOW_ANYWAY)
    .action((name, { showAnyway = false }) => {
      const run = findRun(name).read();
      const report = terminalReport(run, { showAnyway });
      print(`${run.plan.run}: ${terminalText(run.plan.command)}\n\n${report}\n`);
    });

  lab
    .command('report')
    .description('write the reports of a run into its folder')
    .argument('[run]', `${RUN} (default: last)`)
    .option('--format <list>', `${reportFormats.join(', ')} (default: all)`)
    .option('--show-anyway', SHOW_ANYWAY)
    .action(async (name, { format, showAnyway = false }) => {
      const formats = format?.toLowerCase().split(',').map(trimSpaces).map(reportFormat);
      const folder = findRun(name);
      const files = await writeReports(folder, { formats, showAnyway });
      for (const file of files) print(`${join(folder.path, file)}\n`);
    });

  lab
    .command('compare')
    .description('compare the cells that two runs have in common, by default those of the latest two')
    .argument('[before]', RUN)
    .argument('[after]')
    .option('--anyway', 'compare speeds although the CPU, Node.js, durability or rate differs, or a run is too noisy')
    .action(async (before, after, { anyway = false }) => {
      if (before !== undefined && after === undefined) throw new CommandError('Name two runs, or none.');
      const folder = findRun(after);
      const comparison = compareRuns(runOfLab(before ?? 'last~1'), runOfLab(after), { anyway });
      folder.write('comparison.html', await renderComparison(comparison));
      print(`${terminalComparison(comparison)}\n\nReport: ${join(folder.path, 'comparison.html')}\n`);
    });

  lab
    .command('keep')
    .description('copy a run without its histograms and logs next to a page, and write its figures into the page')
    .argument('<run>', RUN)
    .argument('<folder>', 'such as runs/NAME, for runs/NAME.md between `<!-- figures -->` and `<!-- /figures -->`')
    .action((name, path) => print(keep(name, path)));
}

function runOfLab(name: string | undefined): ReturnType<RunFolder['read']> {
  const run = findRun(name).read();
  if (run.plan.load === undefined) return run;
  throw new CommandError(`${run.plan.run} is a load test of a sale. Use seatlog load compare, or seatlog lab report.`);
}

function reportFormat(text: string): (typeof reportFormats)[number] {
  const format = reportFormats.find((known) => known === text);
  if (format === undefined) throw unknownName('format', text, reportFormats);
  return format;
}

function keep(name: string, path: string): string {
  const run = runOfLab(name);
  const target = new RunFolder(callerPath(path.replace(/\.md$/, '')));
  if (run.attempts.length === 0) throw new CommandError(`${run.plan.run} has no attempts yet. Resume it first.`);
  if (existsSync(join(target.path, 'attempts')))
    throw new CommandError(`${path} contains a complete run. Choose another folder.`);
  const files = keptFiles(run);
  mkdirSync(target.path, { recursive: true });
  for (const [file, text] of Object.entries(files)) target.write(file, text);
  const page = `${target.path}.md`;
  const text = existsSync(page) ? readTextFile(page) : `# ${markdownText(run.plan.question ?? run.plan.name)}\n`;
  writeFileSync(page, pageWithFigures(text, target.read()));
  return `Kept ${run.plan.run} in ${target.path}.\nCheck that the text of ${page} agrees with its new figures.\n`;
}
