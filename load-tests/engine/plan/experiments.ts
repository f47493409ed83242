/** Reads matrix files, including the predefined experiments in `load-tests/experiments`. */
import { readdirSync } from 'node:fs';
import { join, parse as parsePath } from 'node:path';
import { CommandError, errorMessage, InputError, readTextFile } from '@seatlog/runtime';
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
    content = parseYaml(readTextFile(file, { maxBytes: MAX_FILE_BYTES }), file).document.toJS();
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
