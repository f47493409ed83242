import { waitingRoom } from '@seatlog/booking';
import { createClient } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { expect, it } from 'vitest';
import { type ApiFixture, apiFixture, EVENT, get, sessionHeader } from '../testing/api-fixture.ts';
import { QueueRetentionService } from './queue-retention.service.ts';

const DAY_MS = 24 * 3_600_000;
const OPERATOR_SECRET = 'operator'.repeat(4);

const send = async ({ app }: ApiFixture, buyer: string, method: 'PUT' | 'DELETE') =>
  app.inject({ method, url: `/waiting-room/${EVENT}/place`, headers: sessionHeader(buyer) });
const join = async (api: ApiFixture, buyer: string) => (await send(api, buyer, 'PUT')).json();

it('Q12: keeps a setting of weeks ago and every place, also when it is lifted, and deletes only closed queues', async () => {
  await using cluster = await createTestCluster({ listen: true, topics: [{ name: waitingRoom.name, partitions: 1 }] });
  const BROKERS = cluster.bootstrapServers;
  await using client = createClient({ brokers: BROKERS });
  const [closedId, queueId] = [Date.now() - 30 * DAY_MS, Date.now() - 21 * DAY_MS];
  for (const value of [
    { type: 'Opened', eventId: EVENT, queueId: closedId, at: closedId, draw: null },
    { type: 'Closed', eventId: EVENT, queueId: closedId, at: closedId },
    { type: 'Opened', eventId: EVENT, queueId, at: queueId, draw: null, control: { isPaused: false, maxPace: 7 } },
  ] as const)
    await client.producer().send({ topic: waitingRoom, key: EVENT, value, timestamp: value.at });
  const offset = async (end: 'earliest' | 'latest') =>
    (await client.admin().listOffsets([{ topic: waitingRoom.name, partition: 0 }], end))[0]!.offset;
  const deleteOldRecords = ({ app }: ApiFixture) =>
    app.get(QueueRetentionService).deleteOldRecords(Date.now() + 2 * DAY_MS, AbortSignal.timeout(60_000));
  const configuration = { BROKERS, OPERATOR_SECRET, WAITING_ROOM: 'auto', WAITING_ROOM_MAX_SHOPPERS: 1 } as const;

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
  expect(await offset('earliest')).toBe(await offset('latest'));
});
