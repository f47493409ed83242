/**
 * Writes one JSON line per event to stdout: level, time, service, msg and the fields of the call. Errors include code,
 * message, stack and cause. A line of a traced request has its `traceId`. A call never throws.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { errorMessage } from '@seatlog/runtime';
import { standardLog } from '@seatlog/runtime/log-output';
import {
  pino,
  stdSerializers,
  stdTimeFunctions,
  type DestinationStream,
  type LogFn,
  type Logger as PinoLogger,
} from 'pino';

export type Logger = PinoLogger;

export const logLevels = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'] as const;
export type LogLevel = (typeof logLevels)[number];

export interface LoggerOptions {
  readonly service: string;
  readonly level?: LogLevel;
  /** Default: stdout. */
  readonly destination?: DestinationStream;
}

/** Fields whose values are never logged. Top level only, because a wildcard path would cost time on every line. */
const SECRET_FIELDS = ['cardToken', 'authorization', 'token', 'password'];

/** Only a request has one trace. A poll has records of several traces and of none, so its lines name their own. */
export const requestTraceId = new AsyncLocalStorage<string | undefined>();

export function createLogger(options: LoggerOptions): Logger {
  const settings = {
    level: options.level ?? 'info',
    base: { service: options.service },
    timestamp: stdTimeFunctions.isoTime,
    formatters: { level: (label: string) => ({ level: label }) },
    serializers: { error: stdSerializers.errWithCause, err: stdSerializers.errWithCause },
    redact: { paths: SECRET_FIELDS, censor: '[hidden]' },
    mixin: () => ({ traceId: requestTraceId.getStore() }),
    hooks: { logMethod },
  };
  const formatWarning = (msg: string): string =>
    `${JSON.stringify({ level: 'warn', time: new Date(), service: options.service, msg })}\n`;
  return pino(settings, options.destination ?? standardLog(formatWarning));
}

/** Serializing a field can throw, for example for a frozen error or in a getter. */
function logMethod(this: Logger, args: Parameters<LogFn>, log: LogFn): void {
  try {
    log.apply(this, args);
  } catch (error) {
    log.call(
      this,
      { fieldsDropped: errorMessage(error) },
      args.find((each) => typeof each === 'string'),
    );
  }
}
