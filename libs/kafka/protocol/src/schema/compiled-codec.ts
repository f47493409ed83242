/**
 * Compiles the codec of a frequently used structure to JavaScript.
 *
 * The generic codec loops over prepared fields. All structures share that loop, so the engine cannot optimise it: each
 * field costs a lookup by name, and each object grows field by field. The compiled codec is a single object literal,
 * or a sequence of calls, whose shape the engine knows. If code generation from strings is disabled, the generic codec
 * stays in use.
 */
import type { ByteReader } from '../byte-reader.ts';
import type { ByteWriter } from '../byte-writer.ts';
import type { StructValue } from './codec.ts';
import type { FieldCodec } from './field-codec.ts';

export type ReadStruct = (reader: ByteReader) => StructValue;
export type WriteStruct = (writer: ByteWriter, value: unknown) => void;

const COMPILE_THRESHOLD = 20;

export function compileReader(
  fields: readonly FieldCodec[],
  readTags: ((reader: ByteReader, value: StructValue) => void) | null,
): ReadStruct {
  const given: unknown[] = [];
  const capture = (value: unknown): string => `given[${given.push(value) - 1}]`;
  const constants: string[] = [];
  const members = fields.map((field, index) => {
    const name = JSON.stringify(field.name);
    const isRead = field.place === 'inline';
    const isCall = isRead || field.hasMutableDefault;
    const source = isRead ? field.read : isCall ? field.createDefault : field.createDefault();
    constants.push(`const c${index} = ${capture(source)};`);
    return `${name}: c${index}${isRead ? '(reader)' : isCall ? '()' : ''}`;
  });
  const literal = `{ ${members.join(', ')} }`;
  const body =
    readTags === null ? `return ${literal};` : `const value = ${literal}; readTags(reader, value); return value;`;
  constants.push(`const readTags = ${capture(readTags)};`);
  return evaluate(`${constants.join(' ')} return (reader) => { ${body} };`, given) as ReadStruct;
}

export function compileDefault(fields: readonly FieldCodec[]): () => StructValue {
  const absentFields = fields.map((field): FieldCodec => ({ ...field, place: 'absent' }));
  return compileReader(absentFields, null) as () => StructValue;
}

export function compileWriter(
  nonIgnorable: readonly FieldCodec[],
  inline: readonly FieldCodec[],
  tagged: readonly FieldCodec[],
  check: (field: FieldCodec, value: unknown) => void,
  writeTags: ((writer: ByteWriter, value: StructValue) => void) | null,
): WriteStruct {
  const given: unknown[] = [check, writeTags];
  const constants = ['const check = given[0]; const writeTags = given[1];'];
  const steps: string[] = [];
  for (const field of nonIgnorable) {
    const place = given.push(field) - 1;
    constants.push(`const c${place} = given[${place}];`);
    steps.push(`check(c${place}, value[${JSON.stringify(field.name)}]);`);
  }
  for (const field of inline) {
    const place = given.push(field.write) - 1;
    constants.push(`const c${place} = given[${place}];`);
    steps.push(`c${place}(writer, value[${JSON.stringify(field.name)}]);`);
  }
  if (writeTags !== null) {
    const hasTags = tagged.map(({ name }) => `value[${JSON.stringify(name)}] !== undefined`).join(' || ') || 'false';
    steps.push(`if (${hasTags}) writeTags(writer, value); else writer.unsignedVarint(0);`);
  }
  return evaluate(`${constants.join(' ')} return (writer, value) => { ${steps.join(' ')} };`, given) as WriteStruct;
}

export function compileWhenHot<First, Second, Result>(
  interpret: (first: First, second: Second) => Result,
  compile: () => (first: First, second: Second) => Result,
): (first: First, second: Second) => Result {
  let uses = 0;
  let current = interpret;
  return (first, second) => {
    if (uses < COMPILE_THRESHOLD) {
      uses += 1;
      if (uses === COMPILE_THRESHOLD) current = tryCompile(compile) ?? interpret;
    }
    return current(first, second);
  };
}

/** Safe, because the source is built only from this library's own declarations. */
function evaluate(text: string, given: readonly unknown[]): unknown {
  return new Function('given', text)(given);
}

function tryCompile<Result>(compile: () => Result): Result | null {
  try {
    return compile();
  } catch (error) {
    // Node was started with --disallow-code-generation-from-strings.
    if (error instanceof EvalError) return null;
    throw error;
  }
}
