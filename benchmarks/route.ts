/**
 * Compares a reservation in the booking API with a raw Fastify route that makes the same Redis calls and produces the
 * same event.
 *
 * Runs the real processes with a real Redis and a real broker. Both servers receive the same requests, interleaved.
 * The result is the CPU time of the server process per request. Prints a table and a JSON line.
 */
import { createRequire } from 'node:module';
import { signSession } from '@seatlog/booking';
import { until } from '@seatlog/local-stack';
import { startRouteServers, type ServerUnderTest, TOKEN_SECRET } from './route/route-servers.ts';
import { timed } from './runner/process-cpu.ts';
import { median, printReport, table, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { afterWarmUp, medians } from './runner/rounds.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

interface RouteMeasurement {
  readonly cpuMicros: number;
  readonly perSecond: number;
}

export interface RouteReport {
  readonly benchmark: 'route';
  readonly node: string;
  readonly rounds: number;
  readonly requests: number;
  readonly api: RouteMeasurement;
  readonly raw: RouteMeasurement;
  readonly timesRaw: number;
}

/** Seats for the requests that are sent before the sale is open. */
const SPARE_SEATS = 500;
const CONNECTIONS = 16;

const autocannon = createRequire(import.meta.url)('autocannon') as (options: object) => Promise<{ '2xx': number }>;

async function run(rounds: number, requests: number): Promise<RouteReport> {
  using directory = temporaryFolder('route');
  await using servers = await startRouteServers(directory.path, (rounds + 1) * (requests + CONNECTIONS) + SPARE_SEATS);
  for (const server of [servers.api, servers.raw])
    await until(`${server.name} accepts reservations`, async () => (await order(server, 1)) === 1, { intervalMs: 100 });
  const measured = await afterWarmUp(rounds, async () => ({
    api: await measure(servers.api, requests),
    raw: await measure(servers.raw, requests),
  }));
  return {
    benchmark: 'route',
    node: process.version,
    rounds,
    requests,
    api: medians(measured.map((round) => round.api)),
    raw: medians(measured.map((round) => round.raw)),
    timesRaw: median(measured.map((round) => round.api.cpuMicros / round.raw.cpuMicros)),
  };
}

async function measure(server: ServerUnderTest, requests: number): Promise<RouteMeasurement> {
  const { seconds, cpuMicros } = await timed([server.processId], async () => {
    if ((await order(server, requests)) < requests) throw new Error(`${server.name} rejected a reservation`);
  });
  return { cpuMicros: cpuMicros / requests, perSecond: requests / seconds };
}

/** Orders that many seats as fast as the server responds, and returns the number of accepted orders. */
async function order({ url, eventId, seatIds }: ServerUnderTest, amount: number): Promise<number> {
  const setupRequest = (request: object): object => {
    const userId = String(seatIds.length).padStart(22, '0');
    const authorization = `Bearer ${signSession(userId, TOKEN_SECRET)}`;
    return {
      ...request,
      headers: { 'content-type': 'application/json', 'idempotency-key': userId, authorization },
      body: JSON.stringify({ userId, seats: [seatIds.pop()], payment: { method: 'card', cardToken: 'tok_ok' } }),
    };
  };
  const requests = [{ method: 'POST', path: `/events/${eventId}/reservations`, setupRequest }];
  // autocannon notices that it has finished only when it takes a sample.
  return (await autocannon({ url, amount, requests, connections: Math.min(CONNECTIONS, amount), sampleInt: 10 }))[
    '2xx'
  ];
}

function formatReport(report: RouteReport): string {
  const row = (name: string, { cpuMicros, perSecond }: RouteMeasurement): string[] => [
    name,
    cpuMicros.toFixed(0),
    perSecond.toFixed(0),
  ];
  return [
    `POST of a reservation with one seat, medians of ${report.rounds} rounds of ${report.requests} requests`,
    table([['', 'CPU µs', 'requests/s'], row('booking API', report.api), row('raw Fastify', report.raw)]),
    `${times(report.timesRaw)} by CPU`,
  ].join('\n');
}

const { rounds, requests } = readArguments('route');
const report = await run(rounds, requests);
printReport(formatReport(report), report);
