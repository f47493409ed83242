import { randomUUID } from 'node:crypto';
import { type PlacedOrder, signStatusToken } from '@seatlog/booking';
import { OrderRepository, ContactRepository, readEvent, scheduleOf, TicketRepository } from '@seatlog/booking-database';
import { cancelled, created, databaseFixture, orderOf } from '@seatlog/booking-database/testing';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { parse } from 'csv-parse/sync';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Gates } from '../overload/gates.ts';
import { apiFixture, get, reserve, seat, TOKEN_SECRET } from '../testing/api-fixture.ts';

const DOOR_SECRET = 'the-secret-of-the-door';
let nextSeat = 1;

const stored = fixtureOfSuite(databaseFixture);
const api = fixtureOfSuite(() => apiFixture({ configuration: { DATABASE_URL: stored.url, DOOR_SECRET } }));

const ticketsOf = async (order: PlacedOrder) =>
  (await api.app.inject(`/reservations/${signStatusToken(order, TOKEN_SECRET)}/tickets`)).json();

async function buy(name: string | null = null, seats = 1) {
  const number = nextSeat;
  nextSeat += seats;
  const order = orderOf(`user-${number}`, 1, ...Array.from({ length: seats }, (_, index) => number + index));
  await stored.apply(...created(order));
  await new ContactRepository(stored.database).add(
    new Map([[order.orderId, { name, email: `${number}@example.org` }]]),
  );
  const codes: string[] = (await ticketsOf(order)).tickets.map(({ code }: { code: string }) => code);
  return { order, number, codes, code: codes[0] ?? '' };
}

const door = (path: string, payload?: object, secret = DOOR_SECRET) =>
  api.app.inject({
    url: `/door/events${path}`,
    headers: { authorization: `Bearer ${secret}` },
    ...(payload && { method: 'POST', payload }),
  });
const scan = async (code: string, more = {}, eventId = 'gala') =>
  (await door(`/${eventId}/scans`, { code, scanId: randomUUID(), ...more })).json();

it('E8: keeps the name and the address of an order out of the log, the token and the log lines', async () => {
  const contact = { name: 'Anna Müller', email: 'anna@example.org' };
  const body = { userId: 'u1', seats: [seat(1)], payment: { method: 'card', cardToken: 'tok_ok' }, ...contact };
  api.repository.failure = new Error('the database is down');
  const { status, body: accepted } = await reserve(api.app, { body });
  api.repository.failure = null;
  expect(status).toBe(202);
  const token = Buffer.from(String(accepted['token']).split('.')[1] ?? '', 'base64url').toString();
  expect(JSON.stringify([api.publisher.written, token, accepted, api.log])).not.toMatch(/Müller|anna@/);
  expect([...(await api.seatLock.contacts.read([String(accepted['orderId'])])).values()]).toEqual([contact]);
  const refused = await reserve(api.app, { key: 'key-2', body: { ...body, email: 'anna' } });
  expect(refused.body).toMatchObject({ code: 'VALIDATION', issues: [{ field: 'email' }] });
});

it('gives the timeline of an order only to the holder of its token', async () => {
  const token = signStatusToken((await buy()).order, TOKEN_SECRET);
  expect((await get(api.app, `/reservations/${token}/timeline`)).body).toMatchObject({
    timeline: [{ type: 'authorized' }, { type: 'accepted', seats: [{ offset: 0 }] }, { type: 'confirmed' }],
  });
  expect((await get(api.app, `/reservations/x${token}/timeline`)).status).toBe(404);
});

it('adds the tickets to the status on request, with a name that is only in Redis, until that name is erased', async () => {
  const order = orderOf('ben', Date.now() * 1000, nextSeat++);
  const url = `/reservations/${signStatusToken(order, TOKEN_SECRET)}`;
  await stored.apply(...created(order));
  await api.seatLock.contacts.put(order.orderId, { name: 'Ben', email: null });
  api.repository.orders.set(order.orderId, (await new OrderRepository(stored.database).readOrder(order.orderId))!);
  expect((await get(api.app, url)).body).not.toHaveProperty('tickets');
  const tickets = await ticketsOf(order);
  expect(tickets).toMatchObject({ name: 'Ben', tickets: [{ state: 'valid' }] });
  expect((await get(api.app, `${url}?with=tickets`)).body).toMatchObject({ status: 'CONFIRMED', tickets });
  await new ContactRepository(stored.database).erase([order.orderId]);
  expect(await ticketsOf(order)).toMatchObject({ name: null });
});

