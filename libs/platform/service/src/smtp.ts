/** The connection to a mail server. The service that sends mail and the command that checks its settings share it. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { domainToASCII } from 'node:url';
import { callbackify } from 'node:util';
import { type Cancel, peerTimers } from '@seatlog/runtime';
import { createTransport, type SendMailOptions, type Transporter } from 'nodemailer';
import { type ConnectionUrlOptions, parseConnectionUrl } from 'nodemailer/lib/shared';

/** The limit until the server asks for the text. It has nothing of the mail before that, so a retry is safe. */
const BEFORE_TEXT_MS = 20_000;
/** The limit after that (RFC 5321, 4.5.3.2). A server may have delivered a mail whose response nobody waited for. */
const AFTER_TEXT_MS = 10 * 60_000;
const TIMEOUTS = { connectionTimeout: AFTER_TEXT_MS, greetingTimeout: AFTER_TEXT_MS, socketTimeout: AFTER_TEXT_MS };
const NEXT_ADDRESS_MS = 2000;
const CLOSE_MS = 1000;

/** How far a mail has come. `handed-over` means that the server may have the end of its text. */
export type SmtpStage = 'connecting' | 'logged-in' | 'handed-over';

/** Each call has a connection of its own, so it cannot affect another call. */
export class SmtpClient {
  readonly #options: ConnectionUrlOptions;
  readonly #from: string;
  readonly #beforeTextMs: number;

  constructor(url: string, from: string) {
    const { greetingTimeout, ...options } = parseConnectionUrl(url);
    // On a host whose name has no dot, as in a container, the greeting would be `[127.0.0.1]`, which Google's relay refuses.
    const name = domainToASCII(/@([^@\s>]+)>?\s*$/.exec(from)?.[1] ?? '');
    const defaults = { name, requireTLS: Boolean(options.auth?.pass), ...TIMEOUTS };
    // Nodemailer would use TLS on port 465, whatever the scheme.
    this.#options = { ...defaults, ...options, secure: new URL(url).protocol === 'smtps:' };
    this.#from = from;
    this.#beforeTextMs = Math.max(Number(greetingTimeout) || 0, BEFORE_TEXT_MS);
  }

  /** Connects and logs in, but sends nothing. */
  verify(): Promise<void> {
    return this.#call(new AbortController().signal, (transport) => transport.verify());
  }

  /** Until the mail is handed over, `signal` takes the mail back, because a server discards a text that does not end. */
  send(mail: SendMailOptions, signal: AbortSignal, onStage: (stage: SmtpStage) => void): Promise<void> {
    return this.#call(signal, (transport, cancelLimit) => {
      // Runs when the server asks for the text.
      async function* handOver(text: AsyncIterable<unknown>): AsyncGenerator {
        cancelLimit();
        yield* text;
        onStage('handed-over');
      }
      transport.use('stream', ({ message }, done) => {
        message.processFunc((text) => {
          onStage('logged-in');
          return Readable.from(handOver(text), { objectMode: false });
        });
        done();
      });
      return transport.sendMail({ ...mail, from: this.#from });
    });
  }

  async #call(
    stop: AbortSignal,
    work: (transport: Transporter, cancelLimit: Cancel) => Promise<unknown>,
  ): Promise<void> {
    const limit = new AbortController();
    const cancelLimit = peerTimers.schedule(this.#beforeTextMs, () => limit.abort());
    const signal = AbortSignal.any([stop, limit.signal]);
    let connection: Socket | undefined;
    const getSocket = callbackify(async (_options: unknown) => {
      connection = await openSocket(this.#options, signal);
      return { connection };
    });
    try {
      await work(createTransport({ ...this.#options, pool: false, getSocket }), cancelLimit);
    } catch (cause) {
      // The error for several addresses has no message of its own.
      if (!limit.signal.aborted) throw cause instanceof AggregateError ? cause.errors[0] : cause;
      const message = `The mail server has not responded within ${this.#beforeTextMs} ms (greetingTimeout in SMTP_URL)`;
      throw new Error(message, { cause });
    } finally {
      cancelLimit();
      if (connection !== undefined) await waitForClose(connection);
    }
  }
}

/** A server counts a connection until it has closed its own end, and may refuse the next one until then. */
async function waitForClose(socket: Socket): Promise<void> {
  if (socket.destroyed) return;
  await once(socket, 'close', { signal: AbortSignal.timeout(CLOSE_MS) }).catch(() => socket.destroy());
}

/** Nodemailer would keep the addresses of a host for five minutes, and wait minutes for one that is down. */
async function openSocket(
  { host, secure, port, localAddress }: ConnectionUrlOptions & { readonly localAddress?: string | undefined },
  signal: AbortSignal,
): Promise<Socket> {
  const endpoint = { host, port: Number(port) || (secure ? 465 : 587), localAddress };
  // Later errors reach the caller through Nodemailer, which removes its listener when it starts TLS.
  const socket = connect({ ...endpoint, signal, autoSelectFamilyAttemptTimeout: NEXT_ADDRESS_MS }).on(
    'error',
    () => {},
  );
  // TLS binds to the handle that the socket has, and Node.js replaces that handle for each further address.
  await once(socket, 'connect');
  return socket;
}
