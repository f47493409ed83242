// @module-tag long
/** Faults that need exact timing. Processes are paused, emptied, disconnected or stopped at a certain point. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import type { PoolClient } from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { collectLog } from '@seatlog/audit';
import { Command } from '../../command.ts';
import { reportLogTails } from '../../log-tails.ts';
import { LOSERS, RunningSale } from './running-sale.ts';
import { type ProcessName, SaleStack } from './sale-stack.ts';
import type { Order } from '@seatlog/shop-client';
import { Shop } from './shop.ts';
import { restartVictim, kill, type Victim } from './victims.ts';

const ROUNDS_PER_SEAT = 3;
const MIN_SESSIONS = 4;
const TEST_OPTIONS = { timeout: 480_000 };
/** Maximum number of attempts to kill the worker at the right time. */
const MAX_KILLS = 20;

let stack: SaleStack;
beforeAll(async () => {
  stack = await SaleStack.start();
});
afterAll(() => stack?.[Symbol.asyncDispose]());
beforeEach(() => reportLogTails(() => stack.processes.values()));

/** Waits for all buyers when the test ends, even if it has failed. */
async function startSale(seed: number): Promise<RunningSale> {
  const sale = await RunningSale.start(stack, seed);
  onTestFinished(() => sale.finished);
  return sale;
}

async function killAndRestart(victim: Victim): Promise<void> {
  await kill(stack, victim);
  await restartVictim(stack, victim);
}

const pause = (name: ProcessName): void => void stack.process(name).kill('SIGSTOP');
const resume = (name: ProcessName): void => void stack.process(name).kill('SIGCONT');

/** Locks rows until `unlock` is called. Other statements that need these rows wait. */
async function lockRows(text: string, values: readonly unknown[]): Promise<PoolClient> {
  const connection = await stack.connection();
  await connection.query('BEGIN');
  await connection.query(text, [...values]);
  return connection;
}

async function unlock(connection: PoolClient): Promise<void> {
  await connection.query('ROLLBACK');
  connection.release();
}

async function waitUntilBlocked(service: string): Promise<void> {
  const count = `SELECT count(*) FROM pg_stat_activity WHERE application_name = $1 AND wait_event_type = 'Lock'`;
  await until(`a waiting statement of ${service}`, async () => (await stack.queryNumber(count, [service])) > 0);
}

async function expectNoViolations(shop: Pick<Shop, 'journal'>): Promise<void> {
  expect((await stack.auditWhenIdle(shop.journal)).violations).toEqual([]);
}

describe('F60: Redis restarts without its data', () => {
  it(
    'two buyers get the same seat: the first keeps it, the second is rejected later, counted and refunded',
    TEST_OPTIONS,
    async () => {
      const shop = await Shop.open(stack);
      const lateRejections = () => stack.metric('reservation-worker', 'seatlog_late_rejections_total');
      const before = await lateRejections();
      // The worker is paused, so that the database does not know the first order when the second is accepted.
      pause('reservation-worker');
      const ann = await shop.buy('ann', [1]);
      await killAndRestart('redis-emptied');
      const bob = await shop.buy('bob', [1]);
      resume('reservation-worker');
      expect(await shop.waitForOutcome(ann)).toBe('CONFIRMED');
      expect(await shop.waitForOutcome(bob)).toBe('REJECTED');
      await expectNoViolations(shop);
      expect(await lateRejections()).toBe(before + 1);
      const refunds = `SELECT count(*) FROM refunds WHERE order_id = $1`;
      expect(await stack.queryNumber(refunds, [bob.orderId])).toBe(1);
    },
  );

  it('a retry returns the existing order, and a request for other seats does not change it', TEST_OPTIONS, async () => {
    const shop = await Shop.open(stack);
    const [ann, eve] = [await shop.buy('ann', [1, 2]), await shop.buy('eve', [4])];
    for (const order of [ann, eve]) expect(await shop.waitForOutcome(order)).toBe('CONFIRMED');
    await killAndRestart('redis-emptied');
    expect(await shop.buy('ann', [1, 2])).toMatchObject({ orderId: ann.orderId, token: ann.token });
    expect(await shop.reserve('ann', [3])).toMatchObject({ type: 'refused', code: 'IDEMPOTENCY_MISMATCH' });
    expect(await shop.reserve('bob', [1])).toMatchObject({ type: 'refused', code: 'SEAT_TAKEN' });
    // Redis has lost this key, but the database knows that it belongs to another request.
    expect(await shop.buy('eve', [5])).toMatchObject({ orderId: eve.orderId });
    await expectNoViolations(shop);
    const rows = await stack.rows('SELECT seat_id, status FROM reservations WHERE order_id = $1 ORDER BY seat_id', [
      eve.orderId,
    ]);
    expect(rows).toEqual([
      { seat_id: shop.seat(4), status: 'CONFIRMED' },
      { seat_id: shop.seat(5), status: 'REJECTED' },
    ]);
  });
});