it('shows the new tickets of a crowd without names while Redis stalls, and does not ask again for each', {
  tags: 'long',
}, async () => {
  const orders = Array.from({ length: 20 }, (_, n) => orderOf(`fan-${n}`, Date.now() * 1000, nextSeat++));
  await stored.apply(...orders.flatMap((order) => created(order)));
  using _pressure = vi.spyOn(Gates.prototype, 'isUnderPressure', 'get').mockReturnValue(true);
  using read = vi.spyOn(api.seatLock.contacts, 'read').mockReturnValue(new Promise(() => {}));
  expect(await Promise.all(orders.map(ticketsOf))).toMatchObject(
    orders.map(() => ({ name: null, tickets: [{ state: 'valid' }] })),
  );
  expect(read.mock.calls.flatMap(([orderIds]) => orderIds)).toHaveLength(20);
});

it('E9: each seat has a code that neither opens nor cancels the order, until it is cancelled', async () => {
  const { order, codes, code } = await buy('Anna Müller', 2);
  expect(await ticketsOf(order)).toMatchObject({
    name: 'Anna Müller',
    eventName: 'Spring Gala',
    when: expect.stringContaining('UTC'),
  });
  expect(new Set(codes).size).toBe(2);
  expect(code.toLowerCase()).not.toContain(order.orderId.slice(0, 8));
  for (const method of ['GET', 'DELETE'] as const)
    expect((await get(api.app, `/reservations/${code}`, method)).status).toBe(404);
  await stored.apply(...cancelled(order));
  expect((await ticketsOf(order)).tickets).toMatchObject([
    { state: 'cancelled', code: null },
    { state: 'cancelled', code: null },
  ]);
});

it('E11, P15: a cancelled event has no valid ticket, even before its orders are cancelled', async () => {
  const { order, code, codes } = await buy('Cancelled Guest', 2);
  expect((await scan(code)).result).toBe('ADMITTED');
  const setCancelled = (at: Date | null) => stored.database.updateTable('events').set({ cancelled_at: at }).execute();
  onTestFinished(async () => void (await setCancelled(null)));
  await setCancelled(new Date());
  expect(await Promise.all(codes.map((each) => scan(each)))).toMatchObject([
    { result: 'CANCELLED' },
    { result: 'CANCELLED', ticket: { admittedAt: null } },
  ]);
  const tickets = codes.map(() => ({ state: 'cancelled', code: null }));
  expect(await ticketsOf(order)).toMatchObject({ tickets });
  expect((await door('/gala/orders?search=Cancelled')).json().orders).toMatchObject([{ tickets }]);
  expect(parse((await door('/gala/list.csv')).body, { bom: true })).toHaveLength(1);
  expect((await door('/gala')).json()).toEqual({ sold: 0, admitted: 0 });
});

it('E11: twenty doors that scan one ticket at once admit it once, and only that scan succeeds again', async () => {
  const { code } = await buy();
  const scans = Array.from({ length: 20 }, (_, index) => ({ scanId: randomUUID(), gate: `Door ${index}` }));
  const scanAll = () => Promise.all(scans.map((each) => scan(code, each)));
  const outcomes = await scanAll();
  const results = outcomes.map(({ result }) => result);
  expect(results.toSorted((a, b) => a.localeCompare(b))).toEqual(['ADMITTED', ...Array(19).fill('ALREADY_ADMITTED')]);
  expect(new Set(outcomes.map(({ ticket }) => ticket.gate))).toEqual(new Set([`Door ${results.indexOf('ADMITTED')}`]));
  expect(await scanAll()).toEqual(outcomes);
});

it('E11: the scan id of another door is a second use', async () => {
  const { code } = await buy();
  expect((await scan(code, { scanId: '00000001', gate: 'North' })).result).toBe('ADMITTED');
  expect((await scan(code, { scanId: '00000001', gate: 'South' })).result).toBe('ALREADY_ADMITTED');
});

it('E11: refuses with the reason', async () => {
  const { order, code, number } = await buy();
  expect(await scan(code, {}, 'other')).toMatchObject({ result: 'OTHER_EVENT', ticket: { eventName: 'Spring Gala' } });
  expect(await scan('https://example.org')).toEqual({ result: 'UNKNOWN_CODE', ticket: null });
  await stored.apply(...cancelled(order));
  expect((await scan(code)).result).toBe('CANCELLED');
  const next = orderOf('next', 2, number);
  await stored.apply(...created(next));
  expect((await scan(code)).result).toBe('RESOLD');
  expect((await scan((await ticketsOf(next)).tickets[0].code)).result).toBe('ADMITTED');
});

