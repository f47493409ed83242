/** The connection to a mail server. The service that sends mail and the command that checks its settings share it. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { domainToASCII } from 'node:url';
import { callbackify } from 'node:util';
import { peerTimers } from '@seatlog/runtime';
import { createTransport, type SendMailOptions, type Transporter } from 'nodemailer';
import { parseSmtpUrl, type SmtpOptions, smtpUrlProblem } from './smtp-url.ts';

export { parseSmtpUrl, smtpUrlProblem };

/** The limit until the server asks for the text. It has nothing of the mail before that, so a retry is safe. */
const BEFORE_TEXT_MS = 20_000;
/** The limit after that (RFC 5321, 4.5.3.2). A server may have delivered a mail whose response nobody waited for. */
const AFTER_TEXT_MS = 10 * 60_000;
const TIMEOUTS = { connectionTimeout: AFTER_TEXT_MS, greetingTimeout: AFTER_TEXT_MS, socketTimeout: AFTER_TEXT_MS };
/**
 * An idle connection ends soon, because servers limit connections, and gateways forget them. The pool repeats a mail only
 * if the connection ends before the text, as it does when a server has closed it at that moment.
 */
const POOL = { pool: true, maxConnections: 1, maxRequeues: 1, rateLimit: 0 } as const;
const IDLE_MS = 30_000;
/** A connection that has only had refusals for so long ends, because a server applies a correction to new ones. */
const REFUSED_FOR_MS = 60_000;
/** Servers end a session, or limit its mails, at any step. Each mail has one recipient, so no mail has too many. */
const ABOUT_THE_SESSION = /^(?:503|530)\b|\b4\.3\.2\b|\b(?:session|connection|too many)\b/i;
const NEXT_ADDRESS_MS = 2000;
const CLOSE_MS = 1000;

/** How far a mail has come. `handed-over` means that the server may have the end of its text. */
export type SmtpStage = 'connecting' | 'logged-in' | 'handed-over';

interface Transfer {
  readonly onStage: (stage: SmtpStage) => void;
  /** Called when the server asks for the text. */
  readonly onText: () => void;
}

class SilentServerError extends Error {}

/**
 * Sends one mail at a time over one connection, which Nodemailer's pool keeps, because servers limit logins. Clients share
 * nothing, so a connection that is refused or silent cannot affect the mail of another client.
 */
export class SmtpClient {
  readonly #options: SmtpOptions;
  readonly #from: string;
  /** Of the sender. */
  readonly #domain: string;
  readonly #beforeTextMs: number;
  #pool: { readonly transport: Transporter; readonly closing: AbortController } | undefined;
  #socket: Socket | undefined;
  #transfer: Transfer | undefined;
  /** Whether the current connection has delivered a mail. */
  #hasDelivered = false;
  /** When it was opened, or has last delivered a mail. */
  #workedAt = 0;

