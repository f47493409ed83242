/** Parses the text of an event file: YAML, or JSON as a subset of it. */
import { versionProblem } from '@seatlog/booking';
import { errorMessage, quoted } from '@seatlog/runtime';
import {
  type Document,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  LineCounter,
  type Pair,
  parseDocument,
  visit,
  type YAMLMap,
} from 'yaml';
import type { z } from 'zod';
import { EVENT_FILE_VERSION, eventFileSchema, type EventSettings } from './event-schema.ts';
import { foldName, parseLabel } from './labels.ts';
import { formatPath, type Path, type Problems, type Source } from './problems.ts';
import { checkTokens, checkYaml, TOO_DEEP } from './yaml-limits.ts';
import { MAX_PROBLEMS } from './limits.ts';

const SYNTAX_HINT = 'indent with spaces, and put quotes around text with a colon or #';
const COMMA_HINT = 'inside { }, put quotes around a value with a comma';
const HASH_HINT = 'put quotes around text with #';
/** Settings with free text that buyers read. */
const TITLES: ReadonlySet<unknown> = new Set(['name', 'address', 'description']);
const SYNTAX_PROBLEMS: Readonly<Record<string, string>> = {
  MULTIPLE_DOCS: 'a second document begins; use one file per event',
  RESOURCE_EXHAUSTION: TOO_DEEP,
};
const EXPECTED: Readonly<Record<string, string>> = {
  string: 'a single value',
  array: 'a list, such as [a, b]',
  object: 'settings, such as { name: value }',
  record: 'settings, such as { name: value }',
};

/** The settings of each map by their names, including those without a value. */
type WrittenSettings = Map<YAMLMap, ReadonlyMap<unknown, Pair>>;

