import { translatePattern } from './java-pattern.ts';

const RULE = /\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,|$)/gy;
const REPLACEMENT_TOKEN = /\\.|\$\{\w*\}|\$\d*|[^\\$]+/gs;

/** Returns the user name for the subject of a certificate, or null if no rule matches. */
export type SslPrincipalMapper = (subject: string) => string | null;

type ReplacementPart = (match: RegExpExecArray) => string;

/** Parses `ssl.principal.mapping.rules` (KIP-371). Throws a `SyntaxError`. */
export function parsePrincipalMappingRules(text: string): SslPrincipalMapper {
  if (text === '' || text.replace(RULE, '') !== '') {
    throw new SyntaxError('must be a list of DEFAULT and RULE:pattern/replacement/[LU]');
  }
  const rules = Array.from(
    text.matchAll(RULE),
    ([, pattern, replacement = '', letterCase]): SslPrincipalMapper =>
      pattern === undefined ? (subject) => subject : parseRule(pattern, replacement, letterCase),
  );
  return (subject) => rules.reduce<string | null>((name, rule) => name ?? rule(subject), null);
}

/** As in Kafka, the pattern must match the whole subject, and then each of its matches is replaced. */
function parseRule(pattern: string, replacement: string, letterCase: string | undefined): SslPrincipalMapper {
  const source = translatePattern(pattern);
  const anywhere = new RegExp(source, 'gu');
  const whole = new RegExp(`^(?:${source})$`, 'u');
  // The empty alternative always matches, which shows the groups of the pattern.
  const groups = new RegExp(`|${source}`, 'u').exec('') as RegExpExecArray;
  const parts = (replacement.match(REPLACEMENT_TOKEN) ?? []).map((token) => parseReplacement(token, groups));
  return (subject) => {
    if (!whole.test(subject)) return null;
    let name = '';
    let end = 0;
    for (const match of subject.matchAll(anywhere)) {
      name += subject.slice(end, match.index) + parts.map((part) => part(match)).join('');
      end = match.index + match[0].length;
    }
    name += subject.slice(end);
    if (letterCase === 'L') return name.toLowerCase();
    return letterCase === 'U' ? name.toUpperCase() : name;
  };
}

function parseReplacement(token: string, groups: RegExpExecArray): ReplacementPart {
  if (!token.startsWith('$')) return () => token.replace(/^\\/, '');
  const name = token.slice(2, -1);
  if (token.startsWith('${') && name in (groups.groups ?? {})) return (match) => match.groups?.[name] ?? '';
  // The number of the group has as many digits as possible. The others are text.
  const digits = /^\$(\d+)$/.exec(token)?.[1] ?? '';
  let length = digits.length;
  while (length > 0 && Number(digits.slice(0, length)) >= groups.length) length--;
  if (length > 0) return (match) => (match[Number(digits.slice(0, length))] ?? '') + digits.slice(length);
  throw new SyntaxError(`has ${token} in a replacement, which is not a group of its pattern`);
}
