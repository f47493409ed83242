import { describe, expect, it } from 'vitest';
import { defaultSettings, type Settings } from '../../run/plan/settings.ts';
import { factsOf } from '@seatlog/audit/testing';
import { saleVerdict } from './sale-verdict.ts';

const sound = factsOf({
  seatCount: 2,
  actions: [{ type: 'buy', buyer: 1, seats: [1, 2], ignoresLocks: false, repeated: false }],
  turns: [0],
});
const withoutEvents = { ...sound, log: { ...sound.log, reservationEvents: [] } };

describe('the verdict of a sale', () => {
  it('counts an order once that is missing in both the log and the database', () => {
    const facts = { ...withoutEvents, locks: [], database: { ...sound.database, orders: [], reservations: [] } };
    expect(saleVerdict(facts, defaultSettings).verdict.lost).toMatchObject({ found: 1, examined: 1, expected: 'none' });
  });

  it('calls an order lost that the shop has rejected after the log lost it, but not one that has its ticket', () => {
    const logLosses = [{ topic: 'reservation-events', noticedAt: new Date(0), isRepaired: true }];
    const lostWith = (reservations: typeof sound.database.reservations) =>
      saleVerdict({ ...withoutEvents, database: { ...sound.database, reservations, logLosses } }, defaultSettings)
        .lostOrderIds;
    const { orders, reservations } = sound.database;
    const rejected = reservations.map((row) => ({ ...row, status: 'REJECTED', reason: 'INCOMPLETE' }) as const);
    expect(lostWith(rejected)).toEqual(new Set([orders[0]?.orderId]));
    expect(lostWith(reservations)).toEqual(new Set());
  });

  const withoutRows = { ...sound, locks: [], database: { ...sound.database, orders: [], reservations: [] } };
  const readUpTo = (nextOffset: number) => ({
    ...withoutRows,
    lags: sound.log.reservationEvents.map(({ partition }) => {
      return { group: 'db-writer', topic: 'reservation-events', partition, lag: nextOffset === 0 ? 1 : 0, nextOffset };
    }),
  });

  it('L3 calls an order waiting, and not lost, if it is in the log and no worker has read it', () => {
    expect(saleVerdict(readUpTo(0), defaultSettings)).toMatchObject({
      verdict: { lost: { found: 0 } },
      unfinished: { waiting: 1 },
      violations: ['1 order is in the log and still waiting for a worker.'],
    });
  });

  it('fails if a worker has read an order without storing it, but does not call it lost', () => {
    expect(saleVerdict(readUpTo(9), defaultSettings)).toMatchObject({
      verdict: { lost: { found: 0 } },
      unfinished: { waiting: 0 },
      violations: expect.arrayContaining([expect.stringContaining('the database has no row')]),
    });
  });

  it('reports the other rules of the audit as violations', () => {
    expect(saleVerdict(sound, defaultSettings).violations).toEqual([]);
    expect(saleVerdict({ ...sound, locks: [] }, defaultSettings).violations).toEqual([
      expect.stringMatching(/^redis-differs: .*, and 1 more$/),
    ]);
  });

  it.each([
    ['outcome_unknown', false],
    ['declined', true],
  ])('P4: a refund that has failed as %s fails the sale: %s', (failure, fails) => {
    const reference = 'pi_sim_0';
    const orders = sound.database.orders.map((order) => ({ ...order, paymentReference: reference }));
    const refund = { refundId: 'r', seatIds: [], amount: 1, retries: 0, failuresSeen: 0, since: 1, failure };
    const payments = [{ orderId: '', reference, isDue: false, refunds: [{ ...refund, status: 'FAILED' as const }] }];
    const provider = { asked: ['simulator'], notAsked: [], payments: [], orphansBefore: 0 } as const;
    const facts = { ...sound, database: { ...sound.database, orders, payments }, provider };
    expect(saleVerdict(facts, defaultSettings).violations.join().includes('money-differs')).toBe(fails);
  });

  it('expects no events with mode=sync', () => {
    expect(saleVerdict(withoutEvents, { ...defaultSettings, mode: 'sync' })).toMatchObject({
      verdict: { lost: { found: 0 } },
      violations: [],
    });
    expect(saleVerdict(withoutEvents, defaultSettings).verdict.lost?.found).toBe(1);
  });

  it.each<[Settings['acks'], string, string]>([
    ['all', 'kill-leader', 'none'],
    ['1', 'kill-worker', 'none'],
    ['1', 'slow-followers+kill-leader', 'possible'],
    ['0', 'kill:broker-1', 'possible'],
  ])('with acks=%s and %s expects as loss: %s', (acks, fault, expected) => {
    expect(saleVerdict(sound, { ...defaultSettings, acks, fault }).verdict.lost?.expected).toBe(expected);
  });
});
