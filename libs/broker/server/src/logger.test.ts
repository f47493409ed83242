import { ManualClock } from '@seatlog/runtime/testing';
import { expect, it } from 'vitest';
import { createLogger } from './logger.ts';

it('logs the message of a line whose fields are not valid JSON', () => {
  const lines: unknown[] = [];
  createLogger(new ManualClock(), 'info', (line) => lines.push(JSON.parse(line))).warn('Truncated', { offset: 1n });
  expect(lines).toMatchObject([{ level: 'warn', msg: 'Truncated', fieldsDropped: expect.stringContaining('BigInt') }]);
});