it('E11: a ticket is admitted or refunded, never both, also if the two race', async () => {
  const outcomes = new Set<string>();
  for (let round = 0; round < 12; round++) {
    const { order, code } = await buy();
    const scanned = round === 0 ? await scan(code) : null;
    if (round === 1) await stored.apply(...cancelled(order));
    const [{ result }] = await Promise.all([scanned ?? scan(code), stored.apply(...cancelled(order))]);
    outcomes.add(`${result} ${(await new OrderRepository(stored.database).readOrder(order.orderId))?.status}`);
  }
  expect(outcomes).toEqual(new Set(['ADMITTED CONFIRMED', 'CANCELLED CANCELLED']));
});

it('E11: finds guests without case and accents, and shows no address or order id', async () => {
  const { order, code, number } = await buy('Jürgen Strauß');
  const search = async (text: string) => (await door(`/gala/orders?search=${encodeURIComponent(text)}`)).json().orders;
  for (const text of ['STRAUSS, jurgen', `#${order.orderId.slice(0, 8)}`, `Jürgen ${number}@example.org`]) {
    expect(await search(text)).toMatchObject([{ name: 'Jürgen Strauß', tickets: [{ code }] }]);
  }
  expect(JSON.stringify(await search('jurgen'))).not.toMatch(new RegExp(`@|${order.orderId}`));
  for (const text of ['%', '_', "' OR 1=1 --", 'zz\0']) expect(await search(text)).toEqual([]);
});

it('E11: finds a name in plain letters, and in its other spellings', async () => {
  const spellings = {
    'Søren Prøve': ['soren', 'SOEREN proeve', 'Søren'],
    'Łukasz Próba': ['lukasz', 'łukasz'],
    'Deniz Yıldız': ['yildiz', 'YILDIZ'],
    'Pat O’Brien': ['obrien', "o'brien", 'O´Brien', 'o brien'],
    'Kai Schröder': ['schroder', 'schroeder', 'Schro\u0308der'],
    'Ina Öztürk-Kjær': ['oeztuerk', 'ozturk-kjaer'],
    'Ute Koehler': ['köhler'],
    'Joe Đorđević (C++)': ['joe', 'djordjevic', 'dordevic', '(c++)'],
    'John Þórsson': ['thorsson'],
    'Ольга 김민수': ['ОЛЬГА', '민수'],
  };
  for (const name of Object.keys(spellings)) await buy(name);
  const search = async (text: string) => (await door(`/gala/orders?search=${encodeURIComponent(text)}`)).json().orders;
  for (const [name, typed] of Object.entries(spellings)) {
    for (const text of typed) expect(await search(text), text).toMatchObject([{ name }]);
  }
  for (const text of ['\\', '[a', 'zz.*', 'ø'.repeat(200)]) expect(await search(text)).toEqual([]);
});

it('E11: sorts the door list by name or by surname', async () => {
  const names = ['Ada Zeller', 'Łucja Ørsted', 'Meier, Zoe', 'Paul Łada'];
  for (const name of names) await buy(name);
  const listed = async (query: string, delimiter = ',') =>
    parse<Record<string, string>>((await door(`/gala/list.csv?${query}`)).body, { columns: true, bom: true, delimiter })
      .filter((row) => names.includes(row['Name'] ?? ''))
      .map((row) => row['Surname'] ?? row['Name']);
  expect(await listed('')).toEqual(names);
  expect(await listed('sort=surname&decimal=comma', ';')).toEqual(['Łada', 'Meier', 'Ørsted', 'Zeller']);
});

it('the door does not search the user ids and payment references, which it does not show', async () => {
  const { order, number } = await buy('Quentin');
  await stored.database
    .updateTable('orders')
    .set({ payment_reference: 'pi_q1' })
    .where('id', '=', order.orderId)
    .execute();
  const count = async (text: string) => (await door(`/gala/orders?search=${text}`)).json().orders.length;
  expect(await Promise.all(['quentin', `user-${number}`, 'user', 'pi_q'].map(count))).toEqual([1, 0, 0, 0]);
});

