import { connect, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { domainToASCII } from 'node:url';
import type { DueMail, MailOutcome } from '@seatlog/booking-database';
import { backoffMs, type Cancel, errorMessage, peerTimers } from '@seatlog/runtime';
import type { MailMessage } from '@seatlog/contracts';
import { createTransport, type SendMailOptions, type Transporter } from 'nodemailer';
import { type ConnectionUrlOptions, parseConnectionUrl } from 'nodemailer/lib/shared';

export const CONNECTIONS = 5;
/** The limit until the server asks for the text. It has nothing of the mail before that, so a retry is safe. */
const BEFORE_TEXT_MS = 20_000;
/** The limit after that (RFC 5321, 4.5.3.2). A server may have delivered a mail whose response nobody waited for. */
const AFTER_TEXT_MS = 10 * 60_000;
const TIMEOUTS = { connectionTimeout: AFTER_TEXT_MS, socketTimeout: AFTER_TEXT_MS, socketCloseTimeout: 0 };
const NEXT_ADDRESS_MS = 2000;
const FIRST_DELAY_MS = 2000;
const MAX_DELAY_MS = 15 * 60_000;
export const MAX_OUTAGE_DELAY_MS = 10_000;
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
  // The server is shutting down, or its own system has failed.
  /^421\b|^4\d\d[ -]4\.3\./,
  // A quota of the shop's account. That of a recipient's mailbox has other words.
  /(?:sending|relay|submission|daily|hourly|monthly)[ \w]{0,20}(?:limit|quota)|sending (?:rate|paused|suspended)|\bthrottl/i,
  /\bauth(?:enticat\w+)?\b|\bclient host\b|\bhelo\b/i,
  /\brelay(?:ing)? (?:access |is )?(?:denied|not )|\bto relay\b/i,
];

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
  cancelTimer?: Cancel;
  readonly resolve: (outcome: MailOutcome) => void;
}

/** Sends by SMTP, and decides from a failure whether and when to retry. */
export class MailServer {
  readonly #options: ConnectionUrlOptions;
  readonly #from: string;
  readonly #beforeTextMs: number;
  /** By the header Message-ID. */
  readonly #transfers = new Map<string, Transfer>();
  /** The connections without a mail, and the mails without a connection. Each connects when it is first used. */
  #free: Transporter[];
  readonly #waiting: ((connection: Transporter) => void)[] = [];
  #isClosed = false;

  constructor(url: string, from: string, beforeTextMs = BEFORE_TEXT_MS) {
    // On a host whose name has no dot, as in a container, the greeting would be `[127.0.0.1]`, which Google's relay
    // refuses. A `name` in the URL takes precedence.
    const name = domainToASCII(/@([^@\s>]+)>?\s*$/.exec(from)?.[1] ?? '');
    const { greetingTimeout = 0, maxConnections, rateLimit, ...options } = parseConnectionUrl(url);
    const length = Math.min(CONNECTIONS, Number(maxConnections) || Infinity, Number(rateLimit) || Infinity);
    // Nodemailer would use TLS on port 465, whatever the scheme.
    const secure = new URL(url).protocol === 'smtps:';
    this.#options = { name, ...TIMEOUTS, ...options, secure, rateLimit: Math.floor(Number(rateLimit ?? 0) / length) };
    this.#from = from;
    this.#beforeTextMs = Math.max(Number(greetingTimeout), beforeTextMs);
    this.#free = Array.from({ length }, () => this.#newConnection());
  }

