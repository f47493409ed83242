/** The periodic searches in virtual time. */
import type { DuePayment, PaymentRepository } from '@seatlog/booking-database';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import type { PaymentGateway, ProviderPayment } from '@seatlog/payments';
import { GroupOffsets } from '@seatlog/recovery';
import { BackgroundLoop, Counter, createLogger } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { describe, expect, it, vi } from 'vitest';
import { sampleProviderPayment, unusedClient } from '../testing/samples.ts';
import { OrphansService } from './orphans.service.ts';
import { ProviderChangesService } from './provider-changes.service.ts';
import { ReconciliationService } from './reconciliation.service.ts';

const { pass } = useVirtualTime();
const logger = createLogger({ service: 'test', level: 'silent' });
const { signal } = new AbortController();
const [MINUTE, DAY] = [60_000, 86_400_000];
const CHANGE = { reference: 'pi', id: 're', status: 'failed' } as const;
const NOW = 1000 * DAY;

it('T15, P15: searches nothing during a replay, and then each thing at its interval', async () => {
  const due = ['a', 'b'];
  const cancellations = {
    findOrdersOfCancelledEvents: vi.fn(async ({ since }: { since: Date }) =>
      since.getTime() === 0 ? due.slice(0, 1) : [],
    ),
    cancelOrders: vi.fn(async () => due.splice(0, 1)),
  };
  const wake = vi.fn().mockResolvedValue({ count: 0, next: 'next' });
  const [isCurrent, orphans, changes] = [vi.fn().mockResolvedValue(false), vi.fn(), vi.fn()];
  const settings = { PARTITION_KEY: 'seat', PAYMENT_RECONCILE_INTERVAL_MS: MINUTE } as const;
  const service = new ReconciliationService(
    cancellations,
    { wakeUnsettledCurrentPayments: wake, readAgreedTime: async () => NOW },
    { isCurrent, replayId: null },
    { sweep: orphans },
    { sweep: changes, startOver() {} },
    { settledAt: performance.now() },
    new Shutdown(logger),
    settings,
    logger,
  );
  const counts = () => [cancellations.cancelOrders, wake, orphans, changes].map(({ mock }) => mock.calls.length);
  service.onApplicationBootstrap();
  await pass(5 * MINUTE + 1);
  const stall = BackgroundLoop.sources.find(({ name }) => name === 'orphans')?.stall();
  expect([counts(), stall?.reason]).toEqual([[0, 0, 0, 0], 'it waits for the replay of the log']);
  expect(stall?.code).toBe('AWAITS_REPLAY');
  isCurrent.mockResolvedValue(true);
  changes.mockRejectedValueOnce(new Error('down'));
  await pass(9999);
  expect(counts()).toEqual([2, 1, 1, 2]);
  expect(cancellations.cancelOrders).toHaveBeenLastCalledWith(['b'], 'EVENT_CANCELLED', 'seat');
  expect(cancellations.findOrdersOfCancelledEvents.mock.lastCall).toMatchObject([
    { since: new Date(Date.now() - 2 * MINUTE) },
  ]);
  const info = vi.spyOn(logger, 'info');
  await pass(MINUTE);
  expect([counts(), wake.mock.lastCall?.[0].after, info.mock.calls]).toEqual([[2, 2, 2, 3], 'next', []]);
  const daysBack = wake.mock.calls.map(([{ changedSince }]) => Math.round((Date.now() - changedSince) / 86_400_000));
  expect(daysBack).toEqual([30, 1]);
  // The last search of the first hour is at 59:05. Without a payment, the next one follows an hour later.
  await pass(112 * MINUTE);
  orphans.mockClear();
  await pass(MINUTE);
  await service.onModuleDestroy();
  await pass(120 * MINUTE);
  expect(orphans).toHaveBeenCalledOnce();
});

it('T15: searches the provider completely, and at once, after a replay', async () => {
  const [watch, changes] = [
    { isCurrent: async () => true, replayId: 'first' },
    { sweep: vi.fn(), startOver: vi.fn() },
  ];
  const service = new ReconciliationService(
    { findOrdersOfCancelledEvents: async () => [], cancelOrders: async () => [] },
    { wakeUnsettledCurrentPayments: async () => ({ count: 0, next: '' }), readAgreedTime: async () => NOW },
    watch,
    { sweep: vi.fn() },
    changes,
    { settledAt: -Infinity },
    new Shutdown(logger),
    { PARTITION_KEY: 'seat', PAYMENT_RECONCILE_INTERVAL_MS: 5 * MINUTE },
    logger,
  );
  service.onApplicationBootstrap();
  await pass(MINUTE);
  watch.replayId = 'second';
  await pass(6000);
  await service.onModuleDestroy();
  expect([changes.startOver.mock.calls.length, changes.sweep.mock.calls.length]).toEqual([1, 2]);
});

