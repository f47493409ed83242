/**
 * Measures all published figures, and writes them into the README and docs/performance.md:
 *
 *     npm run bench -- figures [sale] [crowd] [kafka] [followers] [compose]
 *                              [--runs 3] [--pace N] [--mix leaving=0] [--max-warm-up 20]
 *
 * Each run is saved in .cache/figures. Without names, the command measures the runs that are missing, so it continues after
 * an interruption. Named figures are measured again. Each table names the commit of its runs, and stays as it is
 * until it is measured again. The sale has the shop's default settings, unless `--pace` sets a pace. `compose` is a smaller
 * sale in Compose, which gets only a row in the README.
 *
 * `--mix` is passed to the fans of `seatlog load`, and `--max-warm-up` to the benchmark `kafka`. The README gets the
 * ratios to Kafka only if it has finished warming up, which can take 200 rounds.
 *
 * Two options print the figures and change no file: `--headline` measures only `sale` and `crowd`,
 * and `--small` tries the set-up with few buyers.
 */
import { parseArgs } from 'node:util';
import { errorMessage, parseChoice, parseInteger } from '@seatlog/runtime';
import { headline, writePages } from './figures/blocks.ts';
import { FIGURE_NAMES, type FigureName, MEASUREMENTS, type Results } from './figures/measurements.ts';
import { readResults, saveResults } from './figures/saved-results.ts';
import { printReport } from './runner/report.ts';

const { values, positionals } = parseArgs({
  options: {
    runs: { type: 'string', default: '3' },
    mix: { type: 'string', default: 'leaving=0' },
    pace: { type: 'string' },
    'max-warm-up': { type: 'string', default: '20' },
    headline: { type: 'boolean', default: false },
    small: { type: 'boolean', default: false },
  },
  allowPositionals: true,
});
const runs = parseInteger(values.runs, { min: 1 });
const maxWarmUp = parseInteger(values['max-warm-up'], { min: 0 });
const pace = values.pace === undefined ? undefined : parseInteger(values.pace, { min: 1 });
const named = positionals.map((name) => parseChoice(name, FIGURE_NAMES));
const isPublished = !values.headline && !values.small;
const results: Results = isPublished ? readResults() : {};

function measure(name: FigureName): void {
  const { command, run } = MEASUREMENTS[name]({ runs, maxWarmUp, pace, mix: values.mix, isSmall: values.small });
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

const defaults: readonly FigureName[] = values.headline ? ['sale', 'crowd'] : FIGURE_NAMES;
for (const name of named.length > 0 ? named : defaults) {
  try {
    measure(name);
  } catch (error) {
    console.error(`— ${name} failed: ${errorMessage(error)}`);
    process.exitCode = 1;
  }
}
if (isPublished && Object.keys(results).length > 0) writePages(results);
printReport(headline(results), { benchmark: 'figures', headline: headline(results), results });
