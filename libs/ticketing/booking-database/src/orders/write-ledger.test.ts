import { openedOrder, ReservationLedger } from '@seatlog/booking';
import { expect, it } from 'vitest';
import { ConcurrentChangeError } from '../connection/database-error.ts';
import { created, databaseFixture, NOW, orderOf } from '../testing/database-fixture.ts';
import { lockLedger, lockOrders } from './lock-ledger.ts';
import { writeLedger } from './write-ledger.ts';

it('T3: reports a concurrent change if another worker has sold the seat since it was read', async () => {
  await using fixture = await databaseFixture();
  const transaction = fixture.database.transaction();
  const events = created(orderOf('ann', 1, 1));
  const ledger = new ReservationLedger(await transaction.execute((reading) => lockLedger(reading, events)), NOW);
  for (const event of events) ledger.apply(event, null);
  await fixture.apply(...created(orderOf('bob', 2, 1)));
  const written = transaction.execute((writing) => writeLedger(writing, ledger.changes(), 'seat'));
  await expect(written).rejects.toThrow(ConcurrentChangeError);
});

it('does not take another error of the database for a concurrent change', async () => {
  await using fixture = await databaseFixture();
  await fixture.refuse('reservations', "user_id = 'ann'");
  await expect(fixture.apply(...created(orderOf('ann', 1, 1)))).rejects.toThrow(/violates check constraint "refused"/);
});

it('stores every field of an order, whether it has one seat or several', async () => {
  await using fixture = await databaseFixture();
  for (const order of [orderOf('ann', 1, 1), orderOf('bob', 1, 2, 3)]) {
    const events = created(order).map((event) => ({ ...event, sessionId: order.userId }));
    await fixture.apply(...events);
    const stored = await fixture.database.transaction().execute((reading) => lockOrders(reading, [order.orderId]));
    expect(stored).toMatchObject([{ ...JSON.parse(JSON.stringify(openedOrder(events[0]!))), status: 'CONFIRMED' }]);
  }
});
