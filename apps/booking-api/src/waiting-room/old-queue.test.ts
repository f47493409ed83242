import { hash } from 'node:crypto';
import { waitingRoom } from '@seatlog/booking';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { expect, it } from 'vitest';
import { type ApiFixture, apiFixture, EVENT, get, sessionHeader } from '../testing/api-fixture.ts';
import { QueueLogService } from './queue-log.service.ts';
import { QueueRetentionService } from './queue-retention.service.ts';

const DAY_MS = 24 * 3_600_000;
const OPERATOR_SECRET = 'operator'.repeat(4);

const sessionOf = (buyer: string) => hash('sha256', buyer, 'base64url').slice(0, 22);
const send = async ({ app }: ApiFixture, buyer: string, method: 'PUT' | 'DELETE') =>
  app.inject({ method, url: `/waiting-room/${EVENT}/place`, headers: sessionHeader(buyer) });
const join = async (api: ApiFixture, buyer: string) => (await send(api, buyer, 'PUT')).json();

it('Q12: keeps a setting of weeks ago and every place, also when it is lifted, and deletes only closed queues', {
  tags: 'long',
}, async () => {
  await using cluster = await createTestCluster({ listen: true, topics: [{ name: waitingRoom.name, partitions: 1 }] });
  const BROKERS = cluster.bootstrapServers;
  await using client = createClient({ brokers: BROKERS });
  const [closedId, queueId] = [Date.now() - 30 * DAY_MS, Date.now() - 21 * DAY_MS];
  for (const value of [
    { type: 'Opened', eventId: EVENT, queueId: closedId, at: closedId, draw: null },
    { type: 'Closed', eventId: EVENT, queueId: closedId, at: closedId },
    { type: 'Opened', eventId: EVENT, queueId, at: queueId, draw: null, control: { isPaused: false, maxPace: 7 } },
    { type: 'Joined', eventId: EVENT, queueId, at: Date.now(), sessionId: sessionOf('ann') },
    { type: 'Joined', eventId: EVENT, queueId, at: Date.now(), sessionId: sessionOf('bob') },
  ] as const)
    await client.producer().send({ topic: waitingRoom, key: EVENT, value, timestamp: value.at });
  const offset = async (end: 'earliest' | 'latest') =>
    (await client.admin().listOffsets([{ topic: waitingRoom.name, partition: 0 }], end))[0]!.offset;
  const deleteOldRecords = ({ app }: ApiFixture) =>
    app.get(QueueRetentionService).deleteOldRecords(Date.now() + 2 * DAY_MS, AbortSignal.timeout(60_000));
  const configuration = {
    BROKERS,
    OPERATOR_SECRET,
    WAITING_ROOM: 'auto',
    WAITING_ROOM_THRESHOLD: 500,
    WAITING_ROOM_MAX_SHOPPERS: 1,
  } as const;

  {
    await using first = await apiFixture({ configuration });
    await expect.poll(() => join(first, 'ann')).toMatchObject({ state: 'admitted', number: 1, queue: { queueId } });
    for (const buyer of ['bob', 'cy']) await join(first, buyer);
    await deleteOldRecords(first);
    expect(await offset('earliest')).toBe(2);
  }

  await using second = await apiFixture({ configuration });
  await expect.poll(() => join(second, 'cy')).toMatchObject({ state: 'waiting', number: 3 });
  const admission = { url: `/events/${EVENT}/admission`, headers: { authorization: `Bearer ${OPERATOR_SECRET}` } };
  expect((await second.app.inject(admission)).json()).toMatchObject({ maxPace: 7 });
  await second.app.inject({ ...admission, method: 'POST', payload: { maxPace: null } });
  await send(second, 'ann', 'DELETE');
  await expect.poll(() => join(second, 'bob')).toMatchObject({ state: 'admitted', number: 2, queue: { queueId } });

  for (const buyer of ['cy', 'bob']) await send(second, buyer, 'DELETE');
  await expect.poll(async () => (await get(second.app, `/waiting-room/${EVENT}`)).body['phase']).toBe('off');
  await deleteOldRecords(second);
  // Only the repetition of the lifted setting is left.
  expect(await offset('earliest')).toBe((await offset('latest'))! - 1);
});

it('Q12: keeps the setting and the open queue of events that this process does not know', async () => {
  await using cluster = await createTestCluster({ listen: true, topics: [{ name: waitingRoom.name, partitions: 1 }] });
  const BROKERS = cluster.bootstrapServers;
  await using client = createClient({ brokers: BROKERS });
  const weeksAgo = Date.now() - 21 * DAY_MS;
  const open = { eventId: 'open', queueId: Date.now() - 3 * DAY_MS };
  for (const value of [
    { type: 'Controlled', eventId: 'paused', queueId: 0, at: weeksAgo, control: { isPaused: true } },
    { type: 'Opened', eventId: 'deserted', queueId: weeksAgo, at: weeksAgo, draw: null },
    { type: 'Opened', ...open, at: open.queueId, draw: null },
    { type: 'Joined', ...open, at: Date.now(), sessionId: 'ann' },
  ] as const)
    await client.producer().send({ topic: waitingRoom, key: value.eventId, value, timestamp: value.at });
  const configuration = { BROKERS, WAITING_ROOM: 'auto' } as const;
  const roomsOf = ({ app }: ApiFixture) => app.get(QueueLogService).rooms;

  await using first = await apiFixture({ configuration });
  await expect.poll(() => [...roomsOf(first).queues.keys()]).toEqual(['open']);
  await first.app.get(QueueRetentionService).deleteOldRecords(Date.now(), AbortSignal.timeout(60_000));
  const partition = { topic: waitingRoom.name, partition: 0 };
  expect(await client.admin().listOffsets([partition], 'earliest')).toMatchObject([{ offset: 2 }]);

  await using second = await apiFixture({ configuration });
  await expect.poll(() => roomsOf(second).queues.get('open')?.places).toBe(1);
  expect(roomsOf(second).of('paused').setting.control.isPaused).toBe(true);
});

it('Q12: deletes nothing while a queue is open if the search by time finds no record', async () => {
  await using cluster = await createTestCluster({ listen: true, topics: [{ name: waitingRoom.name, partitions: 1 }] });
  const BROKERS = cluster.bootstrapServers;
  await using client = createClient({ brokers: BROKERS });
  const value = { type: 'Opened', eventId: 'open', queueId: Date.now(), at: Date.now(), draw: null } as const;
  await client.producer().send({ topic: waitingRoom, key: 'open', value, timestamp: Date.now() - 3 * DAY_MS });
  await using api = await apiFixture({ configuration: { BROKERS, WAITING_ROOM: 'auto' } });
  await expect.poll(() => api.app.get(QueueLogService).isLoaded).toBe(true);
  await api.app.get(QueueRetentionService).deleteOldRecords(Date.now(), AbortSignal.timeout(60_000));
  const partition = { topic: waitingRoom.name, partition: 0 };
  expect(await client.admin().listOffsets([partition], 'earliest')).toMatchObject([{ offset: 0 }]);
});