describe('F65: the worker is killed', () => {
  const ofSeat = 'SELECT id FROM reservations WHERE seat_id = $1';

  it('during its transaction: one row', TEST_OPTIONS, async () => {
    const shop = await Shop.open(stack);
    const seat = await lockRows('SELECT FROM seats WHERE id = $1 FOR UPDATE', [shop.seat(1)]);
    const order = await shop.buy('ann', [1]);
    await waitUntilBlocked('reservation-worker');
    await kill(stack, 'reservation-worker');
    await unlock(seat);
    await restartVictim(stack, 'reservation-worker');
    expect(await shop.waitForOutcome(order)).toBe('CONFIRMED');
    expect(await stack.rows(ofSeat, [shop.seat(1)])).toHaveLength(1);
    await expectNoViolations(shop);
  });

  it(
    'between the commits of rows and offset: the records are delivered again and change nothing',
    TEST_OPTIONS,
    async () => {
      const shop = await Shop.open(stack);
      const orders: Order[] = [];
      const killAfterRow = async (number: number): Promise<void> => {
        const seat = await lockRows('SELECT FROM seats WHERE id = $1 FOR UPDATE', [shop.seat(number)]);
        const order = await shop.buy(`guest-${number}`, [number]);
        await waitUntilBlocked('reservation-worker');
        // Between the two commits, the worker calls Redis and waits for a while for the response.
        pause('redis');
        await unlock(seat);
        await until('the row', async () => (await stack.rows(ofSeat, [shop.seat(number)])).length > 0);
        await kill(stack, 'reservation-worker');
        resume('redis');
        orders.push(order);
      };
      // On a slow machine, the worker may continue before the test sees the row. Then the test tries again.
      for (let number = 1; (await stack.countUncommittedRows()) === 0; number += 1) {
        if (number > MAX_KILLS) throw new Error('the worker was never killed between the two commits');
        if (number > 1) await restartVictim(stack, 'reservation-worker');
        await killAfterRow(number);
      }
      expect(await stack.countUncommittedRows()).toBe(1);
      await restartVictim(stack, 'reservation-worker');
      for (const order of orders) expect(await shop.waitForOutcome(order)).toBe('CONFIRMED');
      await expectNoViolations(shop);
      const labels = { kind: 'duplicate' };
      expect(await stack.metric('reservation-worker', 'seatlog_reservation_decisions_total', labels)).toBe(1);
    },
  );
});