describe('the search for authorizations without an order', () => {
  const asOrphans = (part: readonly DuePayment[], isParked = false) => part.map((each) => ({ ...each, isParked }));

  function searchOf(...open: Partial<ProviderPayment>[]) {
    const fields = {
      orderId: '0a5fd7de-6f5c-4b0e-9c57-3f1d2c4b5a69',
      createdAt: NOW - MINUTE,
    };
    const list = vi.fn<PaymentGateway['list']>(async function* () {
      yield* open.map((each, at) => sampleProviderPayment({ ...fields, reference: `${at}`, ...each }));
    });
    const woken: string[] = [];
    const payments = {
      readShopIds: vi.fn(async () => ['ours']),
      findOrphans: vi.fn<PaymentRepository['findOrphans']>(async (part) => asOrphans(part)),
      wakePayments: async (part: readonly DuePayment[]) => void woken.push(...part.map(({ reference }) => reference)),
    };
    vi.spyOn(GroupOffsets.prototype, 'endOffsets').mockResolvedValue(new Map());
    const hasReached = vi.spyOn(GroupOffsets.prototype, 'hasReached').mockResolvedValue(true);
    const orphans = new Counter({ name: 'orphans', help: 'Orphans', registers: [] });
    const [isCurrent, inc] = [vi.fn(async () => true), vi.spyOn(orphans, 'inc')];
    const settings = { PAYMENT_ORPHAN_AGE_MS: MINUTE, WORKER_GROUP: 'workers' };
    const service = new OrphansService(
      payments,
      { isCurrent },
      { list },
      { orphans },
      unusedClient(),
      settings,
      logger,
    );
    const minutesListedNext = async () => (
      await service.sweep(NOW, signal), (NOW - Number(list.mock.lastCall?.[0]?.from)) / MINUTE
    );
    return { service, list, woken, payments, hasReached, isCurrent, inc, minutesListedNext };
  }

  it('P4: tells shops with the same event apart, and waits until a rebuilt database knows its own', async () => {
    const old = { createdAt: NOW - 60 * MINUTE };
    const { woken, payments, minutesListedNext } = searchOf(
      {},
      { shopId: 'ours', ...old },
      { shopId: 'theirs', ...old },
    );
    payments.readShopIds.mockResolvedValueOnce([]);
    await minutesListedNext();
    expect(woken.splice(0)).toEqual(['0']);
    expect([await minutesListedNext(), woken]).toEqual([62, ['0', '1']]);
    expect(await minutesListedNext()).toBe(3);
  });

  it("P4: leaves another shop's payments alone, and gives a buyer 15 minutes for 3-D Secure", async () => {
    const challenged = (ageMs: number) => ({ status: 'action-required', createdAt: NOW - ageMs }) as const;
    const foreign = [{ orderId: null }, { eventId: null }, { orderId: '17' }];
    const { list, woken, inc, minutesListedNext } = searchOf(
      {},
      challenged(15 * MINUTE + 1),
      challenged(15 * MINUTE),
      ...foreign,
    );
    await minutesListedNext();
    expect(list).toHaveBeenCalledWith({ from: NOW - 8 * DAY, to: NOW - MINUTE, onlyOpen: true });
    expect([woken, inc.mock.calls]).toEqual([['0', '1'], [[2]]]);
    expect(await minutesListedNext()).toBe(17);
  });

  it('T34: lists everything again after the clock was ahead', async () => {
    const { service, minutesListedNext } = searchOf();
    await service.sweep(NOW + DAY, signal);
    expect([await minutesListedNext(), await minutesListedNext()]).toEqual([11_520, 3]);
  });

  it('P4: decides only after the workers have read the log, however long they take', async () => {
    const { service, woken, payments, hasReached, minutesListedNext } = searchOf({}, {});
    hasReached.mockResolvedValue(false);
    const sweep = service.sweep(NOW, signal);
    await pass(10 * MINUTE);
    payments.findOrphans.mockImplementation(async (part) => asOrphans(part.slice(1)));
    hasReached.mockResolvedValue(true);
    await Promise.all([sweep, pass(500)]);
    expect([woken.join(), await minutesListedNext()]).toEqual(['1', 3]);
  });

  it('T15, P4: cancels nothing during a replay, a shutdown, or for a parked order, and lists it again', async () => {
    const { service, woken, payments, isCurrent, minutesListedNext } = searchOf({});
    isCurrent.mockResolvedValueOnce(false);
    await expect(service.sweep(NOW, signal)).rejects.toThrow('behind the log');
    await expect(service.sweep(NOW, AbortSignal.abort())).rejects.toThrow('aborted');
    payments.findOrphans.mockImplementation(async (part) => asOrphans(part, true));
    expect([await minutesListedNext(), await minutesListedNext(), woken]).toEqual([11_520, 11_520, []]);
  });
});

it('P18: lists the new changes in each sweep, all of them after a pause per item, and keeps what it has found', async () => {
  const [recheck, since] = [vi.fn().mockResolvedValue(0), [] as number[]];
  let failure: Error | null = null;
  async function* listChanges(from: number) {
    since.push(from - NOW);
    yield* [CHANGE, null, null];
    if (failure !== null) throw failure;
  }
  const service = new ProviderChangesService(
    { recheckChangedPayments: recheck, recheckUnknownRefunds: async () => {} },
    { listChanges },
    logger,
  );
  await expect(service.sweep(NOW, AbortSignal.abort())).rejects.toThrow('aborted');
  for (const ms of [0, 299, 300]) await service.sweep(NOW + ms, signal);
  failure = new Error('no disputes');
  for (const ms of [400, 500]) await expect(service.sweep(NOW + ms, signal)).rejects.toBe(failure);
  expect(since).toEqual([-180 * DAY, -180 * DAY, -2 * MINUTE, 300 - 180 * DAY, 300 - 2 * MINUTE, 300 - 2 * MINUTE]);
  expect(recheck.mock.calls).toEqual(Array.from({ length: 5 }, () => [[CHANGE]]));
});

it('T34: lists all changes again after the clock was ahead', async () => {
  const listChanges = vi.fn(async function* (_from: number) {
    yield null;
  });
  const service = new ProviderChangesService(
    { recheckChangedPayments: async () => 0, recheckUnknownRefunds: async () => {} },
    { listChanges },
    logger,
  );
  for (const now of [NOW + DAY, NOW]) await service.sweep(now, signal);
  expect(listChanges).toHaveBeenLastCalledWith(NOW - 180 * DAY);
});
