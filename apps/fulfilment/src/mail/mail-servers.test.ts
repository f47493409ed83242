// @module-tag long
/** The whole delivery, from the database to the socket, against each kind of mail server. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@seatlog/booking-database/testing';
import { issueCertificate } from '@seatlog/local-stack';
import { peerTimers } from '@seatlog/runtime';
import { SMTPServer } from 'smtp-server';
import { afterAll, describe, expect, it, vi } from 'vitest';
import { SENDERS } from './mail-server.ts';
import { buy, mails, statusesOf, stored, useMailFixture } from './testing/mail-fixture.ts';

/** Replaces the 20 s until the text. It is long enough for a server that responds, also on a busy machine. */
const SHORT_LIMIT_MS = 4000;
const BUYERS = ['anna', 'ben', 'cleo', 'dan', 'eva', 'finn', 'gus'].map((name) => `${name}@example.org`);

interface Kind {
  /** What the server does with a new connection while its fault lasts. */
  readonly fault?: (client: Socket) => void;
  readonly maxConnections?: number;
  readonly maxLogins?: number;
  /** Returns a response that refuses the recipient. */
  readonly refuse?: (address: string, attempt: number) => string | false;
  readonly afterText?: (address: string) => Promise<unknown> | false;
  /** The statuses of the mails that do not arrive. */
  readonly unsent?: Readonly<Record<string, string>>;
  /** A mail fails with this error on the way. Without it, none may fail. */
  readonly error?: RegExp;
}

const KINDS: Record<string, Kind> = {
  ordinary: {},
  slow: { afterText: (address) => address < 'd' && sleep(SHORT_LIMIT_MS + 1000) },
  greylisting: { refuse: (_, attempt) => attempt === 1 && '450 4.2.0 Greylisted', error: /450 4\.2\.0/ },
  'limited to three connections': { maxConnections: 3, afterText: () => sleep(1500), error: /421/ },
  'refusing one recipient': {
    refuse: (address) => address === 'anna@example.org' && '550 5.1.1 User unknown',
    unsent: { 'anna@example.org': 'FAILED' },
    error: /550 5\.1\.1/,
  },
  'postponing one recipient for ever': {
    refuse: (address) => address === 'anna@example.org' && '451 4.3.0 Temporary lookup failure',
    unsent: { 'anna@example.org': 'DUE' },
    error: /451 4\.3\.0/,
  },
  down: { fault: (client) => client.resetAndDestroy(), error: /ECONNRESET|EPIPE|closed|disconnected/ },
  silent: { fault: (client) => client.resume(), error: /has not responded/ },
  // The last row, because it leaves senders that pause for a minute.
  'limited to two logins': { maxLogins: 2, afterText: () => sleep(500), error: /454 4\.7\.0/ },
};

describe.each(['smtp', 'smtps'])('with %s://', (scheme) => {
  const resources = new AsyncDisposableStack();
  let kind: Kind = {};
  let isFaulty = false;
  let logins = 0;
  const admitted = new Set<string>();
  const clients = new Set<Socket>();
  let [attempted, received]: [string[], string[]] = [[], []];
  const failure = (response: string) =>
    Object.assign(new Error(response.slice(4)), { responseCode: Number(response.slice(0, 3)) });

  useMailFixture(async () => {
    const server = new SMTPServer({
      ...(await issueCertificate('localhost')),
      secure: scheme === 'smtps',
      disableReverseLookup: true,
      closeTimeout: 1,
      onConnect({ id }, done) {
        if (admitted.size >= (kind.maxConnections ?? Infinity)) return done(failure('421 4.7.0 Too many connections'));
        admitted.add(id);
        done();
      },
      onClose: ({ id }) => void admitted.delete(id),
      onAuth: (_login, _session, done) =>
        (logins += 1) > (kind.maxLogins ?? Infinity)
          ? done(failure('454 4.7.0 Too many login attempts'))
          : done(null, { user: 'shop' }),
      onRcptTo({ address }, _session, done) {
        attempted.push(address);
        const response = kind.refuse?.(address, attempted.filter((each) => each === address).length);
        done(response ? failure(response) : undefined);
      },
      // oxlint-disable-next-line typescript/no-misused-promises -- The server waits for `done`.
      async onData(stream, { envelope }, done) {
        const { address } = envelope.rcptTo[0]!;
        await once(stream.resume(), 'end');
        received.push(address);
        await kind.afterText?.(address);
        done();
      },
    }).on('error', () => {});
    await once(server.listen(0, '127.0.0.1'), 'listening');
    resources.defer(() => new Promise((resolve) => server.close(resolve)));
    const balancer = createServer((client) => {
      clients.add(client.on('error', () => {}).on('close', () => clients.delete(client)));
      if (isFaulty) return kind.fault?.(client);
      const backend = connect((server.server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
      client.on('close', () => backend.destroy());
      client.pipe(backend).pipe(client);
    });
    await once(balancer.listen(0, '127.0.0.1'), 'listening');
    resources.defer(() => void balancer.close());
    const { port } = balancer.address() as AddressInfo;
    return `${scheme}://shop:secret@127.0.0.1:${port}?tls.rejectUnauthorized=false`;
  });
  afterAll(() => resources.disposeAsync());

  it.each(Object.keys(KINDS))('E10, F74: each buyer gets one mail from a server that is %s', async (name) => {
    await stored.database.deleteFrom('mails').execute();
    // Each kind of server begins without connections.
    for (const client of clients) client.destroy();
    await until(() => admitted.size === 0);
    kind = KINDS[name]!;
    logins = 0;
    [attempted, received, isFaulty] = [[], [], kind.fault !== undefined];
    const schedule = peerTimers.schedule.bind(peerTimers);
    using _limit = vi
      .spyOn(peerTimers, 'schedule')
      .mockImplementation((ms, run) => schedule(ms === 20_000 ? SHORT_LIMIT_MS : ms, run));
    using saves = vi.spyOn(mails, 'saveOutcomes');
    const errors = () => saves.mock.calls.flat(2).flatMap((outcome) => ('error' in outcome ? outcome.error : []));

    const orders = await Promise.all(BUYERS.map(async (address) => (await buy(address)).order));
    if (kind.error !== undefined) await until(() => errors().some((error) => kind.error?.test(error)));
    isFaulty = false;
    const statuses = BUYERS.map((address) => kind.unsent?.[address] ?? 'SENT');
    await expect.poll(() => Promise.all(orders.map(statusesOf)), { timeout: 60_000 }).toEqual(statuses);
    expect(received.toSorted()).toEqual(BUYERS.filter((address) => kind.unsent?.[address] === undefined));
    if (kind.error === undefined) expect(errors()).toEqual([]);
    if (kind.maxLogins !== undefined) expect(logins).toBeLessThanOrEqual(SENDERS);
    // The failure of one mail has cost no other an attempt.
    if (kind.unsent !== undefined) expect(errors().filter((error) => !kind.error?.test(error))).toEqual([]);
  });
});
