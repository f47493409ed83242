import { Readable } from 'node:stream';
import { domainToASCII } from 'node:url';
import type { DueMail, MailOutcome } from '@seatlog/booking-database';
import { backoffMs, errorMessage } from '@seatlog/runtime';
import type { MailMessage } from '@seatlog/contracts';
import { createTransport, type Transporter } from 'nodemailer';

export const CONNECTIONS = 5;
/** RFC 5321, 4.5.3.2. A server may have delivered a mail whose response the sender did not wait for. */
const TIMEOUTS = { connectionTimeout: 20_000, greetingTimeout: 5 * 60_000, socketTimeout: 10 * 60_000 };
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
  readonly resolve: (outcome: MailOutcome) => void;
}

/** Sends by SMTP, and decides from a failure whether and when to retry. */
export class MailServer {
  readonly #transport: Transporter;
  readonly #from: string;
  /** By the header Message-ID. */
  readonly #transfers = new Map<string, Transfer>();
  #isClosed = false;

  constructor(url: string, from: string) {
    this.#from = from;
    // On a host whose name has no dot, as in a container, the greeting would be `[127.0.0.1]`, which Google's relay
    // refuses. A `name` in the URL takes precedence.
    const name = domainToASCII(/@([^@\s>]+)>?\s*$/.exec(from)?.[1] ?? '');
    this.#transport = createTransport({ url, name, pool: true, maxConnections: CONNECTIONS, ...TIMEOUTS });
    this.#transport.use('stream', ({ message }, done) => {
      message.processFunc((text) => Readable.from(this.#handOver(message.messageId(), text), { objectMode: false }));
      done();
    });
  }

  send(message: MailMessage, { messageId, attempts }: DueMail): Promise<MailOutcome> {
    if (this.#isClosed) return Promise.resolve(NOT_SENT);
    // The same in every attempt, so that mail programs can drop a duplicate.
    const id = `<${messageId}@seatlog>`;
    const { promise, resolve } = Promise.withResolvers<MailOutcome>();
    this.#transfers.set(id, { isHandedOver: false, resolve });
    void this.#transmit(message, id, attempts).then(resolve);
    return promise.finally(() => this.#transfers.delete(id));
  }

  /** Gives back the mails that the server does not have yet. The others wait up to `timeoutMs` for its response. */
  close(timeoutMs: number): void {
    this.#isClosed = true;
    for (const { isHandedOver, resolve } of this.#transfers.values()) {
      if (isHandedOver) setTimeout(() => resolve(UNCONFIRMED), timeoutMs).unref();
      else resolve(NOT_SENT);
    }
    this.#transport.close();
  }

  /** Runs when the server asks for the text. A server discards a text that does not end. */
  async *#handOver(id: string, text: AsyncIterable<unknown>): AsyncGenerator {
    yield* text;
    if (this.#isClosed) throw new Error('The service is stopping');
    const transfer = this.#transfers.get(id);
    if (transfer !== undefined) transfer.isHandedOver = true;
  }

  async #transmit(message: MailMessage, messageId: string, attempts: number): Promise<MailOutcome> {
    try {
      await this.#transport.sendMail({
        ...message,
        from: this.#from,
        messageId,
        attachments: message.attachments.map((attachment) => ({ ...attachment, encoding: 'base64' })),
      });
      return { status: 'SENT' };
    } catch (cause) {
      const error = errorMessage(cause);
      if (isFinal(cause as SmtpError, attempts)) return { status: 'FAILED', error };
      return { status: 'DUE', error, delayMs: delayAfter(attempts) };
    }
  }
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
