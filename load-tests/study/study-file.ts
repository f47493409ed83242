/** Reads and writes the YAML of a study. Its values stay text, which `planLoad` parses as it does the command line. */
import { readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { InputError, inputAt, parseBoolean, quoted, readTextFile, trimSpaces } from '@seatlog/runtime';
import { Document, isMap, isNode, isScalar, isSeq, visit } from 'yaml';
import { runNameOf, slugOf } from '../run/plan/experiments.ts';
import type { Service } from '../run/plan/load-plan.ts';
import { unknownName } from '../run/plan/matrix.ts';
import { parseYaml, type YamlFile } from '../run/plan/yaml-file.ts';
import { valuesOf } from './entries.ts';
import { type Entry, isOptionName, LOAD_OPTIONS, type OptionName, RUN_OPTIONS, SHARES } from './load-options.ts';
import { listableSetting } from './option-values.ts';

const MAX_FILE_BYTES = 64 * 1024;
const MAX_QUESTIONS = 30;
const MAX_QUESTION_LENGTH = 500;
const MAX_COMMANDS = 20;
const PROCESS_NAME = /^[a-z][a-z0-9-]{0,39}$/;
/** The names of the processes that a test starts or numbers itself. */
const RESERVED_NAME = /^(postgres|redis|generator|(broker|controller)-.*|(worker|api)-\d+)$/;

export interface Question {
  /** Safe in a path. */
  readonly name: string;
  readonly question: string | null;
  /** Where it begins. The command line has no place. */
  readonly place?: string;
  readonly entries: readonly Entry[];
}

/** Without `questions`, a study is one question. Otherwise its entries are shared by them. */
export interface Study extends Question {
  /** The comment at the top of the file. */
  readonly comment: string;
  /** Its paths are relative to this. */
  readonly folder: string;
  readonly service?: Service | undefined;
  readonly questions: readonly Question[];
}

/** The studies that come with Seatlog. */
export function listStudies(): Study[] {
  const folder = join(repositoryRoot, 'examples', 'studies');
  const files = readdirSync(folder).filter((file) => file.endsWith('.yaml'));
  return files.toSorted().map((file) => readStudy(join(folder, file), file));
}

/** Messages name the file as `shownAs`. */
export function readStudy(path: string, shownAs: string): Study {
  return { ...parseStudy(readTextFile(path, { maxBytes: MAX_FILE_BYTES }), shownAs), folder: dirname(path) };
}

/** Throws an `InputError` that names the line. */
export function parseStudy(text: string, file: string): Study {
  const yaml = parseYaml(text, file);
  const { contents } = yaml.document;
  const pairs = pairsOf(yaml, contents, contents, 'a study maps options to their values, as in "rate: 50"');
  const questions = pairs.find(({ name }) => name === 'questions');
  const service = pairs.find(({ name }) => name === 'service');
  const shared = pairs.filter((pair) => pair !== questions && pair !== service);
  return {
    ...questionOf(yaml, shared, true),
    name: runNameOf(file),
    place: yaml.placeOf(contents),
    comment: /^(#.*\n)*/.exec(text)?.[0] ?? '',
    folder: '.',
    service: service && serviceOf(yaml, service),
    questions: questions ? questionsOf(yaml, questions) : [],
  };
}

interface Pair {
  readonly name: string;
  readonly key: unknown;
  readonly value: unknown;
}

/** `owner` is the node whose line a message names. */
function pairsOf(yaml: YamlFile, map: unknown, owner: unknown, expected: string): Pair[] {
  if (!isMap(map) || map.items.length === 0) throw yaml.invalid(owner, expected);
  return map.items.map(({ key, value }) => ({ name: textOf(yaml, key, key, 'a name'), key, value }));
}

/** Returns a value as it is written, because YAML would turn `10.000` into 10. */
function textOf(yaml: YamlFile, scalar: unknown, owner: unknown, what: string): string {
  if (isNode(scalar) && !isScalar(scalar))
    throw yaml.invalid(scalar, `${what} must be a single value`, 'put it in quotes if it contains ": " or brackets');
  const text = isScalar(scalar) && scalar.value !== null ? trimSpaces(scalar.source ?? '') : '';
  if (text === '') throw yaml.invalid(owner, `${what} is empty`, 'write its value after the colon, or delete it');
  return text;
}

/** `payments` is an option, and also the usual name of a process. Its value tells them apart. */
function isMisplacedOption(name: string, value: string): boolean {
  if (name === 'payments') return /^(true|false|yes|no|y|n|on|off|enabled|disabled|1|0)$/i.test(value);
  return Object.hasOwn(RUN_OPTIONS, name) || ['workers', 'setup'].includes(name);
}

function serviceOf(yaml: YamlFile, { key, value }: Pair): Service {
  const pairs = pairsOf(
    yaml,
    value,
    key,
    'service maps the name of each process to its command, as in "api: npm start"',
  );
  const texts = pairs.map((pair, index) => {
    if (index === MAX_COMMANDS) throw yaml.invalid(pair.key, `a service has at most ${MAX_COMMANDS} commands`);
    const text = textOf(yaml, pair.value, pair.key, pair.name);
    if (isMisplacedOption(pair.name, text))
      throw yaml.invalid(
        pair.key,
        `${pair.name} is not a command of a service`,
        'these are set-up, api, worker and other processes; options belong at the top of the file',
      );
    if (!PROCESS_NAME.test(pair.name) || RESERVED_NAME.test(pair.name))
      throw yaml.invalid(
        pair.key,
        `a process cannot have the name ${quoted(pair.name)}`,
        'use small letters, digits and dashes, and not the name of a server',
      );
    return [pair.name, text] as const;
  });
  const { folder = '.', ...commands } = Object.fromEntries(texts);
  if ('api' in commands) return { folder, commands };
  throw yaml.invalid(key, 'service has no api', 'give this name to the command that listens on PORT');
}

function questionsOf(yaml: YamlFile, { key, value }: Pair): Question[] {
  const pairs = pairsOf(yaml, value, key, 'questions maps the name of each question to its options, without dashes');
  const names = new Set<string>();
  return pairs.map((pair, index) => {
    if (index === MAX_QUESTIONS)
      throw yaml.invalid(pair.key, `a study has at most ${MAX_QUESTIONS} questions`, 'split it into several files');
    const own = pair.value;
    const isEmpty = own === null || (isScalar(own) && own.value === null) || (isMap(own) && own.items.length === 0);
    const expected = `${quoted(pair.name)} is under questions, so it must be a name with options below it`;
    const { question, entries } = questionOf(yaml, isEmpty ? [] : pairsOf(yaml, own, pair.key, expected), false);
    const name = slugOf(pair.name).toLowerCase() || `question-${index + 1}`;
    if (names.has(name)) throw yaml.invalid(pair.key, `two questions have the name ${name}`, 'rename one');
    names.add(name);
    const heading = question ?? (name === pair.name ? null : pair.name);
    return { name, question: heading, place: yaml.placeOf(pair.key), entries };
  });
}

function questionOf(yaml: YamlFile, pairs: readonly Pair[], isTop: boolean): Pick<Question, 'question' | 'entries'> {
  const heading = pairs.find(({ name }) => name === 'question');
  const question = heading ? textOf(yaml, heading.value, heading.key, 'question').replaceAll(/\s+/g, ' ') : null;
  if (question !== null && question.length > MAX_QUESTION_LENGTH)
    throw yaml.invalid(heading?.key, `a question has at most ${MAX_QUESTION_LENGTH} characters`, 'use a comment');
  const entries = pairs
    .filter((pair) => pair !== heading)
    .flatMap((pair) => {
      const { name, key } = pair;
      if (!isTop && (name === 'questions' || name === 'service' || Object.hasOwn(RUN_OPTIONS, name)))
        throw yaml.invalid(key, `${name} belongs to the whole study`, 'move it to the top of the file');
      if (isOptionName(name)) return entriesOf(yaml, name, pair);
      const { message } = unknownName('option', name, [
        ...Object.keys(LOAD_OPTIONS),
        'question',
        'questions',
        'service',
      ]);
      throw yaml.invalid(key, message, 'a study has the options of seatlog load --help-all, without their dashes');
    });
  return { question, entries };
}

function entriesOf(yaml: YamlFile, name: OptionName, { key, value: node }: Pair): Entry[] {
  const place = yaml.placeOf(key);
  const { value: placeholder, isRepeatable } = LOAD_OPTIONS[name];
  if (placeholder === undefined) {
    const text = textOf(yaml, node, key, name);
    return [{ name, value: inputAt(`${place}: ${name}`, () => parseBoolean(text)), place }];
  }
  if (isMap(node) && SHARES.includes(name)) {
    const shares = pairsOf(yaml, node, key, `${name} is empty`);
    const texts = shares.map((share) => `${share.name}=${textOf(yaml, share.value, share.key, share.name)}`);
    return [{ name, value: texts.join(), place }];
  }
  const items = isSeq(node) && node.items.length > 0 ? node.items : [isSeq(node) ? null : node];
  const spaced = items.find((item) => isMap(item) && (name === 'stages' || name === 'fault'));
  if (spaced !== undefined)
    throw yaml.invalid(
      spaced,
      `an item of ${name} has a space after its colon`,
      'remove it, as in 5s:0-20 or kill:redis',
    );
  const entries = items.map((item) => ({
    name,
    value: textOf(yaml, item, key, isSeq(node) && item !== null ? `an item of ${name}` : name),
    place: isSeq(node) ? yaml.placeOf(item) : place,
  }));
  // As for the other options, a list needs no brackets. Each fault and each threshold begins with a name.
  if (isRepeatable)
    return entries.flatMap((entry) => entry.value.split(/,\s*(?=[a-z])/i).map((value) => ({ ...entry, value })));
  if (entries.length > 1 && (Object.hasOwn(RUN_OPTIONS, name) || name === 'arrivals'))
    throw new InputError('INVALID_LINE', `${place}: ${name} cannot be a list`, 'write one value');
  // With the space, [50, 100] cannot be taken for 50,100.
  return [{ name, value: entries.map((entry) => entry.value).join(', '), place }];
}

/** Makes the paths absolute. `event` is a path only without a target. */
export function withPathsIn(folder: string, entries: readonly Entry[], hasTarget: boolean): Entry[] {
  const paths: readonly OptionName[] = [
    'arrivals',
    'driver',
    'junit',
    'results',
    'data',
    ...(hasTarget ? [] : ['event' as const]),
  ];
  return entries.map((entry) =>
    paths.includes(entry.name) && entry.value !== ''
      ? { ...entry, value: resolve(folder, String(entry.value)) }
      : entry,
  );
}

/** Writes a list as a list of YAML, and a single value without brackets. */
function written(name: OptionName, value: unknown): unknown {
  if (Array.isArray(value)) return value.length > 1 ? value : value[0];
  const text = String(value);
  const isList = (name === 'stages' || listableSetting(name, text) !== undefined) && /^[^\s,]+(, [^\s,]+)+$/.test(text);
  return isList ? text.split(', ') : text;
}

/** Returns the YAML from which `parseStudy` reads the same options. */
export function studyText({ comment, service, questions, ...top }: Omit<Study, 'folder' | 'name'>): string {
  const contentOf = ({ question, entries }: Omit<Question, 'name'>): object => ({
    ...(question !== null && { question }),
    ...Object.fromEntries(
      Object.entries(valuesOf(entries)).map(([name, value]) => [name, written(name as OptionName, value)]),
    ),
  });
  const content = {
    ...contentOf(top),
    ...(service && { service: { folder: service.folder, ...service.commands } }),
    // An object would put names such as `10` first.
    ...(questions.length > 0 && { questions: new Map(questions.map((one) => [one.name, contentOf(one)])) }),
  };
  // Without the core schema, `50` needs no quotes. Only the words for nothing keep theirs.
  const document = new Document(content, { schema: 'failsafe', customTags: ['null'], aliasDuplicateObjects: false });
  visit(document, { Seq: (_, list) => void (list.flow = true) });
  return comment + document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
