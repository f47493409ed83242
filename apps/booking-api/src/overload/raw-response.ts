/** Responses for rejections that are sent without Fastify. The gates share their problems, so each is encoded once. */
import { STATUS_CODES } from 'node:http';
import type { BookingProblem } from '@seatlog/booking';
import { failoverHeaders } from '../http/failover.ts';

export interface RawResponse {
  readonly headers: Readonly<Record<string, string>>;
  /** The bytes as Latin-1, because Node.js writes a string together with the headers. */
  readonly body: string;
  /** The whole response, for a connection that is closed after it. */
  readonly bytes: Buffer;
}

/** By the problem, and then by the seconds of `Retry-After`. */
const responses = new WeakMap<BookingProblem, RawResponse[]>();

export function rawResponse(problem: BookingProblem, retryAfterSeconds: number): RawResponse {
  return (responses.getOrInsert(problem, [])[retryAfterSeconds] ??= encode(problem, retryAfterSeconds));
}

function encode(problem: BookingProblem, retryAfterSeconds: number): RawResponse {
  const body = Buffer.from(JSON.stringify(problem.toDocument())).toString('latin1');
  const headers = {
    'content-type': 'application/problem+json; charset=utf-8',
    'content-length': String(body.length),
    'retry-after': String(retryAfterSeconds),
    ...failoverHeaders(problem),
  };
  const lines = Object.entries({ ...headers, connection: 'close' }).map(([name, value]) => `${name}: ${value}\r\n`);
  const text = `HTTP/1.1 ${problem.status} ${STATUS_CODES[problem.status]}\r\n${lines.join('')}\r\n${body}`;
  return { headers, body, bytes: Buffer.from(text, 'latin1') };
}
