/** Shows the events of a run: one line per attempt, and in a terminal also two status lines that are redrawn. */
import { formatNumber, type LabEvent } from '@seatlog/load-tests';
import { cellText, formatDuration, joined, secondText } from '../load/progress-text.ts';

const ERASE_PREVIOUS_LINE = '\u001B[1A\u001B[2K';
const DEFAULT_COLUMNS = 80;

export function liveView(write: (text: string) => unknown, reportFile: string, isTerminal: boolean) {
  let attempt: Extract<LabEvent, { type: 'attempt-began' }> | undefined;
  let drawnLines = 0;
  return (event: LabEvent): void => {
    if (event.type === 'attempt-began') attempt = event;
    const { number = 0, attempts = 0, etaSeconds = 0, cell = 'all' } = attempt ?? {};
    const message = 'message' in event && event.message.trim().replaceAll('\n', ' ');
    const lines = [
      event.type === 'attempt-ended' && `${String(number).padStart(3)}/${attempts}  ${attemptText(event)}`,
      event.type === 'round-ended' &&
        event.round === 1 &&
        number < attempts &&
        `A first report is ready: ${reportFile}`,
      // Without this, a log would be silent for the minutes before the first attempt.
      !isTerminal && attempt === undefined && message,
    ].filter((line) => line !== false);
    const status = [
      attempt !== undefined &&
        `attempt ${number} of ${attempts} · ETA ${formatDuration(etaSeconds)} · ${cellText(cell)}`,
      event.type === 'second' ? secondText(event) : message && `  ${message}`,
    ].filter((line) => line !== false);
    const width = (process.stdout.columns || DEFAULT_COLUMNS) - 1;
    const drawn = isTerminal && event.type !== 'ended' ? status.map((line) => line.slice(0, width)) : [];
    write(ERASE_PREVIOUS_LINE.repeat(drawnLines) + [...lines, ...drawn].map((line) => `${line}\n`).join(''));
    drawnLines = drawn.length;
  };
}

function attemptText(event: Extract<LabEvent, { type: 'attempt-ended' }>): string {
  const { cell, twin, status, why, verdict, violations, ratePerSecond, p99Ms } = event;
  const outcomes = Object.entries(verdict)
    .filter(([name, { found }]) => name === 'lost' || found !== 0)
    .map(([name, { found, expected }]) =>
      found === null
        ? `${name} unknown`
        : `${name} ${formatNumber(found)}${found > 0 && expected === 'none' ? ' (NOT EXPECTED)' : ''}`,
    );
  const showsSpeed = status !== 'noisy' && ratePerSecond > 0;
  return joined([
    cellText(cell) + (twin ? ' (twin)' : ''),
    ...outcomes,
    showsSpeed && `${formatNumber(ratePerSecond)}/s`,
    showsSpeed && p99Ms !== null && `p99 ${formatNumber(p99Ms)} ms`,
    violations.length > 0 && `✗ ${violations[0]}`,
    status !== 'counted' && (why === undefined ? `[${status}]` : `[${status}: ${why}]`),
  ]);
}
