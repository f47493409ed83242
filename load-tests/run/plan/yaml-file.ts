/** Parses the YAML of a matrix or a study. Every problem is an `InputError` that names its line. */
import { InputError, inputAt, quoted } from '@seatlog/runtime';
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Pair,
  parseDocument,
  visit,
} from 'yaml';
import { refuseCommaInValue } from './typed-lists.ts';

const HINT = 'write one setting per line, as in "acks: [1, all]", indent with spaces, and quote text with : or #';

const MAX_EXPANDED_LENGTH = 2 ** 20;

export interface YamlFile {
  /** Its aliases and merge keys are replaced by what they stand for. */
  readonly document: Document;
  /** Such as `study.yaml, line 4`. */
  placeOf(node: unknown): string;
  invalid(node: unknown, problem: string, hint?: string): InputError;
}

export function parseYaml(text: string, file: string): YamlFile {
  const lineCounter = new LineCounter();
  const placeAt = (offset = 0): string => `${file}, line ${lineCounter.linePos(offset).line || 1}`;
  const placeOf = (node: unknown): string => placeAt(isNode(node) ? node.range?.[0] : 0);
  const invalid = (node: unknown, problem: string, hint = HINT): InputError =>
    new InputError('INVALID_LINE', `${placeOf(node)}: ${problem}`, hint);
  const plain = text.replaceAll(/\p{Zs}/gu, ' ').replaceAll(/[\u200b\u2060]/g, '');
  // Values stay text, because YAML would turn `10.000` into 10. The library's check of unique keys takes quadratic time.
  const options = { schema: 'failsafe', uniqueKeys: false, prettyErrors: false, lineCounter };
  const document = parseDocument(plain, { ...options, customTags: ['null'] });
  const [error] = document.errors;
  if (error !== undefined) {
    const problems: Partial<Record<string, string>> = {
      MULTIPLE_DOCS: 'a second document begins',
      RESOURCE_EXHAUSTION: 'the file is nested too deeply',
    };
    throw new InputError('INVALID_LINE', `${placeAt(error.pos[0])}: ${problems[error.code] ?? error.message}`, HINT);
  }
  visit(document, {
    // YAML reads `[500, 1,500]` as three values.
    Seq(_, list) {
      const parts =
        list.flow && list.items.every(isScalar)
          ? plain.slice(list.range?.[0], list.range?.[1]).slice(1, -1).trim().split(/,\s+/)
          : [];
      if (parts.length > 1) for (const part of parts) inputAt(placeOf(list), () => refuseCommaInValue(part));
    },
  });
  expandAliases(document, invalid);
  return { document, placeOf, invalid };
}

/** Reads each node once. An alias shares its node, but counts with its whole length, which its readers will walk. */
function expandAliases(document: Document, invalid: YamlFile['invalid']): void {
  const anchors = new Map<string, { readonly node: unknown; length?: number }>();
  let total = 0;
  const expand = (node: unknown): unknown => {
    if (isAlias(node)) {
      const anchor = anchors.get(node.source);
      if (anchor?.length === undefined)
        throw invalid(node, `no value above has the anchor ${quoted(node.source)}`, 'quote text that begins with *');
      total += anchor.length;
      if (total <= MAX_EXPANDED_LENGTH) return anchor.node;
      throw invalid(node, 'with its aliases, the file is larger than the limit of 1 MiB', 'use fewer aliases');
    }
    const start = total;
    const anchor: { readonly node: unknown; length?: number } = { node };
    if (isNode(node) && node.anchor !== undefined) anchors.set(node.anchor, anchor);
    total += 1 + (isScalar(node) ? (node.source?.length ?? 0) : 0);
    if (isPair(node)) Object.assign(node, { key: expand(node.key), value: expand(node.value) });
    if (isSeq(node) || isMap(node)) Object.assign(node, { items: node.items.map(expand) });
    if (isMap(node)) node.items = mergedPairs(node.items, invalid);
    anchor.length = total - start;
    return node;
  };
  expand(document.contents);
}

const keyOf = ({ key }: Pair): unknown => (isScalar(key) ? key.source : key);

/** A map's own keys win over those of `<<`, and those of an earlier map over those of a later one. */
function mergedPairs(pairs: readonly Pair[], invalid: YamlFile['invalid']): Pair[] {
  const names = new Set<unknown>();
  const isNew = (pair: Pair): boolean => names.size < names.add(keyOf(pair)).size;
  for (const pair of pairs) {
    if (!isNew(pair)) throw invalid(pair.key, `${quoted(String(keyOf(pair)))} is set twice`);
    // YAML ends the sentence "Will sale #2 hold?" before its number.
    if (
      keyOf(pair) === 'question' &&
      isScalar(pair.value) &&
      pair.value.type === 'PLAIN' &&
      /^\S/.test(pair.value.comment ?? '')
    )
      throw invalid(pair.key, '# begins a comment in this question', 'quote the question, or put a space after #');
  }
  return pairs.flatMap((pair) => {
    if (keyOf(pair) !== '<<') return pair;
    return (isSeq(pair.value) ? pair.value.items : [pair.value]).flatMap((map) => {
      if (isMap(map)) return map.items.filter(isNew);
      throw invalid(pair.key, '<< needs a map', 'name one by its anchor, as in "<<: *first"');
    });
  });
}
