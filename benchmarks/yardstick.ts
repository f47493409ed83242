/**
 * The speed of the machine, as the CPU time of a bare Fastify route that reads and returns JSON.
 *
 * Other figures scale roughly with it, so it shows what they would be on another machine.
 */
import { Pool } from 'undici';
import { startChild } from './runner/child.ts';
import { timed } from './runner/process-cpu.ts';
import { median, printReport } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { repeat } from './runner/rounds.ts';

const WARM_UP_ROUNDS = 2;
const ROUNDS = 9;
const CONNECTIONS = 16;
const REQUESTS_PER_CONNECTION = 1000;
const REQUEST = {
  method: 'POST',
  path: '/',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ userId: 'ann', seats: ['gala:A-1-1'], payment: { method: 'card', cardToken: 'tok_ok' } }),
} as const;

readArguments('yardstick');
await using server = await startChild([`${import.meta.dirname}/yardstick/echo-server.ts`]);
const pool = new Pool(`http://127.0.0.1:${server.port}`, { connections: CONNECTIONS });
const send = async (): Promise<void> => {
  for (let sent = 0; sent < REQUESTS_PER_CONNECTION; sent += 1) await (await pool.request(REQUEST)).body.dump();
};
const measure = async (): Promise<number> => {
  const { cpuMicros } = await timed([server.processId], () => Promise.all(Array.from({ length: CONNECTIONS }, send)));
  return cpuMicros / CONNECTIONS / REQUESTS_PER_CONNECTION;
};
const micros = await repeat(ROUNDS, measure, WARM_UP_ROUNDS);
await pool.close();
const cpuMicros = median(micros);
const min = Math.min(...micros);
const max = Math.max(...micros);
printReport(
  `  bare Fastify route: ${cpuMicros.toFixed(0)} µs of CPU time per request (${min.toFixed(0)} to ${max.toFixed(0)} in ${ROUNDS} rounds)`,
  { benchmark: 'yardstick', cpuMicros, min, max },
);
