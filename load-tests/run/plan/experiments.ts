/** Reads matrix files, including the predefined experiments in `load-tests/experiments`. */
import { readdirSync } from 'node:fs';
import { join, parse as parsePath } from 'node:path';
import { CommandError, errorMessage, InputError, readTextFile } from '@seatlog/runtime';
import { isScalar, visit } from 'yaml';
import { parseYaml, type YamlFile } from './yaml-file.ts';

const DIRECTORY = join(import.meta.dirname, '..', '..', 'experiments');
const MAX_FILE_BYTES = 2 ** 20;
const MAX_NAME_LENGTH = 60;

export interface ExperimentFile {
  readonly name: string;
  readonly question: string;
  /** The content of the file, for `parseMatrix`. */
  readonly matrix: Readonly<Record<string, unknown>>;
  readonly yaml: YamlFile;
}

export function listExperiments(): readonly ExperimentFile[] {
  const files = readdirSync(DIRECTORY).filter((file) => file.endsWith('.yaml'));
  return files.toSorted().map((file) => readExperiment(join(DIRECTORY, file)));
}

/** Reads YAML or JSON. */
export function readExperiment(file: string): ExperimentFile {
  let yaml: YamlFile;
  try {
    yaml = parseYaml(readTextFile(file, { maxBytes: MAX_FILE_BYTES }), file);
  } catch (error) {
    throw new CommandError(`Cannot read ${error instanceof InputError ? 'the matrix' : file}: ${errorMessage(error)}`);
  }
  const content: unknown = yaml.document.toJS();
  if (typeof content !== 'object' || content === null || Array.isArray(content)) {
    throw new CommandError(`${file} must map settings to their values, as in "acks: [1, all]".`);
  }
  const matrix = content as ExperimentFile['matrix'];
  const { question } = matrix;
  return { name: runNameOf(file), question: typeof question === 'string' ? question : '', matrix, yaml };
}

/**
 * The checks of a matrix know nothing of files, so this adds the line of the first key that their refusal names. Of
 * several such keys, as in `cells`, it prefers one whose value is named too.
 */
export function withLine(error: CommandError, { yaml }: ExperimentFile, overrides: object): CommandError {
  const [sentence = ''] = error.message.split(/\. |\n/);
  const keys: { readonly name: string; readonly key: unknown; readonly value: unknown }[] = [];
  visit(yaml.document, {
    Pair: (_, { key, value }) => void (isScalar(key) && keys.push({ name: String(key.value), key, value })),
  });
  const isNamed = (value: unknown): boolean => isScalar(value) && sentence.includes(`"${value.source}"`);
  for (const word of sentence.match(/[a-z](?:[\w.-]*\w)?/gi) ?? []) {
    if (Object.hasOwn(overrides, word)) return error;
    const named = keys.filter(({ name }) => word === name || word.endsWith(`.${name}`));
    const cause = named.find(({ value }) => isNamed(value)) ?? named[0];
    if (cause !== undefined) return new CommandError(`${yaml.placeOf(cause.key)}: ${error.message}`);
  }
  return error;
}

export const runNameOf = (file: string): string => slugOf(parsePath(file).name) || 'unnamed';

/** A name is part of paths and URLs, so `größe (1)` becomes `grosse-1`. */
export function slugOf(text: string): string {
  const letters = text.replaceAll('ß', 'ss').normalize('NFKD').replaceAll(/\p{M}/gu, '');
  return (letters.match(/\w[\w.-]*/g) ?? []).join('-').slice(0, MAX_NAME_LENGTH);
}
