/**
 * Stored data names the version of its format, so that a release can refuse what a later one wrote instead of
 * misreading it. Data without a version has version 1. docs/reference/upgrading.md lists the formats.
 */
import { type Codec, CodecError, json, type SchemaInput, type SchemaOutput } from '@seatlog/kafka-client/topics';
import { z } from 'zod';

/** The record is valid for a later release, so a reader must not treat it as garbage. */
export class NewerRecordError extends CodecError {
  readonly isOfNewerRelease = true;

  constructor(message: string) {
    super('DECODE_FAILED', [message]);
  }
}

/** Returns why data of this version cannot be read, or null if it can. `subject` starts the sentence. */
export function versionProblem(subject: string, found: unknown, latest: number): string | null {
  if (found === undefined) return null;
  if (typeof found !== 'number' || !Number.isInteger(found) || found < 1) {
    return `${subject} has an invalid format version: ${JSON.stringify(found).slice(0, 40)}`;
  }
  if (found <= latest) return null;
  return `${subject} has format version ${found}, but this release of Seatlog reads only up to version ${latest}. Upgrade Seatlog.`;
}

/**
 * Like `json`, but writes version `latest` into `field`, and throws a `NewerRecordError` for records of a later version.
 * Any JSON can have such a field, so `isOwn` decides whether a later release can have written the value.
 */
export function versionedJson<Schema extends z.ZodType>(
  schema: Schema,
  field: string,
  latest: number,
  isOwn: (value: object) => boolean,
): Codec<SchemaInput<Schema>, SchemaOutput<Schema>> {
  // A compiled schema validates several times as fast. Most processes need few topics, so it is compiled on its first use.
  let compiled: Schema | undefined;
  const validateShape = (value: unknown) => (compiled ??= z.compile(schema))['~standard'].validate(value);
  const plain = json<Pick<Schema, '~standard'>>({ '~standard': { ...schema['~standard'], validate: validateShape } });
  const validate = (value: unknown) => {
    const found = (value as Readonly<Record<string, unknown>> | null)?.[field];
    const problem = versionProblem('The record', found, latest);
    if (problem === null) return validateShape(value);
    if (!Number.isInteger(found) || Number(found) <= latest) return { issues: [{ message: problem }] };
    if (isOwn(value as object)) throw new NewerRecordError(problem);
    return {
      issues: [{ message: `The record has format version ${Number(found)}, and does not belong in this topic` }],
    };
  };
  const checked = json({ '~standard': { ...schema['~standard'], validate } });
  return {
    encode: (value) => plain.encode(field in (value as object) ? value : { ...(value as object), [field]: latest }),
    decode: (bytes) => checked.decode(bytes),
  };
}
