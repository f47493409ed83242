/**
 * How the cost of an event grows with its hall.
 *
 * Imports a seat list with positions, restarts the services that load it, sells all seats over HTTP, and then watches
 * the back office as its page does.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { waitUntilIdle } from '@seatlog/audit';
import { MAX_SEATS_PER_ORDER } from '@seatlog/booking';
import { parseEvent } from '@seatlog/event-files';
import { putEventsOnSale } from '@seatlog/provisioning';
import { type Stack, startTicketing } from '@seatlog/ticketing-stack';
import { BookingApi, Buyer } from '@seatlog/shop-client';
import { cpuMsOf } from './runner/process-cpu.ts';
import { MIB, printReport, table, thousands, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { peakResidentBytes, residentBytes } from './runner/resident-memory.ts';
import { temporaryFolder } from './runner/temporary-folder.ts';

const EVENT = 'stadium';
const SEATS_PER_ROW = 40;
const ROWS_PER_SECTION = 25;
const SECTIONS_PER_TIER = 10;
const BUYERS = 8;
const SERVICES = ['booking-api', 'seat-projector', 'console'] as const;
const MAX_BACK_OFFICE_PERCENT = 10;
/** That of a service in docker-compose.yml. */
const MAX_MIB = 512;
const TIMEOUT_MS = 600_000;

const { seats: sizes, seconds } = readArguments('halls');

function readStadium(seats: number) {
  const lines = Array.from({ length: seats }, (_, index) => {
    const seat = index % SEATS_PER_ROW;
    const rows = Math.floor(index / SEATS_PER_ROW);
    const row = rows % ROWS_PER_SECTION;
    const section = Math.floor(rows / ROWS_PER_SECTION);
    const tier = Math.floor(section / SECTIONS_PER_TIER);
    const x = (section % SECTIONS_PER_TIER) * (SEATS_PER_ROW + 3) + seat;
    const y = tier * (ROWS_PER_SECTION + 3) + row;
    return `Block ${section + 1},${row + 1},${seat + 1},Tier ${tier + 1},${120 - 5 * tier},${x},${y}`;
  });
  const settings = { id: EVENT, name: 'Stadium', timeZone: 'UTC', startsAt: '2999-01-01 20:00', currency: 'EUR' };
  const text = JSON.stringify({ ...settings, plan: 'seats.csv', test: true, maxSeatsPerOrder: MAX_SEATS_PER_ORDER });
  const bytes = Buffer.from(['section,row,seat,category,price,x,y', ...lines].join('\n'));
  return parseEvent({ name: 'stadium.yaml', bytes: Buffer.from(text) }, (name) => ({ name, bytes }));
}

/** Unlike `until`, it fails at once if the service is down. */
async function untilServed(url: string, text = ''): Promise<void> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  for (;;) {
    const response = await fetch(url, { signal });
    if ((await response.text()).includes(text) && response.ok) return;
    await pause(250);
  }
}

async function sellAll({ endpoints }: Stack, seatIds: readonly string[]): Promise<void> {
  const api = new BookingApi(endpoints.bookingApiUrl, BUYERS);
  const buyer = new Buyer(api, null);
  let next = 0;
  const buy = async (_: unknown, index: number): Promise<void> => {
    while (next < seatIds.length) {
      const order = { eventId: EVENT, idempotencyKey: `key-${next}`, userId: `buyer-${index}`, card: 'good' } as const;
      const result = await buyer.reserve({ ...order, seatIds: seatIds.slice(next, (next += MAX_SEATS_PER_ORDER)) });
      if (result.type !== 'accepted') throw new Error(`An order failed: ${JSON.stringify(result)}`);
    }
  };
  await Promise.all(Array.from({ length: BUYERS }, buy));
  await api.close();
  await waitUntilIdle(endpoints, TIMEOUT_MS);
}

async function measure(seats: number) {
  await using resources = new AsyncDisposableStack();
  const dataDirectory = resources.use(temporaryFolder('halls')).path;
  const stack = resources.use(await startTicketing({ dataDirectory, events: [], seatMap: true, console: {} }));
  const { apps, bookingApiUrl, databaseUrl } = stack.endpoints;
  const pidOf = (name: string): number => stack.processes.get(name)?.pid ?? Number.NaN;

  const begin = performance.now();
  const event = readStadium(seats);
  await putEventsOnSale(databaseUrl, [event]);
  const importSeconds = (performance.now() - begin) / 1000;

  await Promise.all(SERVICES.map(async (name) => stack.processes.get(name)?.restart()));
  await untilServed(`${bookingApiUrl}/events/${EVENT}/seats?form=rows`);
  await untilServed(`${apps['seat-projector']}/halls/${EVENT}/snapshot`);
  await untilServed(`${apps['console']}/api/sale/${EVENT}`);
  const startCpuSeconds = cpuMsOf(SERVICES.map(pidOf)) / 1000;

  await sellAll(
    stack,
    event.hall.seats.map(({ seatId }) => seatId),
  );
  const sold = JSON.stringify({ log: seats, database: seats, lock: seats });
  await untilServed(`${apps['console']}/api/sale/${EVENT}`, sold);
  const cpuBefore = cpuMsOf([pidOf('console')]);
  const consoleBytes = await peakResidentBytes(pidOf('console'), async () => {
    const signal = AbortSignal.timeout(seconds * 1000);
    const { body, ok } = await fetch(`${apps['console']}/api/stream?watch=sale/${EVENT}&watch=audit`, { signal });
    if (!ok) throw new Error('The console refused the stream');
    await body
      ?.pipeTo(new WritableStream())
      .catch(() => signal.aborted || Promise.reject(new Error('The stream failed')));
  });
  return {
    seats,
    importSeconds,
    startCpuSeconds,
    apiMib: residentBytes(pidOf('booking-api')) / MIB,
    projectorMib: residentBytes(pidOf('seat-projector')) / MIB,
    consoleMib: consoleBytes / MIB,
    backOfficePercent: (cpuMsOf([pidOf('console')]) - cpuBefore) / 10 / seconds,
  };
}

const halls = await Array.fromAsync(sizes, measure);
const names = {
  seats: 'seats',
  importSeconds: 'import, s',
  startCpuSeconds: 'start of API, projector and console, CPU s',
  apiMib: 'API after the sale, MiB',
  projectorMib: 'projector after the sale, MiB',
  consoleMib: 'console at its peak, MiB',
  backOfficePercent: 'console with the back office open, % of a core',
} as const;
const rows = Object.entries(names).map(([key, name]) => {
  const figures = halls.map((hall) => hall[key as keyof typeof names]);
  const growth = times((figures.at(-1) ?? Number.NaN) / (figures[0] ?? Number.NaN));
  return [name, ...figures.map((figure) => (figure < 100 ? figure.toFixed(1) : thousands(figure))), growth];
});
printReport(
  `${table(rows)}\n  Limits: growth like that of the seats, ${MAX_BACK_OFFICE_PERCENT} % of a core, ${MAX_MIB} MiB.`,
  { halls },
);
