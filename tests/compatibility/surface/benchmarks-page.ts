/** Generates the page of the benchmarks from the table that also gives their help. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { page, table } from './reference.ts';

interface Catalogue {
  readonly BENCHMARKS: Readonly<Record<string, object>>;
  readonly summaryOf: (benchmark: object) => string;
  readonly usageOf: (benchmark: object) => string;
}

export function benchmarksPage(): string {
  const file = join(repositoryRoot, 'benchmarks/runner/catalogue.ts');
  const { BENCHMARKS, summaryOf, usageOf } = createRequire(import.meta.url)(file) as Catalogue;
  const rows = Object.entries(BENCHMARKS).map(([name, benchmark]) => [
    `[${name}](../../benchmarks/${name}.ts)`,
    summaryOf(benchmark),
    usageOf(benchmark) && `\`${usageOf(benchmark)}\``,
  ]);
  return page('Benchmarks', [
    `[Performance](../performance.md) has the published figures. These benchmarks answer narrower questions on your own
machine. Run one with \`npm run bench -- NAME\`. Without a name, they run one after another.
Each script begins with its method, and ends its output with a line of JSON.`,
    'The table shows the default of each argument. For `[rounds=3]`, write only the value, as in `npm run bench -- sdk 5`.',
    ...table(['name', 'measures', 'arguments'], rows),
  ]);
}
