// @module-tag long
import { describe, expect, it } from 'vitest';
import type { Attempt, Run } from '../../run/run-folder/attempt.ts';
import { summarizeRun } from '../../run/statistics/summarize-run.ts';
import { disturbed, outcome, runWithAllCharts, syntheticRun, withLatency } from '../../run/testing/synthetic-run.ts';
import { htmlLabReport } from '../html.ts';
import { compareStudies } from '../load/study-gate.ts';
import { renderComparison, renderReport, terminalReport } from '../render-report.ts';
import { markdownLayout } from '../text.ts';
import { compareRuns, terminalComparison } from './compare-runs.ts';
import { keptFiles, MAX_KEPT_BYTES, pageWithFigures } from './kept-run.ts';
import { labReport } from './sections.ts';

const matrix = { acks: ['all', '1'], fault: ['none', 'kill-leader'] };
const large = runWithAllCharts([1, 3, 6, 12, 48]);

function headlineOf(run: Run): string {
  const { mark, verdict } = labReport(summarizeRun(run));
  return `${mark} ${verdict[0]}`;
}

describe('the headline', () => {
  it.each<[Partial<Attempt>, string]>([
    [{}, '✓ p50 latency: 2 ms.'],
    [
      { verdict: { lost: outcome(4, 'possible') } },
      '! 20 acknowledged records were lost with acks=1, and none with acks=all.',
    ],
    [{ verdict: { lost: outcome(4) } }, '✗ 20 acknowledged records were lost, which must not happen.'],
    [{ verdict: { lost: outcome(0, 'certain') } }, '✗ A fault did not have the expected effect.'],
    [{ verdict: { lost: outcome(null) } }, '! The verdict is undecided.'],
    [{ status: 'failed', verdict: {} }, '! The verdict is undecided.'],
    [{ violations: ['The replicas differ.'] }, '✗ A check failed in 5 of 25 attempts.'],
  ])('of %j begins with: %s', (result, text) => {
    const run = syntheticRun(matrix, ({ acks, fault }) => (acks === '1' && fault !== 'none' ? result : {}));
    expect(headlineOf(run).slice(0, text.length)).toBe(text);
  });

  it('L8 answers a question about speed with the largest difference', () => {
    expect(headlineOf(syntheticRun(matrix, ({ acks }) => withLatency(acks === '1' ? 1.5 : 4)))).toContain(
      'p50 latency: 1.5 ms with acks=1, against 4 ms with acks=all. Nothing was lost, duplicated or reordered.',
    );
  });

  it('names the cells that have no latency', () => {
    const run = syntheticRun({ acks: ['1', 'all'] }, ({ acks }) => (acks === '1' ? {} : { status: 'saturated' }));
    expect(headlineOf(run)).toContain('p50 latency: 2 ms. This leaves out acks=all,');
  });

  it('is marked as failed after a missed threshold', () => {
    const run = syntheticRun(matrix);
    expect(headlineOf({ ...run, plan: { ...run.plan, thresholds: { p50Ms: 1 } } })).toMatch(/^✗/);
  });
});

it('keeps the text of users from becoming markup or a formula', async () => {
  const run = syntheticRun({ 'broker.broker.rack': ['=1+1', 'a|b'] }, () => ({}));
  const summary = summarizeRun({ ...run, plan: { ...run.plan, question: 'Q<i>\n# b \x1b[31m' } });
  const markdown = (await renderReport(summary, 'md'))['report.md'];
  expect(markdown).toContain(String.raw`Question: Q&lt;i>\\n# b \\x1b[31m`);
  expect(markdown).toContain(String.raw`| a\|b |`);
  expect((await renderReport(summary, 'csv'))['cells.csv']).toContain(",'=1+1,");
});

describe('the HTML report', () => {
  it('has all charts for 30 cells in 300 kB, without warnings of the chart library', () => {
    const { markup: page, charts = [] } = htmlLabReport(summarizeRun(large));
    const titles = charts.map(({ title }) => title);
    expect(titles.slice(0, 2)).toEqual(['p50 latency', 'p99 latency']);
    expect(titles.filter((title) => title.startsWith('Timeline of'))).toHaveLength(6);
    expect(page).toMatch(/What happened to the records.*CPU time by process.*Steps of the capacity/s);
    expect(page).toMatch(/Lost: \d+\. No leader for [\d.]+ s\. ISR: 3 → 2 → 3\./);
    expect(page.match(/⚠|NaN|undefined|Infinity/g)).toBeNull();
    expect(Buffer.byteLength(page)).toBeLessThan(300_000);
  });

  it('escapes texts, and works before the first attempt', () => {
    const page = htmlLabReport(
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

describe.each<[string, (run: Run) => string]>([
  ['the terminal', (run) => terminalReport(run)],
  ['Markdown', (run) => markdownLayout(labReport(summarizeRun(run)))],
  ['a kept page', (run) => pageWithFigures('', run)],
  ['HTML', (run) => htmlLabReport(summarizeRun(run)).markup],
])('%s of a noisy run', (_, render) => {
  const run = syntheticRun(matrix, () => ({ ...disturbed, ...withLatency(7.77) }));
  const report = (plan: Partial<Run['plan']>) =>
    render({ ...run, plan: { ...run.plan, ...plan } }).replace(/<style>.*<\/style>/s, '');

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

  it('is not the job of load compare', () => {
    expect(() => compareStudies(before, before)).toThrow('Use seatlog lab compare');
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
