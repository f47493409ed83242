/** Adds to a running demo what an upgrade can meet: a dead letter, a queue, and work that each service has left undone. */
import { refundEvents, reservationEvents } from '@seatlog/booking';
import type { KafkaClient } from '@seatlog/kafka-client';
import { query, until } from '@seatlog/local-stack';
import type { RunningStack } from '@seatlog/ticketing-stack';
import type { Expected } from './archive.ts';
import { EVENT, newSession, orderOf, placeOrder, send, untilStatus } from './shop-requests.ts';

/** Services that are stopped with SIGSTOP. */
export const PAUSED_SERVICES = ['fulfilment', 'outbox-relay', 'reservation-worker'] as const;
const QUEUED_BUYERS = 5;

export async function leaveUnfinishedSale(
  { endpoints, processes }: RunningStack,
  client: KafkaClient,
): Promise<Pick<Expected, 'accepted' | 'statuses'>> {
  const { bookingApiUrl: api, databaseUrl } = endpoints;
  const count = async (table: string) => (await query(databaseUrl, `SELECT FROM ${table}`)).rowCount;
  const { rows } = await query(
    databaseUrl,
    `SELECT id FROM seats WHERE event_id = '${EVENT}' AND id NOT IN (SELECT seat_id FROM reservations) ORDER BY id`,
  );
  const free = rows.map(({ id }) => String(id));
  const statuses: Record<string, string> = {};
  const buy = async (userId: string) => {
    const request = await orderOf(api, userId, free.splice(0, 2));
    const { status, body } = await placeOrder(api, request);
    if (status !== 202) throw new Error(`An order got ${status}: ${JSON.stringify(body)}`);
    const url = String(body['statusUrl']);
    statuses[url] = 'CONFIRMED';
    return { request, response: body, url };
  };

  const { request, response } = await buy('keeps');
  const toCancel = [];
  for (const service of PAUSED_SERVICES) toCancel.push({ service, ...(await buy(`before-${service}`)) });
  for (const url of Object.keys(statuses)) await untilStatus(api + url, 'CONFIRMED');
  const parked = (await count('parked_records')) ?? 0;
  await client.producer().send({ topic: reservationEvents.name, key: free.pop() ?? '', value: 'not JSON' });
  await until('a dead letter', async () => (await count('parked_records')) === parked + 1);
  await openQueue(api);
  for (const { service, url } of toCancel) {
    process.kill(pidOf(processes, service), 'SIGSTOP');
    await send(api + url, 'DELETE');
    statuses[url] = 'CANCELLED';
    if (service !== 'reservation-worker') await untilStatus(api + url, 'CANCELLED');
    if (service === 'fulfilment') await until('an empty outbox', async () => (await count('outbox')) === 0);
  }
  await buy('unprocessed');
  return { accepted: { request, response }, statuses };
}

/** Releases before 0.9.0 park only the records of `reservation-events`. */
export async function parkForeignRecord(databaseUrl: string, client: KafkaClient): Promise<void> {
  await client.producer().send({ topic: refundEvents.name, key: 'foreign', value: '{"hello":"world"}' });
  await until('a parked record', async () => (await query(databaseUrl, 'SELECT FROM parked_records')).rowCount === 1);
}

export function pidOf(processes: RunningStack['processes'], service: string): number {
  const [, pid] = Object.entries(processes).find(([name]) => name.startsWith(service)) ?? [];
  if (pid === undefined) throw new Error(`The demo has no process ${service}`);
  return pid;
}

/** Sends visitors to the second event until some wait in its queue. Does nothing if there is no waiting room. */
async function openQueue(api: string): Promise<void> {
  let queued = 0;
  const visit = async (): Promise<boolean> => {
    const headers = await newSession(api);
    const { status, body } = await send(`${api}/waiting-room/string-quartets/place`, 'PUT', { headers });
    if (typeof body['number'] === 'number') queued += 1;
    return status === 404 || queued === QUEUED_BUYERS;
  };
  await until('a queue', visit, { intervalMs: 1 });
}
