/**
 * Compiles a declaration into a reader and a writer for one version of a structure. All decisions about the version
 * are made here, once, and not per message.
 */
import type { ByteReader } from '../byte-reader.ts';
import { ByteWriter } from '../byte-writer.ts';
import { MAX_TAGS_PER_STRUCT } from '../limits.ts';
import { ProtocolError } from '../protocol-error.ts';
import type { StructCodec, StructValue } from './codec.ts';
import { compileField, type FieldCodec } from './field-codec.ts';
import type { Fields } from './field.ts';
import { compileWhenHot, compileDefault, compileReader, compileWriter } from './compiled-codec.ts';

export function compileStruct(path: string, fields: Fields, version: number, isFlexible: boolean): StructCodec {
  const allFields = Object.entries(fields).map(([name, field]) => {
    const inner =
      'fields' in field.shape ? compileStruct(`${path}.${name}`, field.shape.fields, version, isFlexible) : null;
    return compileField(`${path}.${name}`, name, field, inner, version, isFlexible);
  });
  const inline = allFields.filter((field) => field.place === 'inline');
  const tagged = allFields.filter((field) => field.place === 'tagged').sort((one, other) => one.tag - other.tag);
  const absent = allFields.filter((field) => field.place === 'absent');
  const nonIgnorable = absent.filter((field) => !field.ignorable);
  const byTag = new Map(tagged.map((field) => [field.tag, field]));
  // Fields that are not read inline keep their default. Lists and structures need a new one each time.
  const mutableDefaults = allFields.filter((field) => field.hasMutableDefault);
  const absentMutableDefaults = mutableDefaults.filter((field) => field.place !== 'inline');
  const template: StructValue = Object.fromEntries(allFields.map((field) => [field.name, field.createDefault()]));

  const readOwnTags = (reader: ByteReader, value: StructValue): void => readTags(reader, byTag, value);
  const writeOwnTags = (writer: ByteWriter, value: StructValue): void => writeTags(writer, tagged, value);

  const read = compileWhenHot<ByteReader, void, StructValue>(
    (reader) => {
      const result: StructValue = { ...template };
      for (const field of absentMutableDefaults) result[field.name] = field.createDefault();
      for (const field of inline) result[field.name] = field.read(reader);
      if (isFlexible) readOwnTags(reader, result);
      return result;
    },
    () => compileReader(allFields, isFlexible ? readOwnTags : null),
  );
  const write = compileWhenHot<ByteWriter, unknown, void>(
    (writer, value) => {
      const source = value as StructValue;
      for (const field of nonIgnorable) ensureDefault(field, source[field.name]);
      for (const field of inline) field.write(writer, source[field.name]);
      if (isFlexible) writeOwnTags(writer, source);
    },
    () => compileWriter(nonIgnorable, inline, tagged, ensureDefault, isFlexible ? writeOwnTags : null),
  );
  const createDefault = compileWhenHot<void, void, StructValue>(
    () => {
      const result: StructValue = { ...template };
      for (const field of mutableDefaults) result[field.name] = field.createDefault();
      return result;
    },
    () => compileDefault(allFields),
  );

  return {
    isWeighted: true,
    minEncodedBytes: inline.reduce((sum, field) => sum + field.minEncodedBytes, isFlexible ? 1 : 0),
    read,
    write,
    createDefault,
    isDefault: (value) =>
      allFields.every((field) => {
        const member = (value as StructValue)[field.name];
        return member === undefined || field.isDefault(member);
      }),
  };
}

function ensureDefault(field: FieldCodec, value: unknown): void {
  if (value === undefined || field.isDefault(value)) return;
  throw new ProtocolError(
    'FIELD_NOT_IN_VERSION',
    `${field.path} has a non-default value, but does not exist in this version`,
  );
}

function writeTags(writer: ByteWriter, tagged: readonly FieldCodec[], source: StructValue): void {
  if (tagged.length === 0) return writer.unsignedVarint(0);
  const present = tagged.filter((field) => {
    const value = source[field.name];
    return value !== undefined && !field.isDefault(value);
  });
  writer.unsignedVarint(present.length);
  for (const field of present) {
    const content = new ByteWriter();
    field.write(content, source[field.name]);
    writer.unsignedVarint(field.tag);
    writer.unsignedVarint(content.length);
    for (const chunk of content.toChunks()) writer.copy(chunk);
  }
}

function readTags(reader: ByteReader, byTag: ReadonlyMap<number, FieldCodec>, target: StructValue): void {
  const count = reader.unsignedVarint();
  if (count === 0) return;
  if (count > MAX_TAGS_PER_STRUCT) {
    throw new ProtocolError('TOO_MANY_TAGS', `${count} tagged fields exceed the maximum of ${MAX_TAGS_PER_STRUCT}`);
  }
  for (let i = 0; i < count; i++) {
    const field = byTag.get(reader.unsignedVarint());
    const size = reader.unsignedVarint();
    if (field === undefined) {
      reader.advance(size);
      continue;
    }
    const previousEnd = reader.pushLimit(size);
    target[field.name] = field.read(reader);
    if (reader.remaining !== 0) {
      throw new ProtocolError(
        'TAG_SIZE_MISMATCH',
        `${field.path} has ${reader.remaining} unexpected bytes in its tagged field`,
      );
    }
    reader.popLimit(previousEnd);
  }
}

export function skipTags(reader: ByteReader): void {
  readTags(reader, NO_TAGS, {});
}

const NO_TAGS: ReadonlyMap<number, FieldCodec> = new Map();
