/** Writes one JSON object per log line: level, time, msg, then the fields. */
import type { Clock } from '@seatlog/runtime';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';
export type LogFields = Readonly<Record<string, unknown>>;

export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  with(fields: LogFields): Logger;
}

const severity: Readonly<Record<LogLevel, number>> = { debug: 0, info: 1, warn: 2, error: 3 };

/** The properties of an Error are not enumerable, so JSON.stringify would return `{}`. */
function toPlainValue(value: unknown): unknown {
  if (!(value instanceof Error)) return value;
  const code: unknown = 'code' in value ? value.code : undefined;
  return {
    name: value.name,
    message: value.message,
    ...(code === undefined ? {} : { code }),
    stack: value.stack,
  };
}

/** A field that JSON cannot express, such as a cycle, must not fail the caller. */
function toJson(head: LogFields, sources: readonly LogFields[]): string {
  try {
    const line: Record<string, unknown> = { ...head };
    for (const source of sources) {
      for (const [name, value] of Object.entries(source)) line[name] = toPlainValue(value);
    }
    return JSON.stringify(line);
  } catch (error) {
    return JSON.stringify({ ...head, fieldsDropped: String(error) });
  }
}

export function createLogger(clock: Clock, level: LogLevel, write: (line: string) => void): Logger {
  const threshold = severity[level];
  const make = (bound: LogFields): Logger => {
    const emit = (lineLevel: LogLevel, message: string, fields: LogFields | undefined): void => {
      if (severity[lineLevel] < threshold) return;
      const head = { level: lineLevel, time: new Date(clock.now()).toISOString(), msg: message };
      write(`${toJson(head, [bound, fields ?? {}])}\n`);
    };
    return {
      debug: (message, fields) => emit('debug', message, fields),
      info: (message, fields) => emit('info', message, fields),
      warn: (message, fields) => emit('warn', message, fields),
      error: (message, fields) => emit('error', message, fields),
      with: (fields) => make({ ...bound, ...fields }),
    };
  };
  return make({});
}

export const silentLogger: Logger = {
  debug: () => {},
  info: () => {},
  warn: () => {},
  error: () => {},
  with: () => silentLogger,
};
