// @module-tag long
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { openDatabase, readEvent } from '@seatlog/booking-database';
import { DATABASE } from '@seatlog/booking-database/nest';
import { migrate } from '@seatlog/provisioning';
import { RestoreWatch } from '@seatlog/recovery';
import { CONFIGURATION } from '@seatlog/service/nest';
import { testServices } from '@seatlog/test-services';
import { expect, it } from 'vitest';
import { allowUploads } from './allow-uploads.ts';
import { EventsController } from './events.controller.ts';

const OPERATOR_SECRET = 'a secret of thirty-two characters';
const fileOf = (name: string, text: string) => ({ name, base64: Buffer.from(text).toString('base64') });

it('E1: previews an upload, and stores it only for an operator and without problems', async () => {
  await using resources = new AsyncDisposableStack();
  const template = { name: 'booking-database', prepare: async (url: string) => void (await migrate(url)) };
  const { databaseUrl } = resources.use(await testServices({ template }));
  const database = resources.adopt(openDatabase({ url: databaseUrl, applicationName: 'test' }), (open) =>
    open.destroy(),
  );
  let isCurrent = true;
  const providers = [
    { provide: RestoreWatch, useValue: { isCurrent: async () => isCurrent } },
    { provide: DATABASE, useValue: database },
    { provide: CONFIGURATION, useValue: { OPERATOR_SECRET } },
  ];
  const module = await Test.createTestingModule({ controllers: [EventsController], providers }).compile();
  const app = module.createNestApplication<NestFastifyApplication>(new FastifyAdapter());
  resources.defer(() => app.close());
  allowUploads(app);
  await app.init();
  const post = (path: string, body: object, secret = OPERATOR_SECRET) =>
    app.inject({ method: 'POST', url: `/api/events${path}`, body, headers: { authorization: `Bearer ${secret}` } });

  // The empty lines exceed the size limit of other routes.
  const files = [fileOf('Großer Saal.csv', `Bereich;Reihe;Platz\nLoge Süd;A;1${'\n'.repeat(2 ** 20)}`)];
  const proposal = (await post('/preview', { files })).json();
  expect(proposal.dryRun).toBeNull();
  const fillIn = (blank: string) =>
    blank
      .replace(/^name: /m, '$&Gala')
      .replace(/^timeZone: /m, '$&UTC')
      .replace(/^startsAt: /m, '$&2999-03-01 20:00')
      .replace(/^currency: /m, '$&EUR');
  const unpriced = fillIn(proposal.eventFile.text);
  expect((await post('', { files, text: unpriced })).statusCode).toBe(422);
  const text = unpriced.replace('Loge Süd: ', '$&80');
  const preview = (await post('/preview', { files, text })).json();
  expect(preview).toMatchObject({ dryRun: { outcome: 'created' }, plan: { sections: [{ title: 'Loge Süd' }] } });
  const withOwnFile = text.replace('Großer Saal.csv', import.meta.filename);
  expect((await post('/preview', { files, text: withOwnFile })).json().problems).toMatchObject([
    { line: expect.any(Number), message: expect.stringContaining('was not uploaded') },
  ]);
  expect((await post('', { files, text: withOwnFile })).statusCode).toBe(422);
  expect((await post('', { files })).statusCode).toBe(422);
  expect((await post('', { files, text }, 'wrong')).statusCode).toBe(401);
  isCurrent = false;
  expect((await post('', { files, text })).json()).toMatchObject({ code: 'DATABASE_BEHIND' });
  isCurrent = true;
  expect(await readEvent(database, preview.dryRun.eventId)).toBeNull();
  expect((await post('', { files, text })).json()).toMatchObject({ outcome: 'created', seats: 1 });
  expect(await readEvent(database, preview.dryRun.eventId)).not.toBeNull();

  const second = fillIn((await post('/preview', { files })).json().eventFile.text).replace('Loge Süd: ', '$&80');
  expect((await post('', { files, text: second })).json()).toMatchObject({ code: 'EVENT_REFUSED' });
  const nextDay = second.replace('2999-03-01', '2999-03-02');
  expect((await post('', { files, text: nextDay })).json()).toMatchObject({ outcome: 'created' });

  const open = (eventId: string, secret = OPERATOR_SECRET) =>
    app.inject({ url: `/api/events/${eventId}/files`, headers: { authorization: `Bearer ${secret}` } });
  const opened = (await open(preview.dryRun.eventId)).json();
  expect((await post('/preview', opened)).json()).toMatchObject({ dryRun: { outcome: 'unchanged' }, warnings: [] });
  expect([(await open('unknown')).statusCode, (await open('unknown', 'wrong')).statusCode]).toEqual([404, 401]);

  // Two editors have opened the same revision.
  const edited = (from: string, to: string) => ({
    ...opened,
    text: Buffer.from(opened.files[0].base64, 'base64').toString().replace(from, to),
  });
  const [moved, renamed] = [edited('2999-03-01', '2999-04-01'), edited('name: Gala', 'name: Ball')];
  const responses = await Promise.all([post('', moved), post('', renamed)]);
  expect(responses.map(({ statusCode }) => statusCode).sort((a, b) => a - b)).toEqual([200, 409]);
  const [winner, loser] = responses[0].statusCode === 200 ? [moved, renamed] : [renamed, moved];
  expect((await post('', winner)).json()).toMatchObject({ outcome: 'unchanged' });
  for (const revision of [0, opened.revision])
    expect((await post('', { ...loser, revision })).json().detail).toContain('somebody has changed the event');
  const { stored } = (await post('/preview', loser)).json();
  expect((await post('', { ...loser, revision: stored.revision })).json()).toMatchObject({ outcome: 'changed' });

  const many = Array.from({ length: 1000 }, () => ({}));
  for (const body of [{ files: many }, { files: [], other: many }])
    expect((await post('/preview', body)).statusCode).toBe(413);
  expect((await post('/preview', { files, text: `${text}# ${'\\",[{'.repeat(1000)}` })).statusCode).toBe(200);
  const withGap = [fileOf('hall.csv', 'seat;price\n1;80,00\n2;')];
  expect((await post('/preview', { files: withGap })).json().problems[0]).toMatchObject({ file: 'hall.csv', line: 3 });
});
