import dns from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, createConnection } from 'node:net';
import { Worker } from 'node:worker_threads';
import { SMTPServer, type SMTPServerOptions } from 'smtp-server';
import { expect, it, onTestFinished, vi } from 'vitest';
import { delayAfter, isFinal, MailServer } from './mail-server.ts';

async function connect(handlers: SMTPServerOptions, minSilenceMs = 600_000, minSetupSilenceMs = 600_000) {
  const options = { disabledCommands: ['STARTTLS', 'AUTH'], disableReverseLookup: true, closeTimeout: 1 };
  const smtp = new SMTPServer({ ...options, ...handlers }).on('error', () => {});
  const socket = smtp.listen(0, '127.0.0.1');
  await once(socket, 'listening');
  onTestFinished(() => new Promise<void>((resolve) => smtp.close(resolve)));
  const server = new MailServer(
    `smtp://127.0.0.1:${(socket.address() as AddressInfo).port}`,
    'shop@example.org',
    minSilenceMs,
    minSetupSilenceMs,
  );
  onTestFinished(() => server.close(0));
  const send = async (name: string): Promise<string> => {
    const message = { to: `${name}@example.org`, text: 'Tickets', attachments: [] };
    return (await server.send(message as never, { messageId: name, attempts: 1 } as never)).status;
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
  expect(isFinal(refusal(command, response), 1000)).toBe(false);
});

it.each([
  ['RCPT TO', '550 5.1.1 <anna@example.org>: Recipient address rejected: User unknown in relay recipient table'],
  ['RCPT TO', '550 no mailbox sender@auth.example'],
  ['RCPT TO', '552 5.2.2 The email account that you tried to reach is over quota'],
  ['RCPT TO', '550 5.4.1 Recipient address rejected: Access denied'],
  ['DATA', '552 5.3.4 Message too big'],
])('E10: gives up if the response to %s is about this mail: %s', (command, response) => {
  expect(isFinal(refusal(command, response), 1)).toBe(true);
});

it.each([
  [{ code: 'EENVELOPE' }, 1, true],
  [{ code: 'ECONNECTION' }, 1000, false],
  [refusal('DATA', '500 no'), 1, true],
  [refusal('RCPT TO', '452 full'), 99, false],
  [refusal('RCPT TO', '452 full'), 100, true],
  [refusal('RCPT TO', '550 no sender.a@a.auth.example'), 1, true],
])('E10: gives up a postponed mail after a day, and none in an outage: %j, attempt %i', (error, attempts, expected) => {
  expect(isFinal(error, attempts)).toBe(expected);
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
      100,
    );
    const sendMany = (length: number) => Promise.all(Array.from({ length }, (_, index) => send(`fan${index}`)));
    await sendMany(5);
    silent = used.splice(0);
    expect(await sendMany(count)).toEqual(Array(count).fill('SENT'));
    expect(used).toHaveLength(count);
  },
);

it('E10: gives up one connection that is silent before the envelope, and waits for a slow greeting on the next', async () => {
  const greetings: (() => void)[] = [];
  const { send } = await connect({ onConnect: (_session, done) => void greetings.push(done) }, 600_000, 2000);
  const outcome = send('anna');
  await expect.poll(() => greetings, { timeout: 60_000 }).toHaveLength(2);
  greetings[1]?.();
  expect(await outcome).toBe('SENT');
});

it('E10: waits for a server that is slow before or after the text, and sends each text once', async () => {
  const texts: (() => void)[] = [];
  const envelopes: (() => void)[] = [];
  const { send } = await connect(
    {
      onRcptTo: ({ address }, _session, done) => (address.startsWith('before') ? void envelopes.push(done) : done()),
      onData: (stream, _session, done) => void stream.resume().on('end', () => texts.push(done)),
    },
    100,
  );
  const untilLength = (list: readonly unknown[], length: number) =>
    expect.poll(() => list, { timeout: 60_000 }).toHaveLength(length);
  const outcomes = [send('after')];
  await untilLength(texts, 1);
  // When a mail comes over its second connection, the time for silence has passed for the earlier mails too.
  for (const count of [1, 2]) {
    outcomes.push(send(`before${count}`));
    await untilLength(envelopes, 2 * count);
  }
  for (const respond of envelopes) respond();
  await untilLength(texts, 3);
  for (const respond of texts) respond();
  expect([await Promise.all(outcomes), texts.length]).toEqual([['SENT', 'SENT', 'SENT'], 3]);
});
