/**
 * Compares the CPU time per order of the generator of `seatlog load` with that of autocannon.
 *
 * Both send the same request at the same rate to a server that accepts it immediately. autocannon repeats one request
 * and ignores the body of the response. The generator builds each order, parses the response, and records both.
 */
import { join } from 'node:path';
import { RemoteObject } from '@seatlog/load-tests/instruments';
import { createVenue, defaultSettings, startGenerator } from '@seatlog/load-tests';
import type { Peer, SeenRequest } from './generator/peers-main.ts';
import { timed } from './runner/process-cpu.ts';
import { printReport, table, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { afterWarmUp, medians } from './runner/rounds.ts';

export interface GeneratorReport {
  readonly benchmark: 'generator';
  readonly rounds: number;
  readonly perSecond: number;
  readonly seatlogCpuMicros: number;
  readonly autocannonCpuMicros: number;
  readonly timesAutocannon: number;
}

const SECONDS = 2;
const CONNECTIONS = 100;
const PEER = join(import.meta.dirname, 'generator', 'peers-main.ts');
const { rounds, perSecond } = readArguments('generator');

async function microsPerOrder(pid: number, send: () => Promise<number>): Promise<number> {
  const { result: accepted, cpuMicros } = await timed([pid], send);
  return cpuMicros / accepted;
}

await using shop = new RemoteObject<Peer>(PEER);
await using peer = new RemoteObject<Peer>(PEER);
await using generator = startGenerator();
const url = await shop.call('listen');
const venue = createVenue('gala', (rounds + 1) * perSecond * SECONDS);
await generator.call('prepare', {
  settings: { ...defaultSettings, mix: 'pairs=0', connections: CONNECTIONS },
  bookingApiUrl: url,
  venues: { 'warm-up': venue, measurement: venue },
  sessions: 2000,
  seed: 1,
  reportsOrders: true,
});
const cannon = { url, connections: CONNECTIONS, overallRate: perSecond, amount: perSecond * SECONDS };
const offer = async (): Promise<number> =>
  (await generator.call('offer', 'measurement', perSecond, SECONDS)).counts.acked;
const measured = await afterWarmUp(rounds, async () => {
  const own = await microsPerOrder(generator.pid, offer);
  const request = (await shop.call('firstOrder')) as SeenRequest;
  const other = await microsPerOrder(peer.pid, () => peer.call('autocannon', cannon, request));
  return { seatlogCpuMicros: own, autocannonCpuMicros: other, timesAutocannon: own / other };
});
const report: GeneratorReport = { benchmark: 'generator', rounds, perSecond, ...medians(measured) };
const rows = [
  ['', 'CPU µs'],
  ['seatlog load', report.seatlogCpuMicros.toFixed(1)],
  ['autocannon', report.autocannonCpuMicros.toFixed(1)],
];
const title = `POST of an order with one seat, medians of ${rounds} rounds at ${perSecond} per second`;
printReport([title, table(rows), `${times(report.timesAutocannon)} by CPU`].join('\n'), report);