  send(message: MailMessage, { messageId, attempts }: DueMail): Promise<MailOutcome> {
    if (this.#isClosed) return Promise.resolve(NOT_SENT);
    // The same in every attempt, so that mail programs can drop a duplicate.
    const id = `<${messageId}@seatlog>`;
    const attachments = message.attachments.map((attachment) => ({ ...attachment, encoding: 'base64' }));
    const { promise, resolve } = Promise.withResolvers<MailOutcome>();
    const transfer: Transfer = { isHandedOver: false, resolve };
    this.#transfers.set(id, transfer);
    this.#transmit({ ...message, from: this.#from, messageId: id, attachments }, transfer, false).then(
      () => resolve({ status: 'SENT' }),
      (cause: unknown) => resolve(outcomeOfFailure(cause, attempts, transfer.isHandedOver)),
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
    for (const connection of this.#free) connection.close();
  }

  /** A mail whose connection is silent gets one more try, because a new connection often works. */
  async #transmit(mail: SendMailOptions, transfer: Transfer, isLastTry: boolean): Promise<void> {
    const connection = this.#free.pop() ?? (await new Promise<Transporter>((resolve) => this.#waiting.push(resolve)));
    let isSilent = false;
    transfer.cancelTimer = peerTimers.schedule(this.#beforeTextMs, () => {
      isSilent = true;
      // The idle connections are probably silent too.
      for (const each of [connection, ...this.#free]) each.close({ force: true });
      this.#free = this.#free.map(() => this.#newConnection());
    });
    try {
      return void (await connection.sendMail(mail));
    } catch (error) {
      if (!isSilent || this.#isClosed) throw error;
    } finally {
      this.#release(isSilent ? this.#newConnection() : connection);
    }
    if (!isLastTry) return this.#transmit(mail, transfer, true);
    throw new Error(`The mail server has not responded within ${this.#beforeTextMs} ms (greetingTimeout in SMTP_URL)`);
  }

  #release(connection: Transporter): void {
    if (this.#isClosed) connection.close();
    else if (this.#waiting.length > 0) this.#waiting.shift()?.(connection);
    else this.#free.push(connection);
  }

  /** A pool of one, because only a pool keeps its connection open for the next mail. */
  #newConnection(): Transporter {
    const options = { ...this.#options, getSocket, greetingTimeout: AFTER_TEXT_MS, maxConnections: 1 };
    return createTransport({ ...options, pool: true }).use('stream', ({ message }, done) => {
      const transfer = this.#transfers.get(message.messageId());
      message.processFunc((text) => Readable.from(this.#handOver(transfer, text), { objectMode: false }));
      done();
    });
  }

  /** Runs when the server asks for the text. A server discards a text that does not end. */
  async *#handOver(transfer: Transfer | undefined, text: AsyncIterable<unknown>): AsyncGenerator {
    transfer?.cancelTimer?.();
    yield* text;
    if (this.#isClosed) throw new Error('The service is stopping');
    if (transfer !== undefined) transfer.isHandedOver = true;
  }
}

/** Nodemailer would keep the addresses of a host for five minutes, and wait minutes for one that is down. */
function getSocket(
  { host, secure, port, localAddress }: ConnectionUrlOptions & { readonly localAddress?: string | undefined },
  done: (error: null, socket: { connection: Socket }) => void,
): void {
  const endpoint = { host, port: Number(port) || (secure ? 465 : 587), localAddress };
  done(null, { connection: connect({ ...endpoint, autoSelectFamilyAttemptTimeout: NEXT_ADDRESS_MS }) });
}

/** Only a failure of this recipient or this text is final. Any other is an outage, which affects all mails. */
export function outcomeOfFailure(cause: unknown, attempts: number, isHandedOver: boolean): MailOutcome {
  // The error for several addresses has no message of its own.
  const error = errorMessage(cause instanceof AggregateError ? cause.errors[0] : cause);
  const { responseCode } = cause as SmtpError;
  const delayMs = delayAfter(attempts);
  // The server may have delivered it, so quick retries could flood the buyer with copies.
  if (isHandedOver && responseCode === undefined) return { status: 'DUE', error, delayMs };
  if (!isAboutTheMail(cause as SmtpError)) {
    return { status: 'DUE', error, delayMs: Math.min(delayMs, MAX_OUTAGE_DELAY_MS), isOutage: true };
  }
  const isPostponed = responseCode !== undefined && responseCode < 500 && attempts < MAX_ATTEMPTS;
  return isPostponed ? { status: 'DUE', error, delayMs } : { status: 'FAILED', error };
}

export function delayAfter(attempts: number): number {
  return backoffMs(attempts - 1, FIRST_DELAY_MS, MAX_DELAY_MS);
}

function isAboutTheMail({ code, command, response = '', responseCode }: SmtpError): boolean {
  if (responseCode === undefined) return code === 'EENVELOPE';
  if ((command !== 'RCPT TO' && command !== 'DATA') || responseCode === AUTHENTICATION_REQUIRED) return false;
  // A buyer chooses the words of an address.
  const words = response.replace(/\S*@\S*/g, '');
  return !ABOUT_THE_SHOP.some((pattern) => pattern.test(words));
}
