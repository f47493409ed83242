// @module-tag long
import { describe, expect, it } from 'vitest';
import type { Attempt, Run } from '../engine/run-folder/attempt.ts';
import { type RunSummary, summarizeRun } from '../engine/statistics/summarize-run.ts';
import { disturbed, outcome, runWithAllCharts, syntheticRun, withLatency } from '../engine/testing/synthetic-run.ts';
import { compareRuns, terminalComparison } from './compare-runs.ts';
import { htmlReport } from './html-report.ts';
import { keptFiles, MAX_KEPT_BYTES, pageWithFigures } from './kept-run.ts';
import { renderComparison, renderReport } from './render-report.ts';
import { headline } from './sentences.ts';
import { markdownFigures, markdownReport, terminalReport } from './text-reports.ts';

const matrix = { acks: ['all', '1'], fault: ['none', 'kill-leader'] };
const large = runWithAllCharts([1, 3, 6, 12, 48]);

describe('the headline', () => {
  it.each<[Partial<Attempt>, string]>([
    [{}, 'p50 latency: 2 ms.'],
    [
      { verdict: { lost: outcome(4, 'possible') } },
      '20 acknowledged records were lost with acks=1, and none with acks=all.',
    ],
    [{ verdict: { lost: outcome(4) } }, '20 acknowledged records were lost, which must not happen.'],
    [{ verdict: { lost: outcome(0, 'certain') } }, 'A fault did not have the expected effect.'],
    [{ verdict: { lost: outcome(null) } }, 'The verdict is undecided.'],
    [{ status: 'failed', verdict: {} }, 'The verdict is undecided.'],
    [{ violations: ['The replicas differ.'] }, 'A check failed in 5 of 25 attempts.'],
  ])('of %j is: %s', (result, text) => {
    const run = syntheticRun(matrix, ({ acks, fault }) => (acks === '1' && fault !== 'none' ? result : {}));
    expect(headline(summarizeRun(run)).text).toBe(text);
  });

  it('L8 answers a question about speed with the largest difference', () => {
    const run = syntheticRun(matrix, ({ acks }) => withLatency(acks === '1' ? 1.5 : 4));
    expect(headline(summarizeRun(run))).toMatchObject({
      text: 'p50 latency: 1.5 ms with acks=1, against 4 ms with acks=all.',
      detail: expect.stringContaining('Nothing was lost, duplicated or reordered.'),
    });
  });
});

it('keeps the text of users from becoming markup or a formula', async () => {
  const run = syntheticRun({ 'broker.broker.rack': ['=1+1', 'a|b'] }, () => ({}));
  const summary = summarizeRun({ ...run, plan: { ...run.plan, question: 'Q<i>\n# b \x1b[31m' } });
  const markdown = (await renderReport(summary, 'md'))['report.md'];
  expect(markdown).toContain(String.raw`# Q&lt;i>\\n# b \\x1b[31m`);
  expect(markdown).toContain(String.raw`| a\|b |`);
  expect((await renderReport(summary, 'csv'))['cells.csv']).toContain(",'=1+1,");
});

describe('the HTML report', () => {
  it('has all charts for 30 cells in 300 kB, without warnings of the chart library', () => {
    const page = htmlReport(summarizeRun(large)).markup;
    const titles = [...page.matchAll(/<h2>(.*?)<\/h2>/g)].map(([, title]) => title);
    expect(titles).toEqual(
      expect.arrayContaining([
        'What happened to the records',
        'p99 latency',
        'Latency by quantile',
        'Second by second',
        'Latency as the rate increases',
        'CPU time by process',
      ]),
    );
    expect(page).toMatch(/Lost: \d+\. No leader for [\d.]+ s\. ISR: 3 → 2 → 3\./);
    expect(page.match(/⚠|NaN|undefined|Infinity/g)).toBeNull();
    expect(Buffer.byteLength(page)).toBeLessThan(300_000);
  });

  it('escapes texts, and works before the first attempt', () => {
    const page = htmlReport(
      summarizeRun({ ...large, attempts: [], plan: { ...large.plan, question: '<script>' } }),
    ).markup;
    expect(page).not.toContain('<script>');
    expect(page).toContain('The run is incomplete');
  });
});

it.each(['html', 'md', 'csv'] as const)('shows the speeds of a worthless run in %s only on request', async (format) => {
  const run = syntheticRun(matrix, () => ({ ...disturbed, ...withLatency(7.77) }));
  const render = async (showAnyway: boolean) => JSON.stringify(await renderReport(run, format, { showAnyway }));
  expect(await render(false)).not.toContain('7.77');
  expect(await render(true)).toContain('7.77');
});

