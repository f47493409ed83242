// Generates the pages in load-tests/experiments from the experiment files and the kept runs beside them.
// `npx vitest run lab-pages -u` updates the pages.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listExperiments, pageWithFigures, RunFolder } from '@seatlog/load-tests';
import { repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';

const NOTE =
  '<!-- Generated from load-tests/experiments and the kept runs. Update with npx vitest run lab-pages -u -->';
const folder = join(repositoryRoot, 'load-tests/experiments');
const experiments = listExperiments();
const kept = experiments.filter(({ name }) => existsSync(join(folder, name, 'plan.json')));

/** The comment at the top of an experiment's file. */
function explanationOf(name: string): string {
  const [comment = ''] = /^(# .*\n)*/.exec(readFileSync(join(folder, `${name}.yaml`), 'utf8')) ?? [];
  return comment.replaceAll(/^# /gm, '');
}

it('each page and each kept run belongs to an experiment', () => {
  expect(globSync(['*.md', '*/plan.json'], { cwd: folder }).sort()).toEqual(
    ['README.md', ...kept.flatMap(({ name }) => [`${name}.md`, `${name}/plan.json`])].sort(),
  );
});

it.each(kept)('the page of $name has its explanation and the figures of its kept run', async ({ name, question }) => {
  expect(explanationOf(name)).not.toBe('');
  const page = [`# ${question}`, NOTE, `${explanationOf(name)}The settings are in [${name}.yaml](${name}.yaml).\n`];
  const run = new RunFolder(join(folder, name)).read();
  await expect(pageWithFigures(page.join('\n\n'), run)).toMatchFileSnapshot(join(folder, `${name}.md`));
});

it('the index lists every experiment', async () => {
  const rows = experiments.map(({ name, question }) => {
    const target = kept.some((one) => one.name === name) ? `${name}.md` : `${name}.yaml`;
    return `| [${name}](${target}) | ${question} |`;
  });
  const index = `# Experiments of the lab

${NOTE}

\`seatlog lab run NAME\` repeats an experiment. Each page shows a kept run, whose full report is
\`seatlog lab report load-tests/experiments/NAME\`. Figures are medians, with their range in brackets. A table omits the
kinds of damage that never occurred. Read [the limits of the lab](../../docs/experiments.md#limits) before you quote
a figure.

| name | question |
| --- | --- |
${rows.join('\n')}
`;
  await expect(index).toMatchFileSnapshot(join(folder, 'README.md'));
});
