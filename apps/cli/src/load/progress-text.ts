/** The texts of the progress that `load` and `lab` share. */
import { formatNumber, type LabEvent, settingText } from '@seatlog/load-tests';

export function formatDuration(seconds: number): string {
  if (seconds < 90) return `${Math.round(seconds)} s`;
  return seconds < 90 * 60 ? `${Math.round(seconds / 60)} min` : `${(seconds / 3600).toFixed(1)} h`;
}

/** Turns the name of a cell into the settings that vary. */
export function cellText(cell: string): string {
  if (cell === 'all') return 'baseline';
  return cell
    .replaceAll(/([^=,]+)=([^,]*),?/g, (_, name: string, value: string) => `${name}=${settingText(name, value)} `)
    .trim();
}

/** The first line of each test of a study. */
export function testText({ number, attempts, etaSeconds, cell }: Extract<LabEvent, { type: 'attempt-began' }>): string {
  const settings = cell === 'all' ? '' : `: ${cellText(cell)}`;
  return `test ${number} of ${attempts}, about ${formatDuration(etaSeconds)} left${settings}`;
}

export const joined = (parts: readonly (string | false)[]): string => parts.filter((part) => part !== false).join('  ');

export function secondText({
  second,
  offered,
  acked,
  delivered,
  backlog,
  lag,
  p99Ms,
  isr,
  failures,
  retries,
  fans,
  admission,
}: Extract<LabEvent, { type: 'second' }>): string {
  const reasons = Object.entries(failures ?? {}).map(([reason, count]) => `${formatNumber(count)} ${reason}`);
  const failed = reasons.length > 0 && `request errors: ${reasons.join(', ')}`;
  if (fans !== undefined)
    return joined([
      `  ${second} s`,
      ...Object.entries(fans).map(([state, count]) => `${state} ${formatNumber(count)}`),
      `orders ${formatNumber(acked)}/s`,
      admission !== undefined && `pace ${formatNumber(admission.pace)}/s`,
      failed,
    ]);
  return joined([
    `  ${second} s  offered ${formatNumber(offered)}/s  ${failures ? 'accepted' : 'acked'} ${formatNumber(acked)}/s`,
    failures !== undefined && `confirmed ${formatNumber(delivered)}/s`,
    retries !== undefined && `retries ${formatNumber(retries)}/s`,
    backlog !== undefined && `backlog ${formatNumber(backlog)}`,
    lag !== null && `lag ${formatNumber(lag)}`,
    p99Ms !== null && `p99 ${formatNumber(p99Ms)} ms`,
    isr !== null && `ISR ${isr}`,
    failed,
  ]);
}
