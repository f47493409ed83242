/** The options of `SMTP_URL`. Nodemailer drops what it does not understand, so they are checked here first. */
import { type ConnectionUrlOptions, parseConnectionUrl } from 'nodemailer/lib/shared';

interface Rule {
  readonly pattern: RegExp;
  readonly expected: string;
}

const TEXT: Rule = { pattern: /\S/, expected: 'a value' };
const SWITCH: Rule = { pattern: /^(?:true|false|yes|no|on|off|1|0)$/i, expected: 'true or false' };
const COUNT: Rule = { pattern: /^[1-9]\d{0,8}$/, expected: 'a whole number from 1 to 999999999' };

const RULES: ReadonlyMap<string, Rule> = new Map(
  Object.entries({
    authMethod: { pattern: /^(?:PLAIN|LOGIN|CRAM-MD5)$/i, expected: 'PLAIN, LOGIN or CRAM-MD5' },
    forceAuth: SWITCH,
    greetingTimeout: COUNT,
    idleTimeout: COUNT,
    ignoreTLS: SWITCH,
    localAddress: TEXT,
    maxConnections: COUNT,
    maxMessages: COUNT,
    name: TEXT,
    rateDelta: COUNT,
    rateLimit: COUNT,
    requireTLS: SWITCH,
    secure: SWITCH,
    'tls.ca': TEXT,
    'tls.cert': TEXT,
    'tls.ciphers': TEXT,
    'tls.key': TEXT,
    'tls.minVersion': { pattern: /^TLSv1(?:\.[123])?$/, expected: 'a version such as TLSv1.2' },
    'tls.rejectUnauthorized': SWITCH,
    'tls.servername': TEXT,
  }),
);

export interface SmtpOptions extends ConnectionUrlOptions {
  readonly secure: boolean;
  readonly requireTLS: boolean;
  readonly ignoreTLS?: boolean;
  readonly localAddress?: string;
  readonly greetingTimeout?: number;
  readonly maxConnections?: number;
  readonly rateLimit?: number;
  readonly rateDelta?: number;
}

export function parseSmtpUrl(url: string): SmtpOptions {
  const options = parseConnectionUrl(url);
  // Nodemailer would use TLS on port 465, whatever the scheme.
  return { requireTLS: Boolean(options.auth?.pass), ...options, secure: new URL(url).protocol === 'smtps:' };
}

/** Says why an option would not work, as the rest of a sentence about the URL. Returns null if all of them work. */
export function smtpUrlProblem(url: string): string | null {
  const { searchParams, pathname, search, hash } = new URL(url);
  // The names of the options would be parts of the password.
  if (`${pathname}${search}${hash}`.includes('@')) return 'has an @ after the host; percent-encode the password';
  for (const [name, value] of searchParams) {
    const rule = RULES.get(name);
    if (rule === undefined) return `has the unknown option ${name}; the options are ${[...RULES.keys()].join(', ')}`;
    if (searchParams.getAll(name).length > 1) return `has the option ${name} twice`;
    if (!rule.pattern.test(value)) return `has the option ${name}, which needs ${rule.expected}`;
  }
  const { secure, requireTLS, ignoreTLS, rateLimit, rateDelta } = parseSmtpUrl(url);
  if (searchParams.has('secure') && /^(?:true|yes|on|1)$/i.test(searchParams.get('secure') ?? '') !== secure) {
    return 'has the option secure, which contradicts its scheme; smtps:// uses TLS from the start, and smtp:// does not';
  }
  if (ignoreTLS === true && (secure || requireTLS)) {
    return 'has the option ignoreTLS, which needs smtp:// and, with a password, requireTLS=false';
  }
  return rateDelta !== undefined && rateLimit === undefined ? 'has the option rateDelta, which needs rateLimit' : null;
}
