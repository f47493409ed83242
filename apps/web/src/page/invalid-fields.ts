/** Turns the `issues` of a refused request, which are written for programs, into sentences. */
import type { Problem } from '@seatlog/contracts';

type Issue = NonNullable<Problem['issues']>[number];

const UNITS: Readonly<Record<string, string>> = { string: 'characters', array: 'entries' };

export function describeIssues(issues: readonly Issue[]): string {
  return [...new Set(issues.map(describeIssue))].join(' ');
}

/** The message of one of our rules is either a whole sentence, or continues the name of its field in lower case. */
function describeIssue({ field, message }: Issue): string {
  const rule = /^[a-z]/.test(message) ? message : rewordDefault(message);
  return (rule === null ? message : `${nameOf(field)} ${rule}`).replace(/\.?$/, '.');
}

/** `seats.0.seatId` is `The field “seat id”`. */
function nameOf(field: string): string {
  const key = field.split('.').findLast((part) => /\D/.test(part));
  if (key === undefined) return 'The value';
  if (key === 'email') return 'The email address';
  return `The field “${key.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)}”`;
}

/** Returns null unless this is one of Zod's own messages. */
function rewordDefault(message: string): string | null {
  const [, type = '', sign, limit] = /^Too (?:big|small): expected (\w+) to \w+ ([<>]=?)(-?[\d.]+)/.exec(message) ?? [];
  if (sign !== undefined) {
    const bound = { '<': 'less than', '<=': 'at most', '>': 'more than' }[sign] ?? 'at least';
    if (!(type in UNITS)) return `must be ${bound} ${limit}`;
    return sign === '>=' && limit === '1' ? 'must not be empty' : `must have ${bound} ${limit} ${UNITS[type]}`;
  }
  if (message.endsWith('received undefined')) return 'is missing';
  if (message.startsWith('Invalid input: expected int')) return 'must be a whole number';
  if (message.startsWith('Invalid input: expected number')) return 'must be a number';
  return /^(Invalid|Too (big|small))\b/.test(message) ? 'is not valid' : null;
}
