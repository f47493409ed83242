/** Arguments and JSON keys of earlier releases. They keep working, and are never removed. */
import type { CodecReport } from './codec.ts';
import type { LogReport } from './log.ts';

const MB_PER_MIB = 2 ** 20 / 1e6;

/** Returns the arguments of `seatlog lab` that replace `npm run bench -- replication [rounds] [seconds]`. */
export function replicationExperiment([rounds = '3', seconds = '3']: readonly string[]): string[] {
  return ['run', 'acks-price', '--repeats', rounds, '--seconds', String(Math.ceil(Number(seconds))), '--yes'];
}

export function codecOutput(report: CodecReport) {
  return {
    ...report,
    results: report.results.map((result) => ({
      ...result,
      rows: result.rows.map((row) => ({ ...row, firstIsTimesFaster: row.rateOfFirst })),
    })),
  };
}

export function logOutput(report: LogReport) {
  return {
    ...report,
    comparisons: report.comparisons.map((result) => ({
      ...result,
      rows: result.rows.map((row) => ({
        ...row,
        durability: durabilityOf(result.title, row.subject),
        cpuMicrosecondsPerMebibyte: row.cpuMicrosPerUnit * MB_PER_MIB,
      })),
    })),
  };
}

function durabilityOf(title: string, subject: string): string {
  const named = /fdatasync before ack|page cache/.exec(title)?.[0];
  return named ?? (subject === 'partition log' ? 'tail cache' : subject.startsWith('copy') ? 'memory' : 'page cache');
}
