import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

const KIB = 1024;
const SAMPLE_INTERVAL_MS = 50;

export function residentBytes(processId: number): number {
  if (process.platform === 'linux') {
    const [, kibibytes] = /^VmRSS:\s+(\d+) kB$/mu.exec(readFileSync(`/proc/${processId}/status`, 'utf8')) ?? [];
    return Number(kibibytes) * KIB;
  }
  const kibibytes = execFileSync('ps', ['-o', 'rss=', '-p', String(processId)], { encoding: 'utf8' });
  return Number(kibibytes.trim()) * KIB;
}

export async function peakResidentBytes(processId: number, work: () => Promise<void>): Promise<number> {
  let peak = residentBytes(processId);
  const sample = (): void => {
    peak = Math.max(peak, residentBytes(processId));
  };
  const sampling = setInterval(sample, SAMPLE_INTERVAL_MS);
  try {
    await work();
    sample();
    return peak;
  } finally {
    clearInterval(sampling);
  }
}
