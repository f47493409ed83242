/**
 * Measures all published figures, and writes them into the README and docs/performance.md.
 *
 * Each run is saved in .cache/figures. Without names, the command measures the runs that are missing, so it continues after
 * an interruption. Named figures are measured again. Each table names the commit of its runs, and stays as it is
 * until it is measured again. The sale has the shop's default settings, unless `--pace` sets a pace. `spike`
 * is the study of that name.
 *
 * `--mix` is passed to the fans of `seatlog load`, and `--max-warm-up` to the benchmark `kafka`. That benchmark warms
 * Kafka up until it stops improving. The README says so if the limit has ended the warm-up before that.
 *
 * Two options print the figures and change no file: `--headline` measures only `sale` and `spike`,
 * and `--small` tries the set-up with few buyers.
 */
import { errorMessage } from '@seatlog/runtime';
import { headline, tables, writePages } from './figures/blocks.ts';
import { FIGURE_NAMES, type FigureName, MEASUREMENTS, type Results } from './figures/measurements.ts';
import { readResults, saveResults } from './figures/saved-results.ts';
import { printReport } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';

const { names: named, runs, pace, mix, 'max-warm-up': maxWarmUp, ...flags } = readArguments('figures');
const isPublished = !flags.headline && !flags.small;
const results: Results = isPublished ? readResults() : {};

function measure(name: FigureName): void {
  const { command, run } = MEASUREMENTS[name]({ runs, maxWarmUp, pace, mix, isSmall: flags.small });
  const saved = results[name];
  const done = saved?.command === command && !named.includes(name) ? [...saved.runs] : [];
  if (done.length >= runs) return console.error(`— ${name} is already measured; name it to measure it again`);
  for (const figures of run(runs - done.length)) {
    console.error(`— ${name}, run ${done.push(figures)} of ${runs}: ${JSON.stringify(figures)}`);
    results[name] = { command, runs: done };
    if (!isPublished) continue;
    saveResults(results);
    writePages(results);
  }
}

const defaults: readonly FigureName[] = flags.headline ? ['sale', 'spike'] : FIGURE_NAMES;
for (const name of named.length > 0 ? named : defaults) {
  try {
    measure(name);
  } catch (error) {
    console.error(`— ${name} failed: ${errorMessage(error)}`);
    process.exitCode = 1;
  }
}
if (isPublished && Object.keys(results).length > 0) writePages(results);
printReport(`${tables(results)}\n\n${headline(results)}`, {
  benchmark: 'figures',
  headline: headline(results),
  results,
});
