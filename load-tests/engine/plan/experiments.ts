/** Reads matrix files, including the predefined experiments in `load-tests/experiments`. */
import { readdirSync } from 'node:fs';
import { join, parse as parsePath } from 'node:path';
import { CommandError, errorMessage, InputError, readTextFile } from '@seatlog/runtime';
import { visit } from 'yaml';
import { parseYaml } from './yaml-file.ts';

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

export const runNameOf = (file: string): string => slugOf(parsePath(file).name) || 'unnamed';

/** A name is part of paths and URLs, so `größe (1)` becomes `grosse-1`. */
export function slugOf(text: string): string {
  const letters = text.replaceAll('ß', 'ss').normalize('NFKD').replaceAll(/\p{M}/gu, '');
  return (letters.match(/\w[\w.-]*/g) ?? []).join('-').slice(0, MAX_NAME_LENGTH);
}

/** Numbers that may be `10.000` with a separator of thousands, or the end of `[10,000]`. */
const AMBIGUOUS = /^(?:[+-]?[1-9]\d{0,2}\.\d{3}|0\d\d)$/;

/** A number that YAML would change stays text, so that the parser of its setting decides. */
export function parseMatrixFile(text: string, file: string): unknown {
  const { document } = parseYaml(text, file);
  visit(document, {
    Scalar(_, scalar) {
      const { value, source = '' } = scalar;
      if (typeof value !== 'number') return;
      if (AMBIGUOUS.test(source) || Math.abs(value) > Number.MAX_SAFE_INTEGER) scalar.value = source;
    },
  });
  return document.toJS();
}
