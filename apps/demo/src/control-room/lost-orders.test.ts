import { expect, it } from 'vitest';
import { LostOrders, type LossSources } from './lost-orders.ts';

it('L13: calls an order lost only once the workers have read past it, and takes that back if it arrives', async () => {
  const topic = 'reservation-events';
  const recorded = new Set(['kept']);
  let committed = 4;
  const losses = new LostOrders({
    admin: {
      describeTopics: async () => [{ partitions: [{ isr: [1, 2] }] }],
      listOffsets: async () => [{ offset: 5 }],
      fetchOffsets: async () => [{ topic, partition: 0, offset: committed }],
    },
    bookings: { findRecordedOrders: async () => recorded, findSeats: async () => new Map() },
  } as unknown as LossSources);
  const check = async (...absentBrokers: string[]) => {
    await losses.check(Infinity, absentBrokers);
    return losses.all.map(({ orderId }) => orderId);
  };
  const order = (orderId: string, ageMs: number) => ({ orderId, acceptedAt: Date.now() - ageMs, seatIds: [] });
  losses.add([order('kept', 9000), order('missing', 9000), order('recent', 0)]);
  expect(await check()).toEqual([]);
  committed = 5;
  expect(await check('broker-3')).toEqual(['missing']);
  recorded.add('missing');
  expect(await check()).toEqual([]);
  losses.add([order('above-the-high-watermark', 9000)]);
  expect(await check('broker-2')).toEqual([]);
});
