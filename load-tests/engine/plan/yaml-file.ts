/** Parses the YAML of a matrix or a study. Every problem is an `InputError` that names its line. */
import { InputError, quoted } from '@seatlog/runtime';
import { type Document, isNode, isScalar, LineCounter, parseDocument, visit } from 'yaml';

const HINT = 'write one setting per line, as in "acks: [1, all]", indent with spaces, and quote text with : or #';

export interface YamlFile {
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
  const options = { schema: 'failsafe', merge: true, uniqueKeys: false, prettyErrors: false, lineCounter };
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
    Map(_, map) {
      const names = new Set<unknown>();
      for (const { key } of map.items) {
        if (!isScalar(key)) continue;
        if (names.has(key.value)) throw invalid(key, `${quoted(String(key.value))} is set twice`);
        names.add(key.value);
      }
    },
  });
  return { document, placeOf, invalid };
}
