import { describe, expect, it } from 'vitest';
import { createLogger, type LogLevel } from './logger.ts';
import { NestLogger } from './nest-logger.ts';

function loggerTo(level?: LogLevel) {
  const lines: Record<string, unknown>[] = [];
  const destination = { write: (line: string) => void lines.push(JSON.parse(line)) };
  const logger = createLogger({
    service: 'booking-api',
    destination,
    ...(level === undefined ? {} : { level }),
  });
  return { lines, logger };
}

describe('the logger', () => {
  it('writes one JSON line with level, time, service, message and fields', () => {
    const { lines, logger } = loggerTo();
    logger.info({ reservationId: 'r1' }, 'accepted');
    expect(lines).toEqual([
      {
        level: 'info',
        time: expect.stringMatching(/^\d{4}-\d\d-\d\dT/),
        service: 'booking-api',
        reservationId: 'r1',
        msg: 'accepted',
      },
    ]);
  });

  it('writes errors with their code, stack and cause', () => {
    const { lines, logger } = loggerTo();
    const cause = new Error('the socket broke');
    logger.error(
      { error: Object.assign(new Error('no response', { cause }), { code: 'REDIS_UNAVAILABLE' }) },
      'failed',
    );
    expect(lines[0]?.['error']).toMatchObject({
      message: 'no response',
      code: 'REDIS_UNAVAILABLE',
      stack: expect.stringContaining('logger.test'),
      cause: { message: 'the socket broke' },
    });
  });

  it('writes the message of a line whose fields cannot be read', () => {
    const { lines, logger } = loggerTo();
    const fields = {
      get seat(): never {
        throw new Error('closed');
      },
    };
    logger.child({ orderId: 'o1' }).error(fields, 'failed');
    expect(lines).toMatchObject([{ level: 'error', msg: 'failed', orderId: 'o1', fieldsDropped: 'closed' }]);
  });

  it('hides secrets, and omits messages below its level', () => {
    const { lines, logger } = loggerTo('warn');
    logger.info('not written');
    logger.warn({ token: 'abc', cardToken: 'tok_1', authorization: 'Bearer x', password: 'p' }, 'written');
    expect(lines).toHaveLength(1);
    expect(JSON.stringify(lines)).not.toMatch(/abc|tok_1|Bearer/);
  });
});

describe('the logger of Nest', () => {
  it('writes context, fields and errors, and the startup messages of Nest at debug level', () => {
    const { lines, logger } = loggerTo('debug');
    const nestLogger = new NestLogger(logger);
    nestLogger.log('Nest started', 'NestApplication');
    nestLogger.log('consumer joined', 'KafkaConsumers');
    nestLogger.error(new Error('broken'), 'Router');
    nestLogger.warn('odd', { seen: 2 }, 'Router');
    expect(lines).toMatchObject([
      { level: 'debug', msg: 'Nest started', context: 'NestApplication' },
      { level: 'info', msg: 'consumer joined', context: 'KafkaConsumers' },
      { level: 'error', msg: 'broken', context: 'Router', error: { message: 'broken' } },
      { level: 'warn', msg: 'odd', seen: 2 },
    ]);
  });
});
