import dns from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, createConnection, Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import type { MailMessage } from '@seatlog/contracts';
import { freePort, issueCertificate } from '@seatlog/local-stack';
import { peerTimers } from '@seatlog/runtime';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';
import { expect, it, onTestFinished, vi } from 'vitest';
import { delayAfter, MailServer, outcomeOfFailure } from './mail-server.ts';

const certificate = await issueCertificate('localhost');
const mailTo = (name: string): MailMessage => ({
  to: { name, address: `${name}@example.org` },
  subject: 'Tickets',
  text: 'Tickets',
  html: '<p>Tickets',
  attachments: [],
});

async function connect(handlers: SMTPServerOptions, query = '', login = '') {
  const options = { disabledCommands: ['STARTTLS', 'AUTH'], disableReverseLookup: true, closeTimeout: 1 };
  const smtp = new SMTPServer({ ...certificate, ...options, ...handlers }).on('error', () => {});
  const socket = smtp.listen(0, '127.0.0.1');
  await once(socket, 'listening');
  onTestFinished(() => new Promise<void>((resolve) => smtp.close(resolve)));
  const { port } = socket.address() as AddressInfo;
  const server = new MailServer(`smtp://${login}127.0.0.1:${port}?greetingTimeout=600000${query}`, 'shop@example.org');
  onTestFinished(() => server.close(0));
  const send = async (name: string): Promise<string> => {
    return (await server.send(mailTo(name), { messageId: name, attempts: 1 })).status;
  };
  return { smtp, server, send };
}

const refusal = (command: string, response: string) => ({
  command,
  response,
  responseCode: Number(response.slice(0, 3)),
});

it.each([
  ['MAIL FROM', '550 no'],
  ['CONN', '421 4.7.0 Too many connections'],
  ['RCPT TO', '421 4.3.2 Service shutting down'],
  ['RCPT TO', '421 mx.example.org Service not available, closing transmission channel'],
  ['DATA', '421 4.7.0 Try again later, closing connection.'],
  ['DATA', '421 4.3.0 Temporary System Problem. Try again later.'],
  ['RCPT TO', '451 4.3.5 Server configuration problem'],
  ['DATA', '452 4.3.1 Insufficient system storage'],
  ['DATA', '451 4.3.0 Error: queue file write error'],
  ['RCPT TO', '530 5.7.0 Must issue a STARTTLS command first'],
  ['RCPT TO', '553 5.7.1 <tickets@example.org>: Sender address rejected: not owned by user shop'],
  ['RCPT TO', '450 4.1.8 Domain not found'],
  ['RCPT TO', '554 5.7.1 <anna@example.org>: Relay access denied'],
  ['RCPT TO', '550 relay not permitted'],
  ['RCPT TO', '554 5.7.1 <host[192.0.2.1]>: Client host rejected: Access denied'],
  ['RCPT TO', '504 5.5.2 <shop>: Helo command rejected: need fully-qualified hostname'],
  ['RCPT TO', '550 SMTP AUTH is required for message submission on port 587'],
  ['DATA', '554 Message rejected: Email address is not verified'],
  ['DATA', '550 The from address does not match a verified identity'],
  ['DATA', '554 5.2.252 SendAsDenied'],
  ['DATA', '550 5.4.5 Daily user sending limit exceeded'],
  ['DATA', '550 5.4.5 Daily SMTP relay limit exceeded for user.'],
  ['DATA', '554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException'],
  ['DATA', '554 Access denied: User arn:aws:iam::1:user/shop is not authorized to perform ses:SendRawEmail'],
  ['DATA', '454 Throttling failure: Daily message quota exceeded'],
  ['DATA', '554 Message rejected: Sending paused for this account.'],
])('E10: never gives up if the response to %s is about the shop: %s', (command, response) => {
  const outcome = outcomeOfFailure(refusal(command, response), 1000, command === 'DATA');
  expect(outcome).toMatchObject({ status: 'DUE', delayMs: 2000, isOutage: true });
});

it.each([
  ['RCPT TO', '550 5.1.1 <anna@example.org>: Recipient address rejected: User unknown in relay recipient table'],
  ['RCPT TO', '550 no mailbox sender@auth.example'],
  ['RCPT TO', '552 5.2.2 The email account that you tried to reach is over quota'],
  ['RCPT TO', '550 5.4.1 Recipient address rejected: Access denied'],
  ['DATA', '552 5.3.4 Message too big'],
])('E10: gives up if the response to %s is about this mail: %s', (command, response) => {
  expect(outcomeOfFailure(refusal(command, response), 1, false).status).toBe('FAILED');
});

