/**
 * Measures the figures of the README, docs/performance.md and docs/reference/benchmarks.md, and writes them there:
 *
 *     npm run bench -- figures [--headline]
 *
 * `--headline` measures only the README's figures, and prints them without changing a file. A full run that was interrupted
 * continues with the outputs in .cache/figures, which it keeps per commit until it ends.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { repositoryRoot } from '@seatlog/local-stack';
import { crowdsOf, headline, PAGES } from './figures/blocks.ts';
import { Commands, OUTPUTS } from './figures/commands.ts';
import { crowdChart } from './figures/crowd-chart.ts';
import { printReport } from './report.ts';

const { values } = parseArgs({ options: { headline: { type: 'boolean', default: false } } });

function replaceBlocks(name: string, texts: Readonly<Record<string, string>>): void {
  const file = path.join(repositoryRoot, name);
  let text = readFileSync(file, 'utf8');
  for (const [block, content] of Object.entries(texts)) {
    const pattern = new RegExp(`(?<=<!-- figures: ${block} -->\\n)[^]*?(?=<!-- end -->)`);
    if (!pattern.test(text)) throw new Error(`${name} has no block "${block}"`);
    if (content.includes('NaN')) throw new Error(`The block "${block}" lacks a figure:\n${content}`);
    text = text.replace(pattern, () => `${content}\n`);
  }
  writeFileSync(file, text);
}

const commands = new Commands(values.headline ? null : OUTPUTS);
const summary = headline(commands);
if (!values.headline) {
  for (const [page, blocks] of Object.entries(PAGES)) {
    replaceBlocks(page, Object.fromEntries(Object.entries(blocks).map(([name, write]) => [name, write(commands)])));
  }
  writeFileSync(path.join(repositoryRoot, 'docs/images/crowd.svg'), crowdChart(crowdsOf(commands)));
  rmSync(OUTPUTS, { recursive: true });
}
printReport(summary, { benchmark: 'figures', headline: summary });
