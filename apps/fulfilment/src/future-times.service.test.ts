import { randomUUID } from 'node:crypto';
import { OrderRepository, PaymentRepository, StuckWorkRepository } from '@seatlog/booking-database';
import { created, databaseFixture, EVENT, orderOf } from '@seatlog/booking-database/testing';
import { query } from '@seatlog/local-stack';
import { createLogger } from '@seatlog/service';
import { expect, it } from 'vitest';
import { FutureTimesService } from './future-times.service.ts';

it('T34: what a clock ten minutes ahead has scheduled becomes due, and long pauses and claims stay', async () => {
  await using stored = await databaseFixture();
  const [payments, work] = [new PaymentRepository(stored.database), new StuckWorkRepository(stored.database)];
  const order = orderOf('ann', 1, 1, 2);
  await stored.apply(...created(order).slice(0, 1));
  const payment = { orderId: order.orderId, eventId: EVENT, amount: 1, currency: 'EUR' };
  await payments.wakePayments(['new', 'claimed', 'unknown', 'refund'].map((reference) => ({ ...payment, reference })));
  await work.announceStalls('relay', [{ name: 'publishing', sinceMs: 0, reason: 'ended' }], 600_000);
  const ahead = `now() + interval '10 minutes'`;
  await query(
    stored.url,
    `UPDATE orders SET created_at = ${ahead};
     UPDATE payments SET due_at = ${ahead};
     UPDATE payments SET claim = '${randomUUID()}' WHERE reference = 'claimed';
     UPDATE payments SET error_code = 'PAYMENT_UNKNOWN' WHERE reference = 'unknown';
     UPDATE payments SET refunds = '[{"status": "PENDING"}]' WHERE reference = 'refund';
     INSERT INTO contacts (order_id, search_text) VALUES ('${order.orderId}', '');
     INSERT INTO mails (message_id, order_id, request, attempts, next_attempt_at)
     SELECT gen_random_uuid(), '${order.orderId}', '{}', unnest(ARRAY[0, 1, 50]), ${ahead}`,
  );
  const service = new FutureTimesService(work, createLogger({ service: 'test', level: 'silent' }));
  expect([await service.correct(), await service.correct()]).toEqual([6, 0]);
  const { rows } = await query(
    stored.url,
    `SELECT json_object_agg(name, CASE WHEN at <= now() THEN 'due' WHEN at < now() + '1 minute' THEN 'leased' ELSE 'later' END) AS all
     FROM (SELECT reference, due_at FROM payments UNION SELECT 'mail ' || attempts, next_attempt_at FROM mails) AS work (name, at)`,
  );
  expect(rows[0]?.['all']).toEqual({
    new: 'due',
    claimed: 'leased',
    unknown: 'later',
    refund: 'later',
    'mail 0': 'due',
    'mail 1': 'leased',
    'mail 50': 'later',
  });
  const pending = await new OrderRepository(stored.database).findPendingOrders({ olderThanMs: 0, limit: 1 });
  expect([pending, await work.readStalls()]).toEqual([[order.orderId], []]);
});
