import dns from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, createConnection, Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';
import { expect, it, onTestFinished, vi } from 'vitest';
import { delayAfter, MailServer, outcomeOfFailure } from './mail-server.ts';

/** Long enough for a server that responds, also on a busy machine. */
const SHORT_LIMIT = 'greetingTimeout=4000';
const mailTo = (name: string) => ({ to: `${name}@example.org`, text: 'Tickets', attachments: [] }) as never;

async function connect(handlers: SMTPServerOptions, query = 'greetingTimeout=600000') {
  const options = { disabledCommands: ['STARTTLS', 'AUTH'], disableReverseLookup: true, closeTimeout: 1 };
  const smtp = new SMTPServer({ ...options, ...handlers }).on('error', () => {});
  const socket = smtp.listen(0, '127.0.0.1');
  await once(socket, 'listening');
  onTestFinished(() => new Promise<void>((resolve) => smtp.close(resolve)));
  const { port } = socket.address() as AddressInfo;
  const server = new MailServer(`smtp://127.0.0.1:${port}?${query}`, 'shop@example.org', 1);
  onTestFinished(() => server.close(0));
  const send = async (name: string): Promise<string> => {
    return (await server.send(mailTo(name), { messageId: name, attempts: 1 } as never)).status;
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
  ['RCPT TO', '421 closing'],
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
  expect(outcome).toMatchObject({ status: 'DUE', delayMs: 10_000, isOutage: true });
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
  [refusal('RCPT TO', '550 no sender.a@a.auth.example'), 1, true],
])('E10: gives up a postponed mail after a day, and none in an outage: %j, attempt %i', (error, attempts, expected) => {
  expect(outcomeOfFailure(error, attempts, false).status).toBe(expected ? 'FAILED' : 'DUE');
});

it('E10: does not repeat a text quickly that the server may have delivered', () => {
  expect(outcomeOfFailure(new Error('reset'), 1000, true)).toEqual({ status: 'DUE', error: 'reset', delayMs: 900_000 });
});

it('E10: names the cause if all addresses of the host fail', () => {
  expect(outcomeOfFailure(new AggregateError([new Error('refused')]), 1, false)).toMatchObject({ error: 'refused' });
});

// Only Linux has a second loopback address.
it.runIf(process.platform === 'linux')('E10: tries the next address of a host if one does not respond', async () => {
  const { smtp } = await connect({ onData: (stream, _session, done) => void stream.resume().on('end', done) });
  const { port } = smtp.server.address() as AddressInfo;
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
  const addresses = ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
  const resolve = (_name: string, _options: object, done: (error: null, all: object[]) => void) =>
    done(null, addresses);
  const lookup = vi.spyOn(dns, 'lookup').mockImplementation(resolve as never);
  // Several, because Nodemailer would shuffle the addresses.
  const servers = Array.from({ length: 16 }, () => new MailServer(`smtp://localhost:${port}`, 'shop@example.org'));
  onTestFinished(async () => {
    for (const server of servers) server.close(0);
    lookup.mockRestore();
    for (const socket of queued) socket.destroy();
    await listener.terminate();
  });
  const message = { to: 'anna@example.org', text: 'Tickets', attachments: [] };
  const outcomes = servers.map((server) => server.send(message as never, { messageId: 'anna', attempts: 1 } as never));
  expect(await Promise.all(outcomes)).toEqual(servers.map(() => ({ status: 'SENT' })));
  expect(lookup).toHaveBeenCalled();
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

it.each([1, 10])(
  'E10: sends %i mails once over new connections, after the open ones have gone silent',
  async (count) => {
    const used: string[] = [];
    let silent: readonly string[] = [];
    const { send } = await connect(
      {
        onMailFrom: (_address, { id }, done) => (silent.includes(id) ? undefined : done()),
        onData: (stream, { id }, done) => void stream.resume().on('end', () => done(null, `mail ${used.push(id)}`)),
      },
      SHORT_LIMIT,
    );
    const sendMany = (length: number) => Promise.all(Array.from({ length }, (_, index) => send(`fan${index}`)));
    await sendMany(5);
    silent = used.splice(0);
    expect(await sendMany(count)).toEqual(Array(count).fill('SENT'));
    expect(used).toHaveLength(count);
  },
);

it.each([1, 2])('E10, F74: tries a second connection, and then reports an outage, if %i are silent', async (silent) => {
  let connections = 0;
  const onConnect: SMTPServerOptions['onConnect'] = (_session, done) => (++connections > silent ? done() : undefined);
  const { server } = await connect({ onConnect }, SHORT_LIMIT);
  expect(await server.send(mailTo('anna'), { messageId: 'anna', attempts: 50 } as never)).toEqual(
    silent === 1
      ? { status: 'SENT' }
      : { status: 'DUE', error: expect.stringContaining('greetingTimeout'), delayMs: 10_000, isOutage: true },
  );
  expect(connections).toBe(2);
});

it.each([
  ['', 5],
  ['&maxConnections=2', 2],
  ['&maxConnections=20', 5],
  ['&rateLimit=14', 5],
])('E10: waits for a server that is slow after the text, with no further connection: %j', async (query, limit) => {
  const texts: (() => void)[] = [];
  let connections = 0;
  const { send } = await connect(
    {
      onConnect: (_session, done) => done(void connections++),
      onData: (stream, _session, done) => void stream.resume().on('end', () => texts.push(done)),
    },
    SHORT_LIMIT + query,
  );
  const outcomes = Array.from({ length: 2 * limit }, (_, index) => send(`fan${index}`));
  await expect.poll(() => texts).toHaveLength(limit);
  // When this mail has failed, the short limit has passed for the others too.
  expect(await (await connect({ onConnect: () => {} }, SHORT_LIMIT)).send('clock')).toBe('DUE');
  for (const respond of texts.splice(0)) respond();
  await expect.poll(() => texts).toHaveLength(limit);
  for (const respond of texts) respond();
  expect([await Promise.all(outcomes), connections]).toEqual([outcomes.map(() => 'SENT'), limit]);
});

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
  expect(await server.send(mailTo('anna'), { messageId: 'anna', attempts: 1 } as never)).toEqual({ status: 'SENT' });
  expect(redirect.mock.calls.flat(2)).toContainEqual(expect.objectContaining({ port: 465 }));
});
