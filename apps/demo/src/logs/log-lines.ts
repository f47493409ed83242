/** Reads the lines of the demo's logs: JSON from our services and brokers, text from PostgreSQL and Redis. Pure. */
import { terminalText } from '@seatlog/runtime';

export interface LogEntry {
  /** Null for a line of text. */
  readonly at: number | null;
  readonly level: string;
  /** The message, followed by the error and the other fields as `name=value`. */
  readonly text: string;
  readonly stack: string | null;
}

const MAX_LEVEL_LENGTH = 5;

export function parseLogLine(line: string): LogEntry {
  const fields = objectIn(line);
  if (fields === null) {
    const level = /\b(?:ERROR|FATAL|PANIC):|^\w*Error\b/.test(line) ? 'error' : '';
    return { at: null, level, text: line, stack: null };
  }
  const { level = '', time, service: _, msg = '', err, error = err, ...others } = fields;
  const { message = error, stack } = Object(error) as { readonly message?: unknown; readonly stack?: unknown };
  const details = Object.entries(others).map(([name, value]) => `${name}=${wordOf(value)}`);
  const cause = message === undefined || message === msg ? '' : `: ${textOf(message)}`;
  return {
    at: new Date(time as string).getTime() || null,
    level: textOf(level),
    text: [`${textOf(msg)}${cause}`, ...details].join('  '),
    stack: typeof stack === 'string' ? stack : null,
  };
}

export const isProblem = ({ level }: LogEntry): boolean => ['warn', 'error', 'fatal'].includes(level);

/** `14:02:11 booking-api WARN  publishing failed  code=REQUEST_TIMEOUT`. Errors are followed by their stack. */
export function formatLogEntry({ at, level, text, stack }: LogEntry, service: string): string {
  const time = at === null ? '' : new Date(at).toTimeString().slice(0, 8);
  const head = `${time.padEnd(8)} ${service} ${level.toUpperCase().padEnd(MAX_LEVEL_LENGTH)} ${text}`;
  const trace = level === 'error' || level === 'fatal' ? (stack ?? '') : '';
  const frames = trace.split('\n').filter((line) => /^\s+at /.test(line));
  return [head, ...frames].map((line) => `${terminalText(line)}\n`).join('');
}

const textOf = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));
const wordOf = (value: unknown): string =>
  typeof value === 'string' && /^\S+$/.test(value) ? value : JSON.stringify(value);

function objectIn(line: string): Readonly<Record<string, unknown>> | null {
  try {
    return line.startsWith('{') ? (JSON.parse(line) as Record<string, unknown>) : null;
  } catch {
    return null;
  }
}
