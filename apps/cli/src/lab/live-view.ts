/** Shows the events of a run: one line per attempt, and in a terminal also status lines that are redrawn. */
import { formatNumber, type LabEvent } from '@seatlog/load-tests';
import { cellText, formatDuration, joined, secondText } from '../load/progress-text.ts';

const ERASE_PREVIOUS_LINE = '\u001B[1A\u001B[2K';
const DEFAULT_COLUMNS = 80;

type EventOf<Type extends LabEvent['type']> = Extract<LabEvent, { type: Type }>;

export class LiveView {
  readonly #write: (text: string) => unknown;
  readonly #reportFile: string;
  readonly #columns: (() => number) | null;
  readonly #isSimulated: boolean;
  #status: Partial<Record<'attempt' | 'second' | 'message', string>> = {};
  #drawnLines = 0;
  #rounds = 0;
  #attempts = 0;
  #machine = '';

  /** `columns` returns the width of the terminal. It is null for files and pipes. */
  constructor(
    write: (text: string) => unknown,
    reportFile: string,
    columns: (() => number) | null,
    isSimulated = false,
  ) {
    this.#isSimulated = isSimulated;
    this.#write = write;
    this.#reportFile = reportFile;
    this.#columns = columns;
  }

  onEvent(event: LabEvent): void {
    const line = this.#apply(event);
    const { attempt, second, message } = this.#status;
    const width = (this.#columns?.() || DEFAULT_COLUMNS) - 1;
    const status =
      this.#columns === null ? [] : [attempt, second, message].flatMap((text) => text?.slice(0, width) ?? []);
    const lines = line === null ? status : [line, ...status];
    this.#write(ERASE_PREVIOUS_LINE.repeat(this.#drawnLines) + lines.map((text) => `${text}\n`).join(''));
    this.#drawnLines = status.length;
  }

  /** Updates the status, and returns the permanent line of the event if it has one. */
  #apply(event: LabEvent): string | null {
    switch (event.type) {
      case 'planned':
        this.#rounds = event.rounds;
        return null;
      case 'attempt-began': {
        const { round, number, attempts, cell, etaSeconds } = event;
        this.#attempts = attempts;
        this.#status = {
          attempt: `round ${round} of ${this.#rounds} · attempt ${number} of ${attempts} · ETA ${formatDuration(etaSeconds)} · ${cellText(cell)}${this.#machine}`,
        };
        return null;
      }
      case 'second':
        this.#status.second = secondText(event);
        return null;
      case 'fault':
      case 'progress':
        this.#status.message = `  ${event.message.trim().replaceAll('\n', ' ')}`;
        // Without this, a log would be silent for the minutes before the first attempt.
        return this.#columns === null && this.#attempts === 0 ? event.message : null;
      case 'noise':
        return null;
      case 'attempt-ended':
        this.#status = {};
        this.#machine = ` · machine: ${event.status === 'noisy' ? 'noisy' : 'quiet'}`;
        return `${String(event.number).padStart(3)}/${this.#attempts}  ${attemptText(event, this.#isSimulated)}`;
      case 'round-ended':
        return event.round === 1 && this.#rounds > 1 ? `A first report is ready: ${this.#reportFile}` : null;
      case 'ended':
        this.#status = {};
        return null;
    }
  }
}

function attemptText(
  { cell, twin, status, why, verdict, violations, ratePerSecond, p99Ms }: EventOf<'attempt-ended'>,
  isSimulated: boolean,
): string {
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
    // Noise does not distort simulated waiting.
    status !== 'counted' &&
      !(isSimulated && status !== 'failed') &&
      (why === undefined ? `[${status}]` : `[${status}: ${why}]`),
  ]);
}
