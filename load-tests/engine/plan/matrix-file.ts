/** Parses the text of a matrix file: YAML, or JSON as a subset of it. */
import { InputError, quoted } from '@seatlog/runtime';
import { isScalar, LineCounter, parseDocument, visit } from 'yaml';

/** Numbers that may be `10.000` with a separator of thousands, or the end of `[10,000]`. */
const AMBIGUOUS = /^(?:[+-]?[1-9]\d{0,2}\.\d{3}|0\d\d)$/;
const HINT = 'write one setting per line, as in "acks: [1, all]", indent with spaces, and quote text with : or #';

/** A number that YAML would change stays text, so that the parser of its setting decides. */
export function parseMatrixFile(text: string, file: string): unknown {
  const lineCounter = new LineCounter();
  const invalid = (offset: number, problem: string): InputError =>
    new InputError('INVALID_LINE', `${file}, line ${lineCounter.linePos(offset).line}: ${problem}`, HINT);
  const plain = text.replaceAll(/\p{Zs}/gu, ' ').replaceAll(/[\u200b\u2060]/g, '');
  // The library's check of unique keys takes quadratic time.
  const document = parseDocument(plain, { merge: true, uniqueKeys: false, prettyErrors: false, lineCounter });
  const [error] = document.errors;
  if (error?.code === 'MULTIPLE_DOCS') throw invalid(error.pos[0], 'a second document begins');
  if (error !== undefined) throw invalid(error.pos[0], error.message);
  visit(document, {
    Map(_, map) {
      const names = new Set<unknown>();
      for (const { key } of map.items) {
        if (!isScalar(key)) continue;
        if (names.has(key.value)) throw invalid(key.range?.[0] ?? 0, `${quoted(String(key.value))} is set twice`);
        names.add(key.value);
      }
    },
    Scalar(_, scalar) {
      const { value, source = '' } = scalar;
      if (typeof value !== 'number') return;
      if (AMBIGUOUS.test(source) || Math.abs(value) > Number.MAX_SAFE_INTEGER) scalar.value = source;
    },
  });
  return document.toJS();
}