describe('F66: two relays at the same time', () => {
  it(
    'one is killed between publishing and deleting: events are duplicated, applied once, and in order per seat',
    TEST_OPTIONS,
    async () => {
      const shop = await Shop.open(stack);
      const other = await stack.startAnother('outbox-relay', 'outbox-relay-2');
      const { pid } = other.process;
      // While the test holds this lock, a relay can publish a refund, but cannot delete it.
      await stack.rows(`
        CREATE FUNCTION wait_for_test() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN PERFORM pg_advisory_xact_lock_shared(66); RETURN OLD; END'`);
      await stack.rows(`
        CREATE TRIGGER wait_for_test BEFORE DELETE ON outbox FOR EACH ROW WHEN (OLD.topic = 'refund-events')
          EXECUTE FUNCTION wait_for_test()`);
      const rows = await lockRows('SELECT pg_advisory_xact_lock(66)', []);
      other.process.kill('SIGSTOP');
      const seats = Array.from({ length: 12 }, (_, index) => index + 1);
      const guests = Promise.all(seats.map((seat) => shop.buyAndCancel(seat, ROUNDS_PER_SEAT)));
      // Not just any lock: if the other relay was paused during a claim, this one first waits for that claim to time out.
      const waiting = `FROM pg_locks WHERE locktype = 'advisory' AND objid = 66 AND NOT granted`;
      await until(
        'a refund that is published',
        async () => (await stack.queryNumber(`SELECT count(*) ${waiting}`)) > 0,
      );
      other.process.kill('SIGCONT');
      await kill(stack, 'outbox-relay');
      await stack.rows(`SELECT pg_terminate_backend(pid, 60000) ${waiting}`);
      await unlock(rows);
      await restartVictim(stack, 'outbox-relay');
      await guests;
      await expectNoViolations(shop);
      expect([other.process.isRunning, other.process.pid]).toEqual([true, pid]);

      const { refundEvents } = await collectLog(stack.client);
      const events = refundEvents
        .filter(({ value }) => value.eventId === shop.eventId)
        .toSorted((a, b) => a.partition - b.partition || a.offset - b.offset);
      const ids = events.map(({ value }) => value.refundId);
      const uniqueEvents = events.filter((_, index) => ids.indexOf(ids[index] ?? '') === index);
      expect(uniqueEvents).toHaveLength(seats.length * ROUNDS_PER_SEAT);
      expect(events.length).toBeGreaterThan(uniqueEvents.length);
      for (const [seat, ofSeat] of Map.groupBy(uniqueEvents, ({ value }) => value.seatId)) {
        const epochs = ofSeat.map(({ value }) => value.epoch);
        expect({ seat, epochs }).toEqual({ seat, epochs: epochs.toSorted((a, b) => a - b) });
      }
      await other.stop();
    },
  );
});

