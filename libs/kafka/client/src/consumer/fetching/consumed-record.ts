import { decodeHeaders, type RecordCursor } from '@seatlog/kafka-protocol';
import { KafkaClientError } from '../../errors.ts';
import { CodecError } from '../../topics/codec-error.ts';
import type { AnyTopic } from '../../topics/topic.ts';
import type { ConsumedRecord, RecordHeader } from '../types.ts';

export interface RecordSource {
  readonly topic: string;
  readonly partition: number;
  readonly declaration: AnyTopic | null;
}

export class FetchedRecord implements ConsumedRecord {
  readonly offset: number;
  readonly timestamp: number;
  readonly #source: RecordSource;
  readonly #bytes: Uint8Array;
  readonly #keyStart: number;
  readonly #keyLength: number;
  readonly #valueStart: number;
  readonly #valueLength: number;
  readonly #headersStart: number;
  readonly #end: number;

  constructor(source: RecordSource, cursor: RecordCursor) {
    this.offset = cursor.offset;
    this.timestamp = cursor.timestamp;
    this.#source = source;
    this.#bytes = cursor.bytes;
    this.#keyStart = cursor.keyStart;
    this.#keyLength = cursor.keyLength;
    this.#valueStart = cursor.valueStart;
    this.#valueLength = cursor.valueLength;
    this.#headersStart = cursor.headersStart;
    this.#end = cursor.recordEnd;
  }

  get topic(): string {
    return this.#source.topic;
  }

  get partition(): number {
    return this.#source.partition;
  }

  get keyBytes(): Uint8Array | null {
    if (this.#keyLength < 0) return null;
    return this.#bytes.subarray(this.#keyStart, this.#keyStart + this.#keyLength);
  }

  get valueBytes(): Uint8Array | null {
    if (this.#valueLength < 0) return null;
    return this.#bytes.subarray(this.#valueStart, this.#valueStart + this.#valueLength);
  }

  /** Decoded on each access. `ConsumedRecord` gives it the type that the topic declares. */
  get key(): Uint8Array | null {
    return this.#decode('key', this.keyBytes) as Uint8Array | null;
  }

  get value(): Uint8Array | null {
    return this.#decode('value', this.valueBytes) as Uint8Array | null;
  }

  get headers(): readonly RecordHeader[] {
    return decodeHeaders(this.#bytes, this.#headersStart, this.#end);
  }

  #decode(part: 'key' | 'value', bytes: Uint8Array | null): unknown {
    const { declaration, topic, partition } = this.#source;
    if (declaration === null) return bytes;
    try {
      return declaration[part].decode(bytes);
    } catch (cause) {
      const detail = cause instanceof CodecError ? cause.message : String(cause);
      throw new KafkaClientError('DECODE_FAILED', `${part} of ${topic}-${partition} at ${this.offset}: ${detail}`, {
        retriable: false,
        hint: 'the record does not match the declaration of its topic and will never decode: skip it, or send it to a dead letter topic',
        cause,
      });
    }
  }
}
