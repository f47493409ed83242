import { quoted } from '@seatlog/runtime';
import { isAlias, isCollection, isMap, isNode, isPair, isScalar, isSeq, Lexer, type Pair } from 'yaml';
import { MAX_ALIASES, MAX_DEPTH, MAX_EXPANDED_LENGTH, MAX_TOKENS } from './limits.ts';

export const TOO_DEEP = `the file is nested deeper than the limit of ${MAX_DEPTH} levels`;

/** Creates the error for a problem at a line. */
type RefuseLine = (line: number, problem: string) => Error;

/** Counts before the text is parsed, because the parser has no limits. */
export function checkTokens(text: string, refuse: RefuseLine): void {
  let line = 1;
  let tokens = 0;
  let depth = 0;
  for (const token of new Lexer().lex(text)) {
    if (token.includes('\n')) line += token.split('\n').length - 1;
    // The lexer marks the start of a value with a control character.
    if (token.charAt(0) > ' ' && ++tokens > MAX_TOKENS)
      throw refuse(line, `the file has more names, values and punctuation marks than the limit of ${MAX_TOKENS}`);
    if (token === ']' || token === '}') depth = Math.max(0, depth - 1);
    else if ((token === '[' || token === '{') && ++depth > MAX_DEPTH) throw refuse(line, TOO_DEEP);
  }
}

/**
 * Checks the nesting, the aliases and the merge keys of parsed YAML, before anything follows them. `refuse` creates the
 * error for a problem at an offset of the text.
 */
export function checkYaml(root: unknown, refuse: (offset: number, problem: string) => Error): void {
  /** By anchor: its node, and the length of its text with all aliases replaced. */
  const anchors = new Map<string, { readonly node: unknown; length: number }>();
  let references = 0;
  let total = 0;
  const isSettings = (node: unknown): boolean => isMap(isAlias(node) ? anchors.get(node.source)?.node : node);
  const walkPair = ({ key, value }: Pair, depth: number): void => {
    walk(key, depth);
    walk(value, depth);
    if (!isScalar(key) || key.type !== 'PLAIN' || key.source !== '<<') return;
    if (!(isSeq(value) ? value.items : [value]).every(isSettings))
      throw refuse(key.range?.[0] ?? 0, '<< needs the settings of an anchor; write it like <<: *stalls');
  };
  const walk = (node: unknown, depth: number): void => {
    if (isPair(node)) return walkPair(node, depth);
    if (!isNode(node)) return;
    const offset = node.range?.[0] ?? 0;
    if (depth > MAX_DEPTH) throw refuse(offset, TOO_DEEP);
    if ((isAlias(node) || node.anchor !== undefined) && ++references > MAX_ALIASES)
      throw refuse(offset, `the file has more anchors and aliases than the limit of ${MAX_ALIASES}`);
    const before = total;
    // An alias inside its own anchor has no end.
    const anchor = { node, length: Infinity };
    if (node.anchor !== undefined) anchors.set(node.anchor, anchor);
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      if (target === undefined)
        throw refuse(
          offset,
          `no anchor has the name ${quoted(node.source)}; put quotes around text that starts with *`,
        );
      total += target.length;
    } else total += 1 + (isScalar(node) ? (node.source?.length ?? 0) : 0);
    if (total > MAX_EXPANDED_LENGTH)
      throw refuse(offset, `with its aliases, the file is longer than the limit of ${MAX_EXPANDED_LENGTH} characters`);
    if (isCollection(node)) for (const item of node.items) walk(item, depth + 1);
    anchor.length = total - before;
  };
  walk(root, 0);
}
