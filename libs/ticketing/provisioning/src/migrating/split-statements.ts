/** Splits the text of a migration into its statements. */

/** A statement of the file, without the comments before it. */
export interface Part {
  readonly sql: string;
  /** The same in upper case with single spaces, and without comments or quoted text. */
  readonly code: string;
}

/** The start of a block comment, a line comment, or anything in quotes. */
const NOT_CODE = /\/\*|--.*|\b[Ee]'(?:[^'\\]|\\[^]|'')*'|'[^']*'|"[^"]*"|(?<![\p{L}\d_$])(\$[\p{L}\d_]*\$)[^]*?\1/gu;

export function splitStatements(text: string): Part[] {
  const masked = mask(text);
  const parts: Part[] = [];
  let start = 0;
  for (const { index } of masked.matchAll(/;|$/g)) {
    const code = masked.slice(start, index).replace(/\s+/g, ' ').trim().toUpperCase();
    // The actions of a rule, and the body of a function that is not in quotes, have semicolons of their own.
    const isInRule = code.split('(').length > code.split(')').length;
    const isInBody = /\bBEGIN ATOMIC\b/.test(code) && !/(;|\bATOMIC) ?END$/.test(code);
    if ((isInRule || isInBody) && index < masked.length) continue;
    if (code !== '') parts.push({ sql: text.slice(start + masked.slice(start).search(/\S/), index), code });
    start = index + 1;
  }
  return parts;
}

/** Replaces comments with spaces, and quoted text with question marks, so that all positions stay the same. */
function mask(text: string): string {
  const notCode = new RegExp(NOT_CODE);
  let masked = '';
  for (let found = notCode.exec(text); found !== null; found = notCode.exec(text)) {
    if (found[0] === '/*') notCode.lastIndex = endOfComment(text, found.index);
    const filler = /^[/-]/.test(found[0]) ? ' ' : '?';
    masked += text.slice(masked.length, found.index) + filler.repeat(notCode.lastIndex - found.index);
  }
  return masked + text.slice(masked.length);
}

/** Block comments nest in PostgreSQL. */
function endOfComment(text: string, start: number): number {
  let depth = 0;
  for (const { 0: bracket, index } of text.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += bracket === '/*' ? 1 : -1;
    if (depth === 0) return start + index + bracket.length;
  }
  throw new Error('a comment that begins with /* has no end');
}