describe('F67: PostgreSQL', () => {
  it(
    'closes all sessions during a sale: all processes keep running, and no order is lost or duplicated',
    TEST_OPTIONS,
    async () => {
      const pids = () => [...stack.processes].map(([name, process]) => [name, process.isRunning && process.pid]);
      const before = pids();
      const sale = await startSale(67);
      const sessions = 'datname = current_database() AND pid <> pg_backend_pid()';
      const closeSessionsWhen = async (point: () => boolean): Promise<void> => {
        await until('enough open sessions', async () => {
          const count = await stack.queryNumber(`SELECT count(*) FROM pg_stat_activity WHERE ${sessions}`);
          return point() && count > MIN_SESSIONS;
        });
        await stack.rows(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE ${sessions}`);
      };
      await closeSessionsWhen(() => sale.taken >= LOSERS / 2);
      await closeSessionsWhen(() => sale.cancelled > 4);
      await sale.finished;
      await expectNoViolations(sale);
      expect(sale.failures).toEqual([]);
      expect(pids()).toEqual(before);
    },
  );
});

describe('F71: SIGTERM under load', () => {
  it('all processes exit with code 0, and the sale loses no order', TEST_OPTIONS, async () => {
    const sale = await startSale(71);
    const abortReason = () => (sale.isFinished ? 'the sale is over' : null);
    const terminate = async (name: ProcessName): Promise<void> => {
      const process = stack.process(name);
      process.kill('SIGTERM');
      const { code, signal } = await process.exited;
      // If a step of the shutdown had timed out, the exit code would be different.
      expect({ name, code, signal }).toEqual({ name, code: 0, signal: null });
      await process.restart();
    };
    await until('the first orders', () => sale.accepted > 4, { abortReason });
    await terminate('booking-api');
    await until('contests', () => sale.taken >= LOSERS / 4, { abortReason });
    await terminate('reservation-worker');
    await until('cancellations', () => sale.cancelling > 0, { abortReason });
    await Promise.all([terminate('outbox-relay'), terminate('fulfilment'), terminate('broker-1')]);
    await sale.finished;
    await expectNoViolations(sale);
    expect(sale.failures).toEqual([]);
  });
});

describe('E25: a season gets new prices', () => {
  it(
    'orders are confirmed while the command waits for a lock, is frozen with its seats locked, and is killed',
    TEST_OPTIONS,
    async () => {
      const [first, second] = [await Shop.open(stack), await Shop.open(stack)];
      const folder = folderOfTest();
      for (const [index, { eventId: id }] of [first, second].entries()) {
        const sections = ['A', 'B'].map((name) => ({ name, rows: 10, seats: 20, price: 55 }));
        const settings = { id, name: id, timeZone: 'UTC', startsAt: '2999-04-05 19:30', currency: 'EUR', test: true };
        writeFileSync(join(folder, `${index}.yaml`), JSON.stringify({ ...settings, sections }));
      }
      vi.stubEnv('DATABASE_URL', stack.endpoints.databaseUrl);
      onTestFinished(() => void vi.unstubAllEnvs());
      const apply = () => new Command('apps/cli/src/main.ts', ['events', 'apply', folder]);
      const sell = async (seat: number): Promise<void> => {
        const isConfirmed = `SELECT count(*) FROM orders WHERE id = $1 AND status = 'CONFIRMED'`;
        for (const shop of [second, first]) {
          const { orderId } = await shop.buy(`buyer-${seat}`, [seat]);
          await until('a confirmation', async () => (await stack.queryNumber(isConfirmed, [orderId])) === 1, {
            timeoutMs: 60_000,
          });
        }
      };
      // The command has written the seats of the second event when it needs this row.
      const hall = await lockRows('SELECT FROM packed_halls WHERE event_id = $1 FOR UPDATE', [second.eventId]);
      const command = apply();
      onTestFinished(() => command.kill('SIGKILL'));
      await waitUntilBlocked('seatlog-cli');
      await sell(1);
      await waitUntilBlocked('seatlog-cli');
      command.kill('SIGSTOP');
      await unlock(hall);
      await sell(2);
      command.kill('SIGKILL');

      const again = apply();
      expect(await again.exited).toMatchObject({ code: 0 });
      expect(again.output).toMatch(new RegExp(`${first.eventId}: unchanged.*${second.eventId}: changed`, 's'));
      await sell(3);
      await expectNoViolations({ journal: [...first.journal, ...second.journal] });
    },
  );
});

// These damage the shop on purpose, so no test with an audit can follow them.
describe('negative controls', () => {
  const findViolatedRules = async (shop: Shop) => {
    const { violations } = await stack.auditWhenIdle(shop.journal);
    return [...new Set(violations.map(({ rule }) => rule))].toSorted();
  };

  it(
    'without acknowledgements, accepted orders are lost with the broker, and the audit reports them',
    TEST_OPTIONS,
    async () => {
      const apiWithoutAcks = await stack.startAnother('booking-api', 'booking-api-careless', {
        PRODUCER_ACKS: '0',
        TOKEN_SECRET: 'another secret of 32 characters or more',
      });
      const shop = await Shop.open(stack, apiWithoutAcks.url);
      expect(await shop.waitForOutcome(await shop.buy('ann', [1]))).toBe('CONFIRMED');
      pause('broker-1');
      await shop.buy('bob', [2, 3]);
      await killAndRestart('broker');
      expect(await findViolatedRules(shop)).toEqual(['accepted-lost', 'accepted-not-in-log']);
      await apiWithoutAcks.stop();
    },
  );

  it('the audit reports a deleted row and a seat that was sold twice', TEST_OPTIONS, async () => {
    const shop = await Shop.open(stack);
    for (const order of [await shop.buy('ann', [1]), await shop.buy('bob', [2])]) {
      expect(await shop.waitForOutcome(order)).toBe('CONFIRMED');
    }
    await expectNoViolations(shop);
    await stack.rows('DROP INDEX reservations_one_live_per_seat');
    await stack.rows('UPDATE reservations SET seat_id = $1 WHERE seat_id = $2', [shop.seat(2), shop.seat(1)]);
    expect(await findViolatedRules(shop)).toContain('double-sold');
    await stack.rows('DELETE FROM reservations WHERE seat_id = $1', [shop.seat(2)]);
    expect(await findViolatedRules(shop)).toEqual(expect.arrayContaining(['accepted-lost', 'event-without-row']));
  });
});
