/** Control characters, line separators, and the marks that change the direction of text. */
const UNSAFE = /[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]/gu;
const ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** Returns the text as one line that cannot control a terminal: ESC becomes `\x1b`, and a line feed `\n`. */
export function terminalText(text: string): string {
  return text.replace(UNSAFE, escape);
}

/** Like `terminalText`, but keeps line feeds and tabs. */
export function terminalLines(text: string): string {
  return text.replace(UNSAFE, (character) =>
    character === '\n' || character === '\t' ? character : escape(character),
  );
}

function escape(character: string): string {
  const hex = character.charCodeAt(0).toString(16);
  return ESCAPES[character] ?? (hex.length > 2 ? `\\u${hex}` : `\\x${hex.padStart(2, '0')}`);
}
