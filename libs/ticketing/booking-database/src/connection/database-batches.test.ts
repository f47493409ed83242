// @module-tag long
import { expect, it } from 'vitest';
import { claimOutbox, deleteFromOutbox } from '../outbox/outbox.ts';
import { created, databaseFixture, orderOf, slowDown } from '../testing/database-fixture.ts';
import { openDatabase } from './database.ts';
import { DatabaseBatches } from './database-batches.ts';

it.each([
  ['whose rows together exceed the statement timeout', 30, 30],
  ['of which each row exceeds it', 1, 400],
])('T16: drains an outbox %s', async (_, count, msPerRow) => {
  await using fixture = await databaseFixture();
  await fixture.apply(...Array.from({ length: count }, (_, at) => created(orderOf('ann', 1, at + 1))).flat());
  await slowDown(fixture.database, ['outbox'], msPerRow);
  await using database = openDatabase({ url: fixture.url, applicationName: 'relay', statementTimeoutMs: 300 });
  const relay = async (limit: number) => {
    const messages = await claimOutbox(database, { claimant: 'relay', limit, leaseMs: 0 });
    return deleteFromOutbox(
      database,
      'relay',
      messages.map(({ id }) => id),
    );
  };
  await expect(relay(500)).rejects.toThrow('statement timeout');
  const batches = new DatabaseBatches(500);
  let relayed = 0;
  while (relayed < count) relayed += await batches.run(relay);
  expect(await database.selectFrom('outbox').select('id').execute()).toEqual([]);
});
