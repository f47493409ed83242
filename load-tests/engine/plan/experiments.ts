/** Reads matrix files, including the predefined experiments in `load-tests/experiments`. */
import { readdirSync } from 'node:fs';
import { join, parse as parsePath } from 'node:path';
import { CommandError, errorMessage, InputError, quoted, readTextFile } from '@seatlog/runtime';
import { isScalar, LineCounter, parseDocument, visit } from 'yaml';

const DIRECTORY = join(import.meta.dirname, '..', '..', 'experiments');
const MAX_FILE_BYTES = 2 ** 20;
const MAX_NAME_LENGTH = 60;

export interface ExperimentFile {
  readonly name: string;
  readonly question: string;
  /** The content of the file, for `parseMatrix`. */
  readonly matrix: Readonly<Record<string, unknown>>;
}

export function listExperiments(): readonly ExperimentFile[] {
  const files = readdirSync(DIRECTORY).filter((file) => file.endsWith('.yaml'));
  return files.toSorted().map((file) => readExperiment(join(DIRECTORY, file)));
}

/** Reads YAML or JSON. */
export function readExperiment(file: string): ExperimentFile {
  let content: unknown;
  try {
    content = parseMatrixFile(readTextFile(file, { maxBytes: MAX_FILE_BYTES }), file);
  } catch (error) {
    throw new CommandError(`Cannot read ${error instanceof InputError ? 'the matrix' : file}: ${errorMessage(error)}`);
  }
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    throw new CommandError(`${file} must map settings to their values, as in "acks: [1, all]".`);
  }
  const matrix = content as ExperimentFile['matrix'];
  const { question } = matrix;
  return { name: runNameOf(file), question: typeof question === 'string' ? question : '', matrix };
}

/** The name of a run is part of paths and URLs, so `größe (1).yaml` becomes `grosse-1`. */
function runNameOf(file: string): string {
  const letters = parsePath(file).name.replaceAll('ß', 'ss').normalize('NFKD').replaceAll(/\p{M}/gu, '');
  const words = letters.match(/\w[\w.-]*/g) ?? ['matrix'];
  return words.join('-').slice(0, MAX_NAME_LENGTH);
}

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
  if (error?.code === 'RESOURCE_EXHAUSTION') throw invalid(error.pos[0], 'the file is nested too deeply');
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