const htmlPage = (summary: RunSummary): string => htmlReport(summary).markup;

describe.each([terminalReport, markdownReport, markdownFigures, htmlPage])('%o of a noisy run', (render) => {
  const run = syntheticRun(matrix, () => ({ ...disturbed, ...withLatency(7.77) }));
  const report = (plan: Partial<Run['plan']>) =>
    render(summarizeRun({ ...run, plan: { ...run.plan, ...plan } })).replace(/<style>.*<\/style>/s, '');

  it('calls speeds too noisy to compare', () => {
    expect(report({ asks: 'speed' })).toContain('Speeds are too noisy to compare');
    expect(report({ asks: 'speed' })).not.toMatch(/worthless/i);
  });

  it('has no grade under a question about loss', () => {
    expect(report({ asks: 'correctness' })).not.toMatch(/Speeds( are|:)|include noise|repeat the run/);
  });

  it('names the noise in the times that such a question asks for', () => {
    expect(report({ asks: 'correctness', figures: ['p50Ms'] })).toContain('Times include noise.');
  });
});

it('quotes the names of cells in CSV, and leaves unknown verdicts empty', async () => {
  const run = syntheticRun(matrix, () => ({ verdict: { lost: outcome(null), duplicated: outcome(0) } }));
  const files = await renderReport(summarizeRun(run), 'csv');
  expect(files['cells.csv']).toContain('\r\n2030-01-01-example,"acks=1,fault=none",1,none,quotable,5,,0,');
});

describe('a comparison', () => {
  const before = syntheticRun(matrix);
  const slower = (fingerprint: Partial<Run['plan']['fingerprint']>): Run => {
    const run = syntheticRun({ acks: ['1', '0'] }, () => withLatency(3));
    return { ...run, plan: { ...run.plan, fingerprint: { ...run.plan.fingerprint, ...fingerprint } } };
  };

  it('of a run with itself shows no difference', () => {
    const words = compareRuns(large, large).after.cells.flatMap(({ figures }) =>
      Object.values(figures).map(({ word }) => word),
    );
    expect(new Set(words)).toEqual(new Set(['no difference shown']));
  });

  it('matches cells by their settings, and names both commits', async () => {
    const comparison = compareRuns(before, slower({ commit: 'bbbbbbb2' }));
    expect(comparison.after.cells.map(({ cell }) => cell)).toEqual(['acks=1']);
    for (const text of [terminalComparison(comparison), await renderComparison(comparison)]) {
      expect(text).toMatch(/commit aaaaaaa.*commit bbbbbbb.*higher ×1\.5/s);
    }
  });

  it('compares speeds of different machines only on request', () => {
    const other = slower({ cpu: 'Other CPU' });
    expect(terminalComparison(compareRuns(before, other))).toMatch(
      /Speeds were not compared.*the CPUs differ.*--anyway/s,
    );
    expect(compareRuns(before, other, { anyway: true }).after.mainFigures).toContain('p50Ms');
  });

  it('rejects runs without a common cell', () => {
    expect(() => compareRuns(before, syntheticRun({ acks: ['0'] }))).toThrow('no cell with the same settings');
  });
});

describe('a kept run', () => {
  it('is small, and has no histograms', () => {
    const text = Object.values(keptFiles(large)).join('');
    expect(text.length).toBeLessThan(MAX_KEPT_BYTES);
    expect(text).not.toContain('HIST');
  });

  it('shows damage beside the figures, and no verdict that is zero everywhere', () => {
    const run = syntheticRun(matrix, ({ acks }) => ({
      verdict: { lost: outcome(acks === '1' ? 4 : 0, 'possible'), duplicated: outcome(0) },
    }));
    const page = pageWithFigures('', run);
    expect(page).toMatch(/^\| 1 \| none \|.*✗ 20 in 5 of 5 \|.* 2 ms /m);
    expect(page).not.toContain('duplicated');
  });

  it('replaces only the figures of its page', () => {
    const page = pageWithFigures('# Title\n<!-- figures -->\nstale\n<!-- /figures -->\nTheory\n', syntheticRun(matrix));
    expect(page).toMatch(/^# Title\n<!-- figures -->\n\n```.*\| 2 ms \|.*<!-- \/figures -->\nTheory\n$/s);
    expect(page).not.toContain('stale');
  });
});
