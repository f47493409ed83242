import type { ReservationEvent } from '@seatlog/booking';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeEach, describe, expect, it } from 'vitest';
import { cancelled, created, databaseFixture, EVENT, orderOf, seat } from '../testing/database-fixture.ts';
import { lockLedger } from './lock-ledger.ts';

describe('locking what a batch affects', () => {
  const fixture = fixtureOfSuite(databaseFixture);
  beforeEach(() => fixture.reset());

  const lock = (...events: ReservationEvent[]) =>
    fixture.database.transaction().execute((transaction) => lockLedger(transaction, events));

  it('stores an order early only if another worker may have its other seats', async () => {
    const [whole, shared] = [orderOf('ann', 1, 1, 2), orderOf('bob', 1, 3, 4)];
    const { orders } = await lock(...created(whole), created(shared)[0]!);
    expect(orders).toMatchObject([{ orderId: shared.orderId, status: 'PENDING' }]);
    expect((await lock(created(shared)[1]!)).orders).toEqual(orders);
  });

  it('does not offer a seat to an order in another currency, but lets such an order be cancelled', async () => {
    await fixture.database.updateTable('seats').set({ currency: 'EUR' }).execute();
    const inDollars = { ...orderOf('ann', 1, 1), currency: 'USD' };
    expect((await lock(...created(inDollars), ...created(orderOf('bob', 1, 2)))).seatIds).toEqual([seat(2)]);
    expect((await lock(...cancelled(inDollars))).seatIds).toEqual([seat(1)]);
  });

  it('reads the live and the latest reservation of a seat, and all those of an order', async () => {
    const [old, live, latest] = [orderOf('ann', 1, 1), orderOf('bob', 2, 1, 2), orderOf('cy', 3, 1)];
    await fixture.apply(...created(old), ...cancelled(old), ...created(live), ...created(latest));
    const read = async (event: ReservationEvent) =>
      [...(await lock(event)).reservations].map((r) => `${r.userId} ${r.seatId}`);
    expect(new Set(await read(created(orderOf('dee', 4, 1))[0]!))).toEqual(
      new Set([`bob ${seat(1)}`, `cy ${seat(1)}`]),
    );
    expect(new Set(await read(cancelled(live)[1]!))).toEqual(new Set([`bob ${seat(1)}`, `bob ${seat(2)}`]));
  });

  it('tells blocked seats and cancelled events', async () => {
    await using own = await databaseFixture();
    const events = created(orderOf('ann', 1, 1, 2));
    const read = () => own.database.transaction().execute((transaction) => lockLedger(transaction, events));
    await own.database.updateTable('seats').set({ status: 'BLOCKED' }).where('id', '=', seat(2)).execute();
    expect(await read()).toMatchObject({ seatIds: [seat(1)], blockedSeatIds: [seat(2)], cancelledEventIds: [] });
    await own.database.updateTable('events').set({ cancelled_at: new Date() }).execute();
    expect(new Set((await read()).cancelledEventIds)).toEqual(new Set([EVENT]));
  });
});