export function readEventSettings(
  text: string,
  file: string,
  problems: Problems,
): { settings: EventSettings; source: Source } {
  const lineCounter = new LineCounter();
  const plain = text.replaceAll(/\p{Zs}/gu, ' ').replaceAll(/[\u200b\u2060]/g, '');
  checkTokens(plain, (at, problem) => problems.fatal({ source: { file, lineOf: () => null }, at }, problem));
  // The library's check of unique keys takes quadratic time.
  const document = parseDocument(plain, {
    schema: 'failsafe',
    merge: true,
    uniqueKeys: false,
    prettyErrors: false,
    lineCounter,
  });
  const lineAt = (offset: number): number => lineCounter.linePos(offset).line;
  const written: WrittenSettings = new Map();
  const lineOf = (path: Path): number | null => {
    const offset = offsetOf(document, written, path);
    return offset === null ? null : lineAt(offset);
  };
  const source: Source = { file, lineOf };
  const [error] = document.errors;
  if (error !== undefined) {
    const fence = /^(```|~~~)/m.exec(plain);
    if (fence !== null)
      throw problems.fatal(
        { source, at: lineAt(fence.index) },
        `${fence[0]} is Markdown; remove the lines that begin with it`,
      );
    const message = SYNTAX_PROBLEMS[error.code] ?? `${error.message}; ${SYNTAX_HINT}`;
    throw problems.fatal({ source, at: lineAt(error.pos[0]) }, message);
  }
  if (!isMap(document.contents)) {
    throw problems.fatal({ source, at: 1 }, 'this is not an event file; `seatlog events init` writes an example');
  }
  if (document.has('zones')) {
    throw problems.fatal({ source, at: 1 }, 'this is a seating plan; name it under plan in an event file');
  }
  checkYaml(document.contents, (offset, problem) => problems.fatal({ source, at: lineAt(offset) }, problem));
  const version = document.get('version');
  const newer =
    typeof version === 'string' && /^\d+$/.test(version)
      ? versionProblem('The file', Number(version), EVENT_FILE_VERSION)
      : null;
  tidy(document, written, (offset) => ({ source, at: lineAt(offset) }), problems);
  if (newer !== null) throw problems.fatal({ source, at: ['version'] }, newer);
  problems.throwIfAny();
  // The venue of `events init` may stay blank.
  const venue = document.get('venue');
  if (isMap(venue) && venue.items.length === 0) document.delete('venue');

  let data: unknown;
  try {
    data = document.toJS({ maxAliasCount: -1 });
  } catch (cause) {
    // Such as an alias of a setting that has no value.
    throw problems.fatal({ source, at: 1 }, `${errorMessage(cause)}; check the anchors and aliases`);
  }
  const result = eventFileSchema.safeParse(data, { reportInput: true });
  if (result.success) return { settings: result.data, source };
  for (const [at, message] of result.error.issues.slice(0, MAX_PROBLEMS).flatMap(describeIssue))
    problems.add({ source, at }, message);
  problems.throwIfAny();
  throw result.error;
}

/** Removes settings without a value, and reports what YAML would lose. */
function tidy(
  document: Document,
  written: WrittenSettings,
  placeAt: (offset: number) => { source: Source; at: number },
  problems: Problems,
): void {
  visit(document, {
    Map(_, map) {
      const names = new Map<unknown, Pair>();
      written.set(map, names);
      map.items = map.items.filter((pair) => {
        const { key, value } = pair;
        const place = placeAt((isNode(key) ? key : map).range?.[0] ?? 0);
        const name = isScalar(key) ? problems.attempt(place, 'name', () => parseLabel(String(key.value), 2000)) : '';
        if (name === '' || name === '__proto__') problems.add(place, 'a setting has no usable name');
        if (names.has(name)) problems.add(place, `${quoted(name ?? '')} is set twice`);
        names.set(name, pair);
        if (isScalar(key) && typeof key.value === 'string') key.value = name;
        if (value === null) problems.add(place, `${quoted(name ?? '')} has no value; ${COMMA_HINT}`);
        if (isScalar(value) && value.value === '' && TITLES.has(name) && /^\S/.test(value.comment ?? '')) {
          const report = name === 'name' ? problems.add.bind(problems) : problems.warn.bind(problems);
          report(place, `${name} is empty, because ${quoted(`#${value.comment}`)} is a comment; ${HASH_HINT}`);
        }
        return !(isScalar(value) && value.type === 'PLAIN' && /^(~|null|)$/.test(String(value.value)));
      });
    },
    Scalar(_, scalar, path) {
      if (scalar.type !== 'PLAIN') return;
      const place = placeAt(scalar.range?.[0] ?? 0);
      const pair = path.at(-1);
      const isTitle = isPair(pair) && isScalar(pair.key) && TITLES.has(pair.key.value);
      // A comment usually starts with a space, and a hashtag or a number does not.
      if (typeof scalar.comment === 'string' && (isTitle || /^[\p{L}\p{N}]/u.test(scalar.comment)))
        problems.warn(place, `ignoring ${quoted(`#${scalar.comment}`)} as a comment; ${HASH_HINT}`);
      // Word processors replace the quotes of YAML.
      if (typeof scalar.value === 'string') scalar.value = scalar.value.replace(/^[“„‘]([^“”„‘]*)[”“’]$/, '$1');
    },
  });
}

function describeIssue(issue: z.core.$ZodIssue): (readonly [Path, string])[] {
  const { path } = issue;
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.slice(0, MAX_PROBLEMS).map((key) => {
      const known = path.length === 0 ? Object.keys(eventFileSchema.shape) : [];
      const similar = known.find((name) => foldName(name).startsWith(foldName(key).slice(0, 12)));
      const hint = similar === undefined ? 'check its spelling and indentation' : `did you mean ${similar}?`;
      return [[...path, key], `unknown setting ${quoted(formatPath([...path, key]))}; ${hint}`];
    });
  }
  if (issue.code !== 'invalid_type') return [[path, `${formatPath(path)}: ${issue.message}`]];
  if (issue.input === undefined) return [[path, `${formatPath(path)} is missing`]];
  return [[path, `${formatPath(path)} must be ${EXPECTED[issue.expected] ?? issue.expected}`]];
}

/** Returns where the setting begins, or the nearest one that contains it. */
function offsetOf(document: Document, written: WrittenSettings, path: Path): number | null {
  let node: unknown = document.contents;
  let offset: number | null = null;
  for (const key of path) {
    const pair = isMap(node) ? written.get(node)?.get(key) : undefined;
    node = isSeq(node) ? node.items[Number(key)] : pair?.value;
    const start = pair?.key ?? node;
    if (isNode(start)) offset = start.range?.[0] ?? offset;
  }
  return offset;
}
