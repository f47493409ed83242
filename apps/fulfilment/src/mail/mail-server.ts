import { connect, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { domainToASCII } from 'node:url';
import type { DueMail, MailOutcome } from '@seatlog/booking-database';
import { backoffMs, type Cancel, errorMessage, peerTimers } from '@seatlog/runtime';
import type { MailMessage } from '@seatlog/contracts';
import { createTransport, type Transporter } from 'nodemailer';

export const CONNECTIONS = 5;
/**
 * RFC 5321, 4.5.3.2. A server may have delivered a mail whose response the sender did not wait for. Nodemailer counts the
 * greeting against `connectionTimeout` too.
 */
const TIMEOUTS = { connectionTimeout: 5 * 60_000, greetingTimeout: 5 * 60_000, socketTimeout: 10 * 60_000 };
/** The time to reach the host, and that after which its next address is tried. */
const CONNECT_TIMEOUTS = { timeout: 20_000, autoSelectFamilyAttemptTimeout: 2000 };
/**
 * A connection counts as silent if the server has not asked for the text of a mail within this time, or within twice the
 * time that it took for the last one. The server has nothing of the mail then, so it can go over a new connection.
 */
const MIN_SILENCE_MS = 10_000;
/**
 * The same for the time until a mail has a connection that is logged in. It is longer, because it includes the wait for a
 * place in the pool, and because some servers delay their greeting on purpose.
 */
const MIN_SETUP_SILENCE_MS = 28_000;
const FIRST_DELAY_MS = 2000;
const MAX_DELAY_MS = 15 * 60_000;
/** About a day. Applies only while the server postpones this mail: an outage gives nothing up. */
const MAX_ATTEMPTS = 100;
const AUTHENTICATION_REQUIRED = 530;
/**
 * Servers report a refusal of the shop at any step: Postfix by default after RCPT TO, and many services only after the
 * text. Only two status codes of RFC 3463 name the sender, so the words of the response decide too.
 */
const ABOUT_THE_SHOP = [
  /\b[45]\.1\.[78]\b/,
  /\bsender\b|\bfrom address|send ?as|not verified|not authorized to perform/i,
  // A quota of the shop's account. That of a recipient's mailbox has other words.
  /(?:sending|relay|submission|daily|hourly|monthly)[ \w]{0,20}(?:limit|quota)|sending (?:rate|paused|suspended)|\bthrottl/i,
  /\bauth(?:enticat\w+)?\b|\bclient host\b|\bhelo\b/i,
  /\brelay(?:ing)? (?:access |is )?(?:denied|not )|\bto relay\b/i,
];

/** What Nodemailer has read from the URL. */
interface Endpoint {
  readonly host?: string | undefined;
  readonly port?: number | string | undefined;
  readonly secure?: boolean | undefined;
  readonly localAddress?: string | undefined;
}

interface SmtpError {
  readonly code?: string;
  readonly command?: string;
  readonly response?: string;
  readonly responseCode?: number;
}

const NOT_SENT: MailOutcome = { status: 'DUE', error: 'The service stopped before it sent the mail', delayMs: 0 };
/** The server probably delivers it, so only an operator may send it again. */
const UNCONFIRMED: MailOutcome = {
  status: 'FAILED',
  error:
    'The service stopped before the mail server responded. The server has the whole mail, so it has probably arrived',
};

interface Transfer {
  /** Whether the server may have the end of the text, after which the mail cannot be taken back. */
  isHandedOver: boolean;
  /** Whether the mail has left the queue of its pool. */
  hasConnection: boolean;
  /** Aborts when the connection is silent. That happens once per transfer, because the server may only be slow. */
  readonly silence: AbortController;
  cancelTimer?: Cancel;
  readonly resolve: (outcome: MailOutcome) => void;
}

/** Sends by SMTP, and decides from a failure whether and when to retry. */
export class MailServer {
  readonly #url: string;
  readonly #minSilenceMs: number;
  readonly #minSetupSilenceMs: number;
  readonly #from: string;
  /** By the header Message-ID. */
  readonly #transfers = new Map<string, Transfer>();
  #pool: Transporter;
  /** How long the server took to ask for the text of the last mail. */
  #lastEnvelopeMs = 0;
  #isClosed = false;

  constructor(url: string, from: string, minSilenceMs = MIN_SILENCE_MS, minSetupSilenceMs = MIN_SETUP_SILENCE_MS) {
    this.#url = url;
    this.#from = from;
    this.#minSilenceMs = minSilenceMs;
    this.#minSetupSilenceMs = minSetupSilenceMs;
    this.#pool = this.#openPool();
  }

  send(message: MailMessage, { messageId, attempts }: DueMail): Promise<MailOutcome> {
    if (this.#isClosed) return Promise.resolve(NOT_SENT);
    // The same in every attempt, so that mail programs can drop a duplicate.
    const id = `<${messageId}@seatlog>`;
    const { promise, resolve } = Promise.withResolvers<MailOutcome>();
    const transfer: Transfer = { isHandedOver: false, hasConnection: false, silence: new AbortController(), resolve };
    this.#transfers.set(id, transfer);
    this.#transmit(message, id, transfer).then(
      () => resolve({ status: 'SENT' }),
      (cause: unknown) => resolve(outcomeOfFailure(cause, attempts)),
    );
    return promise.finally(() => {
      transfer.cancelTimer?.();
      this.#transfers.delete(id);
    });
  }

  /** Gives back the mails that the server does not have yet. The others wait up to `timeoutMs` for its response. */
  close(timeoutMs: number): void {
    this.#isClosed = true;
    for (const { isHandedOver, resolve } of this.#transfers.values()) {
      if (isHandedOver) setTimeout(() => resolve(UNCONFIRMED), timeoutMs).unref();
      else resolve(NOT_SENT);
    }
    this.#pool.close();
  }

  #openPool(): Transporter {
    // On a host whose name has no dot, as in a container, the greeting would be `[127.0.0.1]`, which Google's relay
    // refuses. A `name` in the URL takes precedence.
    const name = domainToASCII(/@([^@\s>]+)>?\s*$/.exec(this.#from)?.[1] ?? '');
    const options = { url: this.#url, name, getSocket, maxConnections: CONNECTIONS, ...TIMEOUTS };
    const pool = createTransport({ ...options, pool: true });
    pool.use('stream', ({ message }, done) => {
      // The pool calls this function when the mail has a connection, before it sends the envelope.
      message.processFunc((text) => {
        const transfer = this.#transfers.get(message.messageId());
        if (transfer !== undefined) {
          transfer.hasConnection = true;
          this.#watchSilence(transfer, pool, this.#minSilenceMs);
        }
        return Readable.from(this.#handOver(transfer, text, performance.now()), { objectMode: false });
      });
      done();
    });
    return pool;
  }

  #watchSilence(transfer: Transfer, pool: Transporter, minMs: number): void {
    transfer.cancelTimer?.();
    if (transfer.silence.signal.aborted) return;
    transfer.cancelTimer = peerTimers.schedule(Math.max(minMs, 2 * this.#lastEnvelopeMs), () => {
      transfer.silence.abort();
      if (pool !== this.#pool) return;
      // The idle connections are probably silent too. The busy ones finish their mails.
      pool.close();
      this.#pool = this.#openPool();
    });
  }

  /** Runs when the server asks for the text. A server discards a text that does not end. */
  async *#handOver(transfer: Transfer | undefined, text: AsyncIterable<unknown>, envelopeAt: number): AsyncGenerator {
    transfer?.cancelTimer?.();
    this.#lastEnvelopeMs = performance.now() - envelopeAt;
    yield* text;
    if (this.#isClosed) throw new Error('The service is stopping');
    if (transfer !== undefined) transfer.isHandedOver = true;
  }

  async #transmit(message: MailMessage, messageId: string, transfer: Transfer): Promise<void> {
    const pool = this.#pool;
    const signal = transfer.silence.signal.aborted ? undefined : transfer.silence.signal;
    const attachments = message.attachments.map((attachment) => ({ ...attachment, encoding: 'base64' }));
    transfer.hasConnection = false;
    this.#watchSilence(transfer, pool, this.#minSetupSilenceMs);
    try {
      await pool.sendMail({ ...message, from: this.#from, messageId, attachments, signal });
    } catch (error) {
      const hasLostItsPool = pool !== this.#pool && !transfer.hasConnection;
      if (this.#isClosed || !(signal?.aborted === true || hasLostItsPool)) throw error;
      await this.#transmit(message, messageId, transfer);
    }
  }
}

/** Nodemailer would divide `connectionTimeout` among the addresses of the host, and wait minutes for one that is down. */
function getSocket(
  { host, secure, port, localAddress }: Endpoint,
  done: (error: Error | null, socket?: { connection: Socket }) => void,
): void {
  const socket = connect({ host, port: Number(port) || (secure ? 465 : 587), localAddress, ...CONNECT_TIMEOUTS });
  const giveUp = (): void => void socket.destroy(new Error('Connection timeout'));
  // The error for several addresses has no message of its own.
  const fail = (error: Error): void => done(error instanceof AggregateError ? (error.errors[0] as Error) : error);
  socket.once('timeout', giveUp).once('error', fail);
  socket.once('connect', () => {
    socket.setTimeout(0).off('timeout', giveUp).off('error', fail);
    done(null, { connection: socket });
  });
}

function outcomeOfFailure(cause: unknown, attempts: number): MailOutcome {
  const error = errorMessage(cause);
  if (isFinal(cause as SmtpError, attempts)) return { status: 'FAILED', error };
  return { status: 'DUE', error, delayMs: delayAfter(attempts) };
}

export function delayAfter(attempts: number): number {
  return backoffMs(attempts - 1, FIRST_DELAY_MS, MAX_DELAY_MS);
}

/** Only a failure of this recipient or this text is final. Any other affects all mails, until the operator mends it. */
export function isFinal({ code, command, response = '', responseCode }: SmtpError, attempts: number): boolean {
  if (responseCode === undefined) return code === 'EENVELOPE';
  if ((command !== 'RCPT TO' && command !== 'DATA') || responseCode === AUTHENTICATION_REQUIRED) return false;
  // A buyer chooses the words of an address.
  const words = response.replace(/\S*@\S*/g, '');
  if (ABOUT_THE_SHOP.some((pattern) => pattern.test(words))) return false;
  return responseCode >= 500 || attempts >= MAX_ATTEMPTS;
}
