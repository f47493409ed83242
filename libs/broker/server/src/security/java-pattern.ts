/**
 * Java's regular expressions on JavaScript's engine. Only constructs that can be given Java's meaning are accepted,
 * because a rule that matched other subjects than in Kafka would give them another user's permissions.
 */

const LINE_ENDS = String.raw`\n\r\u0085\u2028\u2029`;
const END_OF_TEXT = String.raw`(?=(?:\r\n|(?<!\r)\n|[\r\u0085\u2028\u2029])?$)`;
/** Contents of character classes. In Java they are ASCII only. */
const CLASSES: Readonly<Record<string, string>> = {
  '\\d': '0-9',
  '\\w': 'A-Za-z0-9_',
  '\\s': String.raw`\t-\r `,
  '\\D': String.raw`\D`,
  '\\W': String.raw`\W`,
  '\\S': String.raw`\0-\x08\x0e-\x1f!-\u{10ffff}`,
  '\\p{Lower}': 'a-z',
  '\\p{Upper}': 'A-Z',
  '\\p{Alpha}': 'A-Za-z',
  '\\p{Digit}': '0-9',
  '\\p{Alnum}': 'A-Za-z0-9',
  '\\p{L}': String.raw`\p{L}`,
};
const OPERATORS: Readonly<Record<string, string>> = {
  '.': `[^${LINE_ENDS}]`,
  $: END_OF_TEXT,
  '\\Z': END_OF_TEXT,
  '\\z': '$',
  '\\A': '^',
  '^': '^',
  '|': '|',
};

const ESCAPE = String.raw`\\(?:[pP]\{\w*\}|x\p{AHex}{2}|u\p{AHex}{4}|.)`;
const GROUP_START = String.raw`\((?:\?(?:[:=!]|<[=!]|<[A-Za-z][A-Za-z0-9]*>|\w*))?`;
const QUANTIFIER = String.raw`(?:[*+?]|\{\d+(?:,\d*)?\})[?+]?`;
const TOKEN = new RegExp(
  String.raw`\\Q.*?(?:\\E|$)|${ESCAPE}|\[(?:\\.|[^\]\\])*\]|${GROUP_START}|${QUANTIFIER}|.`,
  'gsu',
);
const CLASS_TOKEN = new RegExp(`${ESCAPE}|&&|.`, 'gsu');

/** Returns the source for the flag `u`. Throws a `SyntaxError` that names what is not supported. */
export function translatePattern(pattern: string): string {
  const tokens = pattern.match(TOKEN) ?? [];
  rejectRepetitions(tokens);
  return tokens.map(translateToken).join('');
}

function translateToken(token: string): string {
  if (token.startsWith('\\Q')) return Array.from(token.replace(/^\\Q|\\E$/g, ''), literal).join('');
  if (token.startsWith('[') && token.length > 1) return translateClass(token);
  if (/^\(\?\w*$|^[*+?{].*\+$|^[[{]$/.test(token)) throw unsupported(token);
  if (/^[()*+?{]/.test(token)) return token;
  return OPERATORS[token] ?? (token in CLASSES ? `[${CLASSES[token]}]` : translateCharacter(token));
}

function translateClass(token: string): string {
  const isNegated = token.startsWith('[^');
  const members: readonly string[] = token.slice(isNegated ? 2 : 1, -1).match(CLASS_TOKEN) ?? [];
  // Java has nested classes and intersections, and reads `]` at the start as a character.
  if (members.length === 0 || members.includes('[') || members.includes('&&')) throw unsupported(token);
  const translated = members.map((member, index) => {
    if (member !== '-') return CLASSES[member] ?? translateCharacter(member);
    if ((members[index + 1] ?? '') in CLASSES) throw unsupported(token);
    return (members[index - 1] ?? '') in CLASSES ? literal('-') : '-';
  });
  return `[${isNegated ? '^' : ''}${translated.join('')}]`;
}

function translateCharacter(token: string): string {
  if (!token.startsWith('\\')) return literal(token);
  if (/^\\(?:[tnrf]|[xu]\w+)$/.test(token)) return token;
  if (/^\\[A-Za-z0-9]|^\\$/.test(token)) throw unsupported(token);
  return literal(token.slice(1));
}

/** The engines differ in how they repeat a group. */
function rejectRepetitions(tokens: readonly string[]): void {
  const starts: number[] = [];
  tokens.forEach((token, index) => {
    if (token.startsWith('(')) starts.push(index);
    if (token !== ')') return;
    const inner = tokens.slice((starts.pop() ?? index) + 1, index);
    const quantifier = tokens[index + 1] ?? '';
    if (!isQuantifier(quantifier)) return;
    const isRepeated = !quantifier.startsWith('?');
    // JavaScript does not accept an empty match of the group, and tries a longer one.
    const prefersEmpty = inner.some((each) => each === '|' || /^[*+?{].*\?$/.test(each));
    if ((isRepeated || prefersEmpty) && new RegExp(`^(?:${inner.map(translateToken).join('')})$`, 'u').test('')) {
      throw unsupported('a quantifier on a group that can be empty');
    }
    // JavaScript clears the inner captures at each repetition, and Java keeps them.
    const hasChoice = inner.some((each, at) => each === '|' || (each === ')' && isQuantifier(inner[at + 1] ?? '')));
    if (isRepeated && hasChoice && inner.some((each) => /^\((?:\?<\w+>)?$/.test(each))) {
      throw unsupported('an optional capture within a repeated group');
    }
  });
}

function isQuantifier(token: string): boolean {
  return /^[*+?{]/.test(token);
}

function literal(character: string): string {
  return `\\u{${character.codePointAt(0)?.toString(16)}}`;
}

function unsupported(construct: string): SyntaxError {
  return new SyntaxError(`uses ${construct}, which is not supported`);
}
