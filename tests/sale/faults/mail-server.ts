import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { callbackify } from 'node:util';
import { SMTPServer } from 'smtp-server';

/** Keeps the Message-IDs of each recipient's tickets and notices. While it is down, it drops its connections. */
export async function startMailServer() {
  const state = {
    isDown: false,
    received: 0,
    copies: 0,
    tickets: new Map<string, Set<string>>(),
    notices: new Map<string, Set<string>>(),
  };
  const receive = async (stream: NodeJS.ReadableStream, to: string): Promise<void> => {
    const mail = await text(stream);
    const isNotice = /^Subject: New date/m.test(mail);
    const ids = isNotice ? state.notices : state.tickets;
    ids.getOrInsertComputed(to, () => new Set()).add(/^Message-ID:\s+(\S+)/im.exec(mail)?.[1] ?? mail);
    state.received += 1;
    state.copies += Number(isNotice);
  };
  const refuseIfDown = (done: (error?: Error) => void) =>
    done(state.isDown ? Object.assign(new Error('down'), { responseCode: 421 }) : undefined);
  const server = new SMTPServer({
    disabledCommands: ['STARTTLS', 'AUTH'],
    disableReverseLookup: true,
    closeTimeout: 1,
    onConnect: (_, done) => refuseIfDown(done),
    onMailFrom: (_address, _session, done) => refuseIfDown(done),
    onData: (stream, { envelope }, done) => callbackify(receive)(stream, envelope.rcptTo[0]?.address ?? '', done),
  });
  // A killed fulfilment process resets its connections.
  server.on('error', () => {});
  const socket = server.listen(0, '127.0.0.1');
  await once(socket, 'listening');
  const variables = {
    SEND_MAIL: 'true',
    SMTP_URL: `smtp://127.0.0.1:${(socket.address() as AddressInfo).port}`,
    MAIL_FROM: 'tickets@example.org',
    SHOP_URL: 'http://shop.example',
  };
  return { state, variables, [Symbol.asyncDispose]: () => new Promise<void>((resolve) => server.close(resolve)) };
}
