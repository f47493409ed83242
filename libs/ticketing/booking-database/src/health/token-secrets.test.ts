import { expect, it } from 'vitest';
import { databaseFixture } from '../testing/database-fixture.ts';
import { announceSecrets, findOtherSecrets, readShopIds, takeRetiredSecrets } from './token-secrets.ts';

it('P4: the shop keeps an id for every secret that it has had, and reports a retired one once', async () => {
  await using fixture = await databaseFixture();
  const { database } = fixture;
  expect(await readShopIds(database)).toEqual([]);
  const present = { service: 'booking-api', signs: 'present', accepts: ['present', 'former'] };
  await announceSecrets(database, { service: 'booking-api', signs: 'lost', accepts: ['lost'] }, -1000);
  await announceSecrets(database, { service: 'fulfilment', signs: 'lost', accepts: [] }, -1000);
  await announceSecrets(database, present, 60_000);
  expect(await takeRetiredSecrets(database, present)).toEqual(['lost']);
  expect(await takeRetiredSecrets(database, present)).toEqual([]);
  expect((await readShopIds(database)).toSorted()).toEqual(['former', 'lost', 'present']);
  expect(await findOtherSecrets(database, present)).toEqual([]);
});