it('E19: the tickets name the date or the venue that their event has left since the order', async () => {
  const { order } = await buy();
  const current = scheduleOf((await readEvent(stored.database, 'gala'))!);
  onTestFinished(async () => void (await stored.database.deleteFrom('event_moves').execute()));
  const movedFrom = async (year: number, changes: object) => {
    const previous = JSON.stringify({ ...current, ...changes });
    await stored.database
      .insertInto('event_moves')
      .values({ event_id: 'gala', moved_at: new Date(Date.UTC(year)), previous })
      .execute();
    return (await ticketsOf(order)).movedFrom;
  };
  const date = { startsAt: '2020-05-16T13:30:00.000Z', timeZone: 'Europe/Berlin' };
  expect(await movedFrom(1960, date), 'before the order').toBeUndefined();
  expect(await movedFrom(2900, {}), 'the same as today').toBeUndefined();
  expect(await movedFrom(2901, date)).toEqual({ when: expect.stringMatching(/16 May 2020 at 15:30 CEST$/) });
  const venue = JSON.stringify({ name: 'Red Room' });
  await stored.database.updateTable('events').set({ venue }).where('id', '=', 'gala').execute();
  onTestFinished(async () => void (await stored.database.updateTable('events').set({ venue: null }).execute()));
  expect(await movedFrom(2899, { venue: 'Blue Room' })).toEqual({ where: 'Blue Room' });
});

it('E22: an undone admission is recorded once, and its ticket is admitted again', async () => {
  const { order, code } = await buy();
  const { admittedAt } = (await scan(code, { gate: 'North' })).ticket;
  const undo = async (eventId = 'gala') =>
    (await door(`/${eventId}/undone-admissions`, { code, admittedAt, gate: '<i>South' })).json().undone;
  expect(await undo('other')).toBe(false);
  expect((await Promise.all([undo(), undo(), undo()])).filter(Boolean)).toHaveLength(1);
  expect((await ticketsOf(order)).tickets).toMatchObject([{ state: 'valid', admittedAt: null }]);
  expect(await scan(code, { gate: 'West' })).toMatchObject({ result: 'ADMITTED', ticket: { gate: 'West' } });
  // A late retry.
  expect(await undo()).toBe(false);
  expect((await scan(code)).result).toBe('ALREADY_ADMITTED');
  expect(await new TicketRepository(stored.database).readUndoneAdmissions(order.orderId)).toMatchObject([
    { admittedAt, gate: 'North', undoneAtGate: '<i>South' },
  ]);
});

it('E11: the door list has each valid ticket once, and formulas in names stay text', async () => {
  const names = ['=1+1', '+49', '-2', '@SUM(A1)', 'Zoë;=1,"x"'];
  const codes = [];
  for (const name of names) codes.push((await buy(name)).code);
  await scan(codes[0] ?? '');
  const { body } = await door('/gala/list.csv');
  const rows: Record<string, string>[] = parse(body, { columns: true, bom: true });
  expect(body.startsWith('\ufeff')).toBe(true);
  expect(rows).toHaveLength((await door('/gala')).json().sold);
  expect(codes.map((code) => rows.find((row) => row['Code'] === code))).toMatchObject([
    { Name: "'=1+1", Admitted: 'yes' },
    { Name: "'+49", Admitted: '' },
    { Name: "'-2" },
    { Name: "'@SUM(A1)" },
    { Name: 'Zoë;=1,"x"' },
  ]);
});

it.each([
  ['sim_1', true],
  ['pi_sim_1', true],
  ['pi_1', false],
  ['free', false],
])('E14: the ticket and the door say whether the payment %s was simulated', async (reference, simulated) => {
  const { order, code } = await buy();
  await stored.database
    .updateTable('orders')
    .set({ payment_reference: reference })
    .where('id', '=', order.orderId)
    .execute();
  expect(await ticketsOf(order)).toMatchObject({ simulated });
  expect((await door(`/gala/orders?search=${order.orderId.slice(0, 8)}`)).json().orders).toMatchObject([{ simulated }]);
  expect((await door('/gala/list.csv')).body).toContain(`"${code}","${simulated ? 'test ticket' : ''}"`);
  expect(await scan(code)).toMatchObject({ result: 'ADMITTED', ticket: { simulated } });
});

it('E12: every route of the door needs its secret', async () => {
  for (const path of ['', '/gala', '/gala/orders?search=a', '/gala/list.csv']) {
    expect((await door(path, undefined, 'wrong')).statusCode).toBe(401);
  }
  const { code } = await buy();
  expect((await door('/gala/scans', { code, scanId: randomUUID() }, TOKEN_SECRET)).statusCode).toBe(401);
  expect((await door('/gala/undone-admissions', { code }, 'wrong')).statusCode).toBe(401);
  expect((await scan(code)).result).toBe('ADMITTED');
});