it.each([
  [{ code: 'EENVELOPE' }, 1, true],
  [{ code: 'ECONNECTION' }, 1000, false],
  [refusal('DATA', '500 no'), 1, true],
  [refusal('RCPT TO', '452 full'), 99, false],
  [refusal('RCPT TO', '452 full'), 100, true],
  [refusal('RCPT TO', '451 4.3.0 Temporary lookup failure'), 100, true],
  [refusal('RCPT TO', '421 4.4.5 Try this domain later'), 100, true],
  [refusal('DATA', '451 4.3.0 The filter has failed'), 100, true],
  [refusal('RCPT TO', '550 no sender.a@a.auth.example'), 1, true],
])('E10: gives up a postponed mail after a day, and none in an outage: %j, attempt %i', (error, attempts, expected) => {
  expect(outcomeOfFailure(error, attempts, false).status).toBe(expected ? 'FAILED' : 'DUE');
});

it('E10: does not repeat a text quickly that the server may have delivered', () => {
  expect(outcomeOfFailure(new Error('reset'), 1000, true)).toEqual({ status: 'DUE', error: 'reset', delayMs: 900_000 });
});

/** Gives every name the addresses 127.0.0.2 and 127.0.0.1. The response takes some time, as on a real network. */
function resolveToTwoAddresses() {
  const addresses = ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation((...parameters: unknown[]) => {
    const done = parameters.at(-1) as (error: null, all: dns.LookupAddress[]) => void;
    setTimeout(done, 20, null, addresses);
  });
  onTestFinished(() => lookup.mockRestore());
}

async function sendTo(url: string) {
  const server = new MailServer(url, 'shop@example.org');
  onTestFinished(() => server.close(0));
  return server.send(mailTo('anna'), { messageId: 'anna', attempts: 1 });
}

it.runIf(process.platform === 'linux')('E10: names the cause if all addresses of the host fail', async () => {
  const port = await freePort();
  resolveToTwoAddresses();
  expect(await sendTo(`smtp://localhost:${port}`)).toMatchObject({ error: expect.stringContaining('ECONNREFUSED') });
});

// Only Linux has a second loopback address.
it.runIf(process.platform === 'linux').each(['smtp', 'smtps'])(
  'E10: tries the next address of a host if one refuses or is silent, with %s://',
  { tags: 'long' },
  async (scheme) => {
    const { smtp } = await connect({ secure: scheme === 'smtps' });
    const { port } = smtp.server.address() as AddressInfo;
    const url = `${scheme}://localhost:${port}?tls.rejectUnauthorized=false`;
    resolveToTwoAddresses();
    expect(await sendTo(url)).toEqual({ status: 'SENT' });
    // A listener that accepts nothing drops further connections when its queue is full.
    const listener = new Worker(
      `require('node:net').createServer().listen({ host: '127.0.0.2', port: ${port}, backlog: 1 }, () => {
      require('node:worker_threads').parentPort.postMessage('listening');
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    })`,
      { eval: true },
    );
    await once(listener, 'message');
    const queued = [1, 2].map(() => createConnection(port, '127.0.0.2'));
    await Promise.all(queued.map((socket) => once(socket, 'connect')));
    onTestFinished(async () => {
      for (const socket of queued) socket.destroy();
      await listener.terminate();
    });
    // Several, because Nodemailer would shuffle the addresses.
    const outcomes = await Promise.all(Array.from({ length: 16 }, () => sendTo(url)));
    expect(outcomes).toEqual(outcomes.map(() => ({ status: 'SENT' })));
  },
);

it.each([
  ['offers STARTTLS', [], '&tls.rejectUnauthorized=false', 'SENT', [true]],
  ['has a certificate that nobody vouches for', [], '', 'DUE', []],
  ['lacks STARTTLS', ['STARTTLS'], '', 'DUE', []],
  ['lacks STARTTLS, and the URL allows that', ['STARTTLS'], '&requireTLS=false', 'SENT', [false]],
])('E14: protects the password if the server %s', async (_, disabledCommands, query, status, expected) => {
  const encrypted: boolean[] = [];
  const onAuth: SMTPServerOptions['onAuth'] = (_login, { secure }, done) =>
    done(null, { user: encrypted.push(secure) });
  const { send } = await connect({ disabledCommands, allowInsecureAuth: true, onAuth }, query, 'shop:secret@');
  expect([await send('anna'), encrypted]).toEqual([status, expected]);
});

