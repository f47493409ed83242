import { setTimeout as sleep } from 'node:timers/promises';
import type { DueMail, MailOutcome } from '@seatlog/booking-database';
import type { MailMessage } from '@seatlog/contracts';
import { backoffMs, errorMessage } from '@seatlog/runtime';
import { parseSmtpUrl, SmtpClient, type SmtpStage } from '@seatlog/service/smtp';

export const SENDERS = 5;
/** A sender waits this long after the server has failed or refused the shop, so that a backlog does not flood it. */
const PAUSE_MS = 1000;
/** Its pause after a refused login, because servers lock an account that keeps trying. */
const LOGIN_PAUSE_MS = 60_000;
/** Nodemailer's default for the time in which `rateLimit` mails may be sent. */
const RATE_DELTA_MS = 1000;
const FIRST_DELAY_MS = 2000;
const MAX_DELAY_MS = 15 * 60_000;
/** The mails of an outage wait this long after its end (F74). */
const OUTAGE_DELAY_MS = 2000;
/** About a day. Applies only while the server postpones this mail: an outage gives nothing up. */
const MAX_ATTEMPTS = 100;
const AUTHENTICATION_REQUIRED = 530;
/**
 * Servers report a refusal of the shop at any step: Postfix by default after RCPT TO, and many services only after the
 * text. Only a few status codes of RFC 3463 name the sender or the server, so the words of the response decide too.
 */
const ABOUT_THE_SHOP = [
  /\b[45]\.1\.[78]\b/,
  /\bsender\b|\bfrom address|send ?as|not verified|not authorized to perform/i,
  // The server is full, shutting down or misconfigured. 4.3.0 can also be a failed lookup of one recipient.
  /^4\d\d[ -]4\.3\.[125]\b|\bqueue file write error/,
  // Some servers also postpone one domain with 421, so only the words of a shutdown count.
  /^421\b.*\b(?:service (?:not |un)available|closing|shutting down|system problem)/i,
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

type Attempt = Pick<DueMail, 'messageId' | 'attempts'>;

interface Transfer {
  stage: SmtpStage;
  readonly stopping: AbortController;
}

/** Null if there is no URL. */
type Sender = SmtpClient | null;

/** Sends a few mails at a time by SMTP, and decides from a failure whether and when to retry. */
export class MailServer {
  /** The last one gets the next mail, so that few mails need few connections. */
  readonly #freeSenders: Sender[];
  readonly #waiting: ((sender: Sender) => void)[] = [];
  readonly #transfers = new Set<Transfer>();
  /** Between the starts of two mails. The `rateLimit` of a pool would count only those of its own sender. */
  readonly #intervalMs: number;
  #nextStartAt = 0;
  #isClosed = false;

  /** Without a URL, the mails wait as in an outage. */
  constructor(url: string | undefined, from: string) {
    const {
      maxConnections = SENDERS,
      rateLimit = Infinity,
      rateDelta = RATE_DELTA_MS,
    } = url === undefined ? {} : parseSmtpUrl(url);
    const length = Math.min(maxConnections, SENDERS);
    this.#freeSenders = Array.from({ length }, () => (url === undefined ? null : new SmtpClient(url, from)));
    this.#intervalMs = rateDelta / rateLimit;
  }

  async send(message: MailMessage, mail: Attempt): Promise<MailOutcome> {
    if (this.#isClosed) return NOT_SENT;
    let sender = this.#freeSenders.pop();
    if (sender === undefined) sender = await new Promise<Sender>((resolve) => this.#waiting.push(resolve));
    const { outcome, pauseMs } = await this.#transmit(sender, message, mail);
    if (pauseMs === undefined || this.#isClosed) this.#free(sender, 'first');
    // The server may refuse only a further connection or login, so the senders that have one go first.
    else setTimeout(() => this.#free(sender, 'last'), pauseMs).unref();
    return outcome;
  }

  /** Gives back the mails that the server does not have yet. The others wait up to `timeoutMs` for its response. */
  close(timeoutMs: number): void {
    this.#isClosed = true;
    for (const resume of this.#waiting.splice(0)) resume(null);
    for (const sender of this.#freeSenders) sender?.close();
    for (const { stage, stopping } of this.#transfers) {
      if (stage === 'handed-over') setTimeout(() => stopping.abort(), timeoutMs).unref();
      else stopping.abort();
    }
  }

  #free(sender: Sender, turn: 'first' | 'last'): void {
    const resume = this.#waiting.shift();
    if (this.#isClosed) sender?.close();
    else if (resume !== undefined) resume(sender);
    else if (turn === 'first') this.#freeSenders.push(sender);
    else this.#freeSenders.unshift(sender);
  }

  /** `pauseMs` is set in an outage. */
  async #transmit(
    sender: Sender,
    message: MailMessage,
    { messageId, attempts }: Attempt,
  ): Promise<{ readonly outcome: MailOutcome; readonly pauseMs?: number }> {
    if (this.#isClosed) return { outcome: NOT_SENT };
    const transfer: Transfer = { stage: 'connecting', stopping: new AbortController() };
    const { signal } = transfer.stopping;
    this.#transfers.add(transfer);
    try {
      if (sender === null) throw new Error('SMTP_URL is not set');
      await this.#keepRateLimit(signal);
      const attachments = message.attachments.map((attachment) => ({ ...attachment, encoding: 'base64' }));
      // The id is the same in every attempt, so that mail programs can drop a duplicate.
      await sender.send({ ...message, messageId, attachments }, signal, (stage) => (transfer.stage = stage));
      return { outcome: { status: 'SENT' } };
    } catch (cause) {
      if (signal.aborted) return { outcome: transfer.stage === 'handed-over' ? UNCONFIRMED : NOT_SENT };
      const outcome = outcomeOfFailure(cause, attempts, transfer.stage !== 'connecting');
      if (!('isOutage' in outcome)) return { outcome };
      return { outcome, pauseMs: (cause as SmtpError).code === 'EAUTH' ? LOGIN_PAUSE_MS : PAUSE_MS };
    } finally {
      this.#transfers.delete(transfer);
    }
  }

  async #keepRateLimit(signal: AbortSignal): Promise<void> {
    const now = performance.now();
    const waitMs = Math.max(0, this.#nextStartAt - now);
    this.#nextStartAt = now + waitMs + this.#intervalMs;
    if (waitMs > 0) await sleep(waitMs, undefined, { signal });
  }
}

/** Only a failure of this recipient or this text is final. Any other is an outage, which the mail waits out. */
export function outcomeOfFailure(cause: unknown, attempts: number, isLoggedIn: boolean): MailOutcome {
  const error = errorMessage(cause);
  const { code, responseCode } = cause as SmtpError;
  const delayMs = delayAfter(attempts);
  // The server may hang on this address only, or have delivered the text. Quick retries would block senders or send copies.
  if (isLoggedIn && responseCode === undefined && code !== 'EENVELOPE') return { status: 'DUE', error, delayMs };
  if (!isAboutTheMail(cause as SmtpError)) return outcomeOfOutage(error);
  const isPostponed = responseCode !== undefined && responseCode < 500 && attempts < MAX_ATTEMPTS;
  return isPostponed ? { status: 'DUE', error, delayMs } : { status: 'FAILED', error };
}

export function outcomeOfOutage(error: string): MailOutcome {
  return { status: 'DUE', error, delayMs: OUTAGE_DELAY_MS, isOutage: true };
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
