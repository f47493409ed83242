import { setImmediate as nextTurn } from 'node:timers/promises';
import { created, databaseFixture, orderOf, until } from '@seatlog/booking-database/testing';
import { createLogger, Progress } from '@seatlog/service';
import { Shutdown } from '@seatlog/service/nest';
import { expect, it, vi } from 'vitest';
import { RelayService } from './relay.service.ts';

const logger = createLogger({ service: 'test', level: 'silent' });
const configuration = {
  POLL_INTERVAL_MS: 3_600_000,
  // Nothing listens there, so the loop gets no notifications.
  DATABASE_URL: 'postgres://127.0.0.1:1/seatlog',
};

it('T6: relays without a pause while batches are full, then waits for a notification', async () => {
  const counts = [10, 10, 3, 1];
  const relayed: number[] = [];
  const relayBatch = async () => {
    const count = counts.shift() ?? 0;
    relayed.push(count);
    return { claimed: count, isFull: count === 10 };
  };
  const relay = new RelayService(
    {
      relayBatch,
      isEmpty: async () => false,
      finish: async () => {},
      hasMessagesInFlight: false,
      progress: new Progress(''),
    },
    new Shutdown(logger),
    configuration,
    logger,
  );
  relay.onApplicationBootstrap();
  await expect.poll(() => relayed).toHaveLength(3);
  for (let turn = 0; turn < 10; turn += 1) await nextTurn();
  expect(relayed).toEqual([10, 10, 3]);
  relay.wake();
  await expect.poll(() => relayed).toEqual([10, 10, 3, 1]);
  await relay.onApplicationShutdown();
});

it('T6: does not wait for a long poll interval while messages are in flight', async () => {
  const relayBatch = vi.fn(async () => ({ claimed: 0, isFull: false }));
  const relay = new RelayService(
    {
      relayBatch,
      isEmpty: async () => false,
      finish: async () => {},
      hasMessagesInFlight: true,
      progress: new Progress(''),
    },
    new Shutdown(logger),
    configuration,
    logger,
  );
  relay.onApplicationBootstrap();
  await using _ = { [Symbol.asyncDispose]: () => relay.onApplicationShutdown() };
  await until(async () => relayBatch.mock.calls.length > 1);
});

it('T6: is woken by the first order after the outbox has been empty for a while', async () => {
  await using fixture = await databaseFixture();
  const isEmpty = vi.fn(async () => true);
  const relay = new RelayService(
    { relayBatch: vi.fn(), isEmpty, finish: async () => {}, hasMessagesInFlight: false, progress: new Progress('') },
    new Shutdown(logger),
    { POLL_INTERVAL_MS: 5, DATABASE_URL: fixture.url },
    logger,
  );
  const wake = vi.spyOn(relay, 'wake');
  relay.onApplicationBootstrap();
  await using _ = { [Symbol.asyncDispose]: () => relay.onApplicationShutdown() };
  // The listener wakes the relay once when it has connected.
  await expect.poll(() => wake).toHaveBeenCalledOnce();
  await expect.poll(() => isEmpty.mock.calls.length).toBeGreaterThan(13);
  await fixture.apply(...created(orderOf('ann', 1, 1)));
  await expect.poll(() => wake).toHaveBeenCalledTimes(2);
});

it('T6: shuts down only after its last batch has ended, and the messages in flight are finished', async () => {
  const steps: string[] = [];
  const slowly = async (step: string) => {
    for (let turn = 0; turn < 10; turn += 1) await nextTurn();
    steps.push(step);
  };
  const relayBatch = () => slowly('batch').then(() => ({ claimed: 1, isFull: false }));
  const finish = () => slowly(`finish after ${steps.join()}`);
  const outbox = {
    relayBatch,
    isEmpty: async () => false,
    finish,
    hasMessagesInFlight: false,
    progress: new Progress(''),
  };
  const relay = new RelayService(outbox, new Shutdown(logger), configuration, logger);
  relay.onApplicationBootstrap();
  await relay.onApplicationShutdown();
  expect(steps).toEqual(['batch', 'finish after batch']);
});