it.each([
  ['onConnect', { delayMs: 2000, isOutage: true }],
  ['onRcptTo', { delayMs: 900_000 }],
])('E10: silence is an outage only before the login: %s', async (step, expected) => {
  using schedule = vi.spyOn(peerTimers, 'schedule');
  const { server } = await connect({ [step]: () => schedule.mock.lastCall?.[1]() });
  const outcome = await server.send(mailTo('anna'), { messageId: 'anna', attempts: 50 });
  expect(outcome).toEqual({ status: 'DUE', error: expect.stringContaining('within 600000 ms'), ...expected });
});

/** Returns the handlers of a server that counts its connections. `respond` decides about the nth mail of one. */
function counting(respond: (mail: number, connection: number) => Error | 'silence' | null) {
  const mails = new Map<string, number>();
  const handlers: SMTPServerOptions = {
    onMailFrom(_address, { id }, done) {
      mails.set(id, (mails.get(id) ?? 0) + 1);
      const response = respond(mails.get(id) ?? 0, mails.size);
      if (response !== 'silence') done(response);
    },
  };
  return { handlers, mails };
}
const failure = (responseCode: number) => Object.assign(new Error('No more'), { responseCode });

it('E10: keeps one connection for mails that follow each other, also after a refused recipient', async () => {
  const { handlers, mails } = counting(() => null);
  const { send } = await connect({
    ...handlers,
    onRcptTo: ({ address }, _session, done) => done(address.startsWith('bad') ? failure(550) : null),
  });
  expect([await send('anna'), await send('bad'), await send('ben')]).toEqual(['SENT', 'FAILED', 'SENT']);
  expect([...mails.values()]).toEqual([3]);
});

it.each([421, 452, 530])('E10: replaces a connection that refuses a further mail with %i', async (code) => {
  const { handlers, mails } = counting((mail) => (mail > 1 ? failure(code) : null));
  const { send } = await connect(handlers);
  expect([await send('anna'), await send('ben'), await send('cleo')]).toEqual(['SENT', 'SENT', 'SENT']);
  expect(mails.size).toBe(3);
});

it.each([
  ['recipient', 550, '5.7.1 Too many messages in this session'],
  ['recipient', 452, '4.5.3 Too many recipients'],
  ['recipient', 530, '5.7.0 Authentication required'],
  ['recipient', 451, '4.3.2 System not accepting network messages'],
  ['text', 554, '5.7.0 Message limit per connection exceeded'],
])('E10: replaces a connection that refuses a further %s with %i %s', async (step, responseCode, text) => {
  const { handlers, mails } = counting(() => null);
  const refusal = (at: string, id: string) =>
    at === step && mails.get(id) !== 1 ? Object.assign(new Error(text), { responseCode }) : null;
  const { send } = await connect({
    ...handlers,
    onRcptTo: (_address, { id }, done) => done(refusal('recipient', id)),
    onData: (stream, { id }, done) => void stream.resume().on('end', () => done(refusal('text', id))),
  });
  expect([await send('anna'), await send('ben'), mails.size]).toEqual(['SENT', 'SENT', 2]);
});

it('E10: connects again once a minute while the server refuses the sender', { tags: 'long' }, async () => {
  const { handlers, mails } = counting((_mail, connection) => (connection === 1 ? failure(553) : null));
  const { send } = await connect(handlers, '&maxConnections=1');
  expect([await send('anna'), await send('ben'), mails.size]).toEqual(['DUE', 'DUE', 1]);
  const now = performance.now.bind(performance);
  using _later = vi.spyOn(performance, 'now').mockImplementation(() => now() + 60_000);
  expect([await send('anna'), await send('ben'), mails.size]).toEqual(['DUE', 'SENT', 2]);
});

it('E10: replaces a connection that has gone silent, without failing the mail', async () => {
  using schedule = vi.spyOn(peerTimers, 'schedule');
  const { handlers, mails } = counting((mail) => {
    if (mail === 1) return null;
    schedule.mock.lastCall?.[1]();
    return 'silence';
  });
  const { send } = await connect(handlers);
  expect([await send('anna'), await send('ben'), mails.size]).toEqual(['SENT', 'SENT', 2]);
});

it('E10: ends an idle connection, and opens another for the next mail', async () => {
  const { smtp, send } = await connect({}, '&idleTimeout=1');
  expect(await send('anna')).toBe('SENT');
  await expect.poll(() => smtp.connections.size, { timeout: 60_000 }).toBe(0);
  expect(await send('ben')).toBe('SENT');
});

