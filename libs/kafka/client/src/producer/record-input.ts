import type { RecordHeaderInput } from '@seatlog/kafka-protocol';
import { errorMessage } from '@seatlog/runtime';
import { KafkaClientError } from '../errors.ts';
import type { AnyTopic, RawInput } from '../topics/topic.ts';
import type { Bytes } from './record-accumulator.ts';
import type { HeaderInput } from './types.ts';

/** A record without its static types. */
export interface UntypedRecord {
  readonly key?: unknown;
  readonly value?: unknown;
  readonly headers?: HeaderInput | undefined;
  readonly partition?: number | undefined;
  readonly timestamp?: number | undefined;
}

export interface EncodedRecord {
  readonly key: Bytes;
  readonly value: Bytes;
  readonly headers: readonly RecordHeaderInput[] | undefined;
  readonly partition: number | undefined;
  readonly timestamp: number | undefined;
}

/**
 * Throws ENCODE_FAILED or INVALID_ARGUMENT with the outcome `not-written`. A missing key is null. A missing value is an
 * error, because as null it would be a tombstone, which deletes the key from compacted topics.
 */
export function encodeRecord(topic: string | AnyTopic, record: UntypedRecord): EncodedRecord {
  const { key = null, value } = record;
  if (value === undefined) throw missingValue(record);
  return {
    key: typeof topic === 'string' ? rawBytes(key, 'key') : encodeWithCodec(topic, 'key', key),
    value: typeof topic === 'string' ? rawBytes(value, 'value') : encodeWithCodec(topic, 'value', value),
    headers: record.headers === undefined ? undefined : headerList(record.headers),
    partition: record.partition,
    timestamp: record.timestamp,
  };
}

export function nameOfTopic(topic: string | AnyTopic): string {
  if (typeof topic === 'string') return topic;
  if (typeof topic?.name === 'string') return topic.name;
  throw invalidArgument('the record has no topic', 'use the name of a topic, or a topic from defineTopic');
}

function missingValue(record: UntypedRecord): KafkaClientError {
  const hint =
    'messages' in record
      ? 'use sendAll(topic, records) to send several records'
      : 'set it to null to write a tombstone; JSON.stringify(undefined) is undefined';
  return invalidArgument('the record has no value', hint);
}

function rawBytes(input: unknown, part: string): Bytes {
  if (input === null || typeof input === 'string' || input instanceof Uint8Array) return input;
  throw invalidArgument(
    `the ${part} is not a string, a Uint8Array or null`,
    'convert it, or declare the topic with defineTopic',
  );
}

function encodeWithCodec(topic: AnyTopic, part: 'key' | 'value', input: unknown): Bytes {
  try {
    // The types of `send()` guarantee the codec's input type.
    return rawBytes((topic[part] as { encode(value: unknown): unknown }).encode(input), `encoded ${part}`);
  } catch (cause) {
    const reason = errorMessage(cause);
    throw new KafkaClientError('ENCODE_FAILED', `the ${part} for ${topic.name} cannot be encoded: ${reason}`, {
      retriable: false,
      hint: 'send a value that matches the declaration of the topic',
      outcome: 'not-written',
      cause,
    });
  }
}

function headerList(headers: HeaderInput): readonly RecordHeaderInput[] | undefined {
  const pairs: readonly (readonly [string, RawInput])[] = isPairs(headers) ? headers : Object.entries(headers);
  if (pairs.length === 0) return undefined;
  return pairs.map(([key, value]) => ({ key, value: rawBytes(value, `header ${key}`) }));
}

function isPairs(headers: HeaderInput): headers is readonly (readonly [string, RawInput])[] {
  return Array.isArray(headers);
}

export function invalidArgument(message: string, hint: string): KafkaClientError {
  return new KafkaClientError('INVALID_ARGUMENT', message, { retriable: false, hint, outcome: 'not-written' });
}