  /** Throws if the URL has an option that would not work. */
  constructor(url: string, from: string) {
    const problem = smtpUrlProblem(url);
    if (problem !== null) throw new Error(`SMTP_URL ${problem}`);
    const { greetingTimeout = BEFORE_TEXT_MS, ...options } = parseSmtpUrl(url);
    this.#from = from;
    this.#domain = domainToASCII(/@([^@\s>]+)>?\s*$/.exec(from)?.[1] ?? '');
    this.#beforeTextMs = Math.max(greetingTimeout, BEFORE_TEXT_MS);
    // On a host whose name has no dot, as in a container, the greeting would be `[127.0.0.1]`, which Google's relay refuses.
    const defaults = { name: this.#domain, idleTimeout: IDLE_MS, ...TIMEOUTS };
    this.#options = { ...defaults, ...options, ...(greetingTimeout < BEFORE_TEXT_MS && { greetingTimeout }) };
  }

  /** Connects and logs in, but sends nothing. */
  async verify(): Promise<void> {
    try {
      await this.#call((transport) => transport.verify());
      await waitForClose(this.#socket);
    } finally {
      this.close();
    }
  }

  /**
   * `messageId` gets the sender's domain. Until the mail is handed over, `signal` takes the mail back, because a server
   * discards a text that does not end.
   */
  async send(
    { messageId, ...mail }: SendMailOptions & { readonly messageId: string },
    signal: AbortSignal,
    onStage: Transfer['onStage'],
  ): Promise<void> {
    const message = { ...mail, from: this.#from, messageId: `<${messageId}@${this.#domain}>`, signal };
    const attempt = (): Promise<void> =>
      this.#call((transport, onText) => {
        this.#transfer = { onStage, onText };
        return transport.sendMail(message);
      });
    await attempt().catch((error: unknown) => {
      const isWorn = this.#hasDelivered && mayBeWorn(error);
      if (isWorn || performance.now() - this.#workedAt > REFUSED_FOR_MS) this.close();
      if (!isWorn) throw error;
      return attempt();
    });
    this.#hasDelivered = true;
    this.#workedAt = performance.now();
  }

  /** Ends the connection at once. The next call opens another. */
  close(): void {
    this.#pool?.transport.close({ force: true });
    this.#pool?.closing.abort();
    this.#pool = undefined;
  }

  async #call(work: (transport: Transporter, cancelLimit: () => void) => Promise<unknown>): Promise<void> {
    const limit = Promise.withResolvers<never>();
    const cancelLimit = peerTimers.schedule(this.#beforeTextMs, () => {
      const message = `The mail server has not responded within ${this.#beforeTextMs} ms (greetingTimeout in SMTP_URL)`;
      limit.reject(new SilentServerError(message));
      // The whole pool, because the mail may be waiting behind a QUIT or a RSET without a response.
      this.close();
    });
    try {
      await Promise.race([limit.promise, work(this.#transport(), cancelLimit)]);
    } catch (cause) {
      // The error for several addresses has no message of its own.
      throw cause instanceof AggregateError ? cause.errors[0] : cause;
    } finally {
      cancelLimit();
    }
  }

  #transport(): Transporter {
    if (this.#pool !== undefined) return this.#pool.transport;
    const closing = new AbortController();
    const getSocket = callbackify(async (_options: unknown) => {
      this.#hasDelivered = false;
      this.#workedAt = performance.now();
      this.#transfer?.onStage('connecting');
      await waitForClose(this.#socket);
      this.#socket = await openSocket(this.#options, closing.signal);
      return { connection: this.#socket };
    });
    const transport = createTransport({ ...this.#options, ...POOL, getSocket });
    transport.use('stream', ({ message }, done) => {
      const transfer = this.#transfer;
      message.processFunc((text) => {
        transfer?.onStage('logged-in');
        return Readable.from(handOver(text, transfer), { objectMode: false });
      });
      done();
    });
    this.#pool = { transport, closing };
    return transport;
  }
}

/** A connection can wear out: a gateway forgets it, or the server ends its session or limits its mails. */
function mayBeWorn(error: unknown): boolean {
  const { command, response = '' } = error as { readonly command?: string; readonly response?: string };
  // A buyer chooses the words of an address.
  const words = response.replace(/\S*@\S*/g, '');
  return error instanceof SilentServerError || command === 'MAIL FROM' || ABOUT_THE_SESSION.test(words);
}

/** Runs when the server asks for the text. */
async function* handOver(text: AsyncIterable<unknown>, transfer: Transfer | undefined): AsyncGenerator {
  transfer?.onText();
  yield* text;
  transfer?.onStage('handed-over');
}

/** A server counts a connection until it has closed its own end, and may refuse the next one until then. */
async function waitForClose(socket: Socket | undefined): Promise<void> {
  if (socket === undefined || socket.destroyed) return;
  await once(socket, 'close', { signal: AbortSignal.timeout(CLOSE_MS) }).catch(() => socket.destroy());
}

/** Nodemailer would keep the addresses of a host for five minutes, and wait minutes for one that is down. */
async function openSocket({ host, secure, port, localAddress }: SmtpOptions, signal: AbortSignal): Promise<Socket> {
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
