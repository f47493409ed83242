import { expect, it } from 'vitest';
import { AcksHistory } from '@seatlog/load-tests';
import { LostOrders, type LossSources } from './lost-orders.ts';
import { describeBuyers, describeOrders } from './spike-outcome.ts';
import { Tickets } from './tickets.ts';

const order = (orderId: string, ageMs: number) => ({
  orderId,
  eventId: 'gala',
  eventName: 'Gala',
  acceptedAt: Date.now() - ageMs,
  seatIds: [],
});

it('L13: calls an order lost only if the log lacks it, however far the workers are behind, and takes that back', async () => {
  const log = ['stored', 'waiting'];
  const losses = new LostOrders({
    readUnread: async () => ({ ranges: [{ partition: 0, from: 1, to: log.length }], inSync: [1, 2] }),
    readOrderIds: async (ranges) => ranges.flatMap(({ from, to }) => log.slice(from, to)),
    acksOf: () => '1',
    orderRepository: { findRecordedOrders: async () => new Set(['stored']) },
    catalogue: { findSeats: async () => new Map() },
  } satisfies Partial<LossSources> as unknown as LossSources);
  const check = async (...absentBrokers: string[]) => {
    await losses.check(Infinity, absentBrokers);
    return losses.all.map(({ orderId, acks }) => `${orderId} ${acks}`);
  };
  losses.add([order('stored', 9000), order('waiting', 9000), order('missing', 9000), order('recent', 0)]);
  expect(await check('broker-3')).toEqual(['missing 1']);
  log.push('missing', 'recent');
  expect(await check()).toEqual([]);
  losses.add([order('above-the-high-watermark', 9000)]);
  expect(await check('broker-2')).toEqual([]);
});

it('L13: forgets the losses of one event, and keeps those of the others', async () => {
  const losses = new LostOrders({
    readUnread: async () => ({ ranges: [], inSync: [] }),
    readOrderIds: async () => [],
    acksOf: () => '1',
    orderRepository: { findRecordedOrders: async () => new Set() },
    catalogue: { findSeats: async () => new Map() },
  } satisfies Partial<LossSources> as unknown as LossSources);
  losses.add([order('of-gala', 9000), { ...order('of-club', 9000), eventId: 'club' }]);
  await losses.check(Infinity, []);
  expect(losses.forget((eventId) => eventId === 'club')).toEqual(['of-club']);
  expect(losses.all).toMatchObject([{ orderId: 'of-gala', eventName: 'Gala' }]);
});

it('L13: knows the acks of an order after they have been switched', () => {
  const acks = new AcksHistory();
  acks.record('all', 0, 10);
  acks.record('1', 1000, 1010);
  acks.record('1', 2000, 2010);
  acks.record('all', 5000, 5010);
  expect(acks.between(500, 600)).toEqual(['all']);
  expect(acks.between(4000, 4100)).toEqual(['1']);
  expect(acks.between(5005, 5020)).toEqual(['1', 'all']);
  expect(acks.between(5011, 5020)).toEqual(['all']);
});

it('L13: tells lost orders from waiting ones, and from those that are not checked', () => {
  const none = { accepted: 50, lost: [], waiting: 0, unchecked: 0 };
  expect(describeOrders({ ...none, waiting: 50 })).toBe('50 orders are waiting in the log for a worker. None is lost.');
  expect(describeOrders({ ...none, unchecked: 1 })).toBe('1 order is not confirmed yet.');
  expect(describeOrders({ ...none, lost: [{ acks: '1' }] })).toBe('1 order was accepted with acks=1 and then lost.');
  expect(describeOrders(none)).toMatch(/50 accepted orders are decided, and none is lost/);
});

it('L11: counts each buyer of a spike once', () => {
  expect(describeBuyers({ arrived: 400, accepted: 124, turnedAway: 1 })).toBe(
    'Of 400 buyers, 124 have an accepted order, 1 was turned away, and 275 have failed.',
  );
  expect(describeBuyers({ arrived: 40, accepted: 38, turnedAway: null })).toMatch(/38 have .*, and 2 have none\.$/);
});

it('L10: counts the tickets of each second, their wait and the backlog, and zero while the workers stand still', async () => {
  let decided: { orderId: string; at: number; isConfirmed: boolean }[] = [];
  const tickets = new Tickets(
    async (orderIds) => decided.filter(({ orderId }) => orderIds.includes(orderId)),
    (orderId) => orderId === 'lost',
  );
  await tickets.check(1000, false);
  tickets.add(['a', 'b', 'c', 'lost'].map((orderId) => ({ orderId, acceptedAt: 1200 })));
  await tickets.check(3000, true);
  decided = [
    { orderId: 'a', at: 3700, isConfirmed: true },
    { orderId: 'b', at: 3700, isConfirmed: false },
  ];
  await tickets.check(4000, true);
  await tickets.check(4000, true);
  expect(tickets.seconds.slice(-2)).toEqual([
    { at: 3000, confirmed: 0, waitMs: null, backlog: 3, oldestMs: 1800 },
    { at: 4000, confirmed: 1, waitMs: 2500, backlog: 1, oldestMs: 2800 },
  ]);
  expect(tickets.undecided.map(({ orderId }) => orderId)).toEqual(['c', 'lost']);
});