it('E10: does not repeat a text by itself after the server has hung up on it', async () => {
  let texts = 0;
  const { smtp, send } = await connect({
    onData: (stream, _session, done) =>
      void stream.resume().on('end', () => {
        if ((texts += 1) === 1) return done();
        for (const connection of smtp.connections) connection.close();
      }),
  });
  expect([await send('anna'), await send('ben'), texts]).toEqual(['SENT', 'DUE', 2]);
});

it('E10: fails a mail without a valid recipient', () => {
  expect(outcomeOfFailure({ code: 'EENVELOPE' }, 1, true).status).toBe('FAILED');
});

it('E10: doubles the delay up to 15 minutes', () => {
  expect([1, 2, 50].map(delayAfter)).toEqual([2000, 4000, 900_000]);
});

it.each([
  ['responds in time', 60_000, 'SENT'],
  ['responds too late', 0, 'FAILED'],
])(
  'E10: a stop leaves exactly those mails due that the server does not get, if it %s',
  async (_, timeoutMs, status) => {
    const [recipients, texts]: [(() => void)[], (() => void)[]] = [[], []];
    const { smtp, server, send } = await connect({
      onRcptTo: ({ address }, _session, done) => (address.startsWith('quick') ? done() : void recipients.push(done)),
      onData: (stream, _session, done) => void stream.resume().on('end', () => texts.push(done)),
    });
    const outcomes = ['quick1', 'quick2', 'slow1', 'slow2', 'slow3', 'queued'].map(send);
    await expect.poll(() => [texts.length, recipients.length], { timeout: 60_000 }).toEqual([2, 3]);
    server.close(timeoutMs);
    if (timeoutMs === 0) await Promise.all(outcomes);
    for (const respond of [...recipients, ...texts]) respond();
    expect(await Promise.all([...outcomes, send('late')])).toEqual([status, status, ...Array(5).fill('DUE')]);
    await expect.poll(() => smtp.connections.size, { timeout: 60_000 }).toBe(0);
    expect(texts).toHaveLength(2);
  },
);

it.each([
  ['', 5],
  ['&maxConnections=2', 2],
  ['&maxConnections=20', 5],
])('E10: limits its connections: %j', async (query, limit) => {
  const texts: (() => void)[] = [];
  const { smtp, send } = await connect(
    { onData: (stream, _session, done) => void stream.resume().on('end', () => texts.push(done)) },
    query,
  );
  const outcomes = Array.from({ length: 2 * limit }, (_, index) => send(`fan${index}`));
  for (let round = 0; round < 2; round++) {
    await expect.poll(() => [texts.length, smtp.connections.size], { timeout: 60_000 }).toEqual([limit, limit]);
    for (const respond of texts.splice(0)) respond();
  }
  expect(await Promise.all(outcomes)).toEqual(outcomes.map(() => 'SENT'));
});

it.each([false, true])(
  'E10: keeps to a server that allows one connection, with TLS: %s',
  { tags: 'long' },
  async (secure) => {
    const { smtp } = await connect({ secure, maxClients: 1 });
    const { port } = smtp.server.address() as AddressInfo;
    const url = `${secure ? 'smtps' : 'smtp'}://127.0.0.1:${port}?maxConnections=1&maxMessages=2&tls.rejectUnauthorized=false`;
    const server = new MailServer(url, 'shop@example.org');
    onTestFinished(() => server.close(0));
    const send = () => server.send(mailTo('anna'), { messageId: 'anna', attempts: 1 });
    expect(await Promise.all(Array.from({ length: 10 }, send))).toEqual(
      Array.from({ length: 10 }, () => ({ status: 'SENT' })),
    );
  },
);

it('E10: speaks plain SMTP on port 465 if the scheme says so', async () => {
  const { smtp } = await connect({});
  const { port } = smtp.server.address() as AddressInfo;
  const server = new MailServer('smtp://127.0.0.1:465', 'shop@example.org');
  onTestFinished(() => server.close(0));
  // Only root may listen on that port.
  const open = Socket.prototype.connect as (this: Socket, ...args: unknown[]) => Socket;
  using redirect = vi.spyOn(Socket.prototype, 'connect').mockImplementation(function (this: Socket) {
    return open.call(this, port, '127.0.0.1');
  });
  expect(await server.send(mailTo('anna'), { messageId: 'anna', attempts: 1 })).toEqual({ status: 'SENT' });
  expect(redirect.mock.calls.flat(2)).toContainEqual(expect.objectContaining({ port: 465 }));
});
