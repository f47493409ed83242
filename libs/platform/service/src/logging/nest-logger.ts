/**
 * Writes the messages of Nest's `Logger` with pino. Objects after the message become fields of the line, and the last
 * string is the context.
 */
import type { LoggerService } from '@nestjs/common';
import type { Logger } from './logger.ts';

/** Nest logs its startup messages with these contexts. Operators need them only at debug level. */
const startupContexts = ['NestFactory', 'NestApplication', 'InstanceLoader', 'RoutesResolver', 'RouterExplorer'];

export class NestLogger implements LoggerService {
  readonly #logger: Logger;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  log(message: unknown, ...rest: unknown[]): void {
    this.#write(startupContexts.includes(String(rest.at(-1))) ? 'debug' : 'info', message, rest);
  }

  error(message: unknown, ...rest: unknown[]): void {
    this.#write('error', message, rest);
  }

  warn(message: unknown, ...rest: unknown[]): void {
    this.#write('warn', message, rest);
  }

  debug(message: unknown, ...rest: unknown[]): void {
    this.#write('debug', message, rest);
  }

  verbose(message: unknown, ...rest: unknown[]): void {
    this.#write('trace', message, rest);
  }

  fatal(message: unknown, ...rest: unknown[]): void {
    this.#write('fatal', message, rest);
  }

  #write(level: 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal', message: unknown, rest: unknown[]): void {
    const context = rest.at(-1);
    const fields = Object.assign({}, ...rest.filter((value) => typeof value === 'object'));
    if (typeof context === 'string') fields.context = context;
    if (message instanceof Error) this.#logger[level]({ ...fields, error: message }, message.message);
    else this.#logger[level](fields, String(message));
  }
}
