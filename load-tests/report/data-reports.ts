/** The formats for other programs. */
import { stringify } from 'csv-stringify/sync';
import type { Attempt, Latency } from '../engine/run-folder/attempt.ts';
import { jsonLines } from '../engine/run-folder/run-folder.ts';
import { hasLatency } from '../engine/statistics/attempt-figures.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { verdictNames } from '../engine/verdict.ts';
import { simulatedIn } from './labels.ts';

/** One row per cell (RFC 4180). Unknown values are empty, never 0. Text never begins like a formula. */
export function csvReport(summary: RunSummary): string {
  const { plan, cells } = summary;
  const isSimulated = simulatedIn(summary) !== null;
  const dimensions = plan.dimensions.map(({ name }) => name);
  const names = [...new Set(cells.flatMap(({ figures }) => Object.keys(figures)))];
  const header = [
    'run',
    'cell',
    ...dimensions,
    'grade',
    'attempts',
    ...verdictNames,
    ...names.flatMap((name) => [name, `${name}Low`, `${name}High`]),
    ...(isSimulated ? ['simulated'] : []),
  ];
  const rows = cells.map(({ run, cell, settings, grade, attempts, verdict, figures }) => [
    run,
    cell,
    ...dimensions.map((name) => settings[name]),
    grade,
    attempts.length,
    ...verdictNames.map((name) => verdict[name]?.found),
    ...names.flatMap((name) => [figures[name]?.median, figures[name]?.low, figures[name]?.high]),
    ...(isSimulated ? [simulatedIn({ plan: { ...plan, cells: [{ cell, settings }] }, attempts })] : []),
  ]);
  // Configs are text, but -1 is a number to a spreadsheet too. Some spreadsheets split at semicolons.
  const cast = { string: (value: string) => ({ value, escape_formulas: !/^-\d+$/.test(value) }) };
  return stringify([header, ...rows], { record_delimiter: 'windows', quoted_match: /[;\r\n]/, cast });
}

/** Returns the attempt with the median latency. Its quantiles and its series belong together, unlike their medians. */
export function typicalAttempt({ timedAttempts }: RunSummary, cell: string): Attempt | undefined {
  const p50 = ({ latencyMs }: Attempt): number => latencyMs.fromSchedule?.p50 ?? 0;
  const sorted = timedAttempts.filter((attempt) => attempt.cell === cell).sort((a, b) => p50(a) - p50(b));
  return sorted[Math.floor(sorted.length / 2)];
}

/** Returns one file per cell, with the field names of OpenMessaging Benchmark's results. */
export function ombReports(summary: RunSummary): Record<string, string> {
  const files: Record<string, string> = {};
  for (const [index, { cell, settings }] of summary.cells.entries()) {
    const attempt = typicalAttempt(summary, cell);
    if (attempt === undefined) continue;
    const { series } = attempt;
    const latencies = hasLatency(attempt) ? attempt.latencyMs : {};
    const result = {
      workload: summary.plan.name,
      driver: cell,
      messageSize: settings['record-bytes'],
      topics: 1,
      partitions: settings.partitions,
      producersPerTopic: settings.producers,
      consumersPerTopic: settings.consumers * settings.groups,
      publishRate: series.map(({ acked }) => acked),
      consumeRate: series.map(({ delivered }) => delivered),
      backlog: series.map(({ lag }) => lag),
      publishLatency99pct: hasLatency(attempt) ? series.map(({ p99Ms }) => p99Ms) : [],
      // The lab does not record these, but the chart script reads them.
      publishDelayLatency99pct: [],
      endToEndLatencyAvg: [],
      aggregatedPublishDelayLatencyQuantiles: {},
      ...ombLatency('aggregatedPublishLatency', latencies.fromSchedule),
      ...ombLatency('aggregatedEndToEndLatency', latencies.toConsumer),
    };
    files[`omb-${index + 1}.json`] = jsonLines([result]);
  }
  return files;
}

function ombLatency(prefix: string, latency: Latency | undefined): object {
  if (latency === undefined) return { [`${prefix}Quantiles`]: {} };
  const { p50, p95, p99, p999, max } = latency;
  return {
    [`${prefix}50pct`]: p50,
    [`${prefix}95pct`]: p95,
    [`${prefix}99pct`]: p99,
    [`${prefix}999pct`]: p999,
    [`${prefix}Max`]: max,
    [`${prefix}Quantiles`]: { '50.0': p50, '95.0': p95, '99.0': p99, '99.9': p999 },
  };
}
