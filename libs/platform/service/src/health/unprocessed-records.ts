/**
 * Records that a reader passes without applying them. Anyone may write to a topic, so no reader may fail because of a
 * record that it cannot decode. A reader with a database parks such a record, and every other one calls `decodeOrSkip`.
 */
import { errorMessage } from '@seatlog/runtime';
import { Counter } from '../metrics/metrics.ts';

/** A topic can have any number of such records, so each kind is logged at most this often. */
const LOG_INTERVAL_MS = 10_000;

export interface RecordPlace {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export interface SkipOptions {
  readonly logger: { warn(fields: object, message: string): void };
  /**
   * What happens if the error of the codec has `isOfNewerRelease`. `skip` is only for a topic in which another reader
   * parks the record. `throw` is for a reader whose state would be wrong without it.
   */
  readonly onNewer: 'skip' | 'throw';
}

/** One for the process, which the `OperationsModule` exports. */
export const unprocessedRecords: Counter<'topic' | 'action'> = new Counter({
  name: 'seatlog_unprocessed_records_total',
  help: 'Records that a reader has parked or skipped, each time that it has read them',
  labelNames: ['topic', 'action'],
  registers: [],
});

/** By topic and kind. */
const loggedAt = new Map<string, number>();

export function placeOf({ topic, partition, offset }: RecordPlace): string {
  return `${topic}-${partition} at offset ${offset}`;
}

/** Returns the value of a record. One that cannot be decoded is counted and logged, and the result is null. */
export function decodeOrSkip<Value>(
  { value: codec }: { readonly value: { decode(bytes: Uint8Array | null): Value } },
  record: RecordPlace & { readonly valueBytes: Uint8Array | null },
  { logger, onNewer }: SkipOptions,
): Value | null {
  try {
    return codec.decode(record.valueBytes);
  } catch (cause) {
    const isNewer = cause instanceof Error && 'isOfNewerRelease' in cause;
    if (isNewer && onNewer === 'throw') {
      const remedy = 'If no newer release has written it, see docs/reference/dead-letters.md.';
      throw new Error(`${placeOf(record)}: ${cause.message} ${remedy}`, { cause });
    }
    const { topic, partition, offset } = record;
    unprocessedRecords.inc({ topic, action: 'skipped' });
    const message = isNewer
      ? `skipping a record of a newer release in ${topic}`
      : `skipping a foreign record in ${topic}`;
    if (performance.now() - (loggedAt.get(message) ?? -Infinity) >= LOG_INTERVAL_MS) {
      loggedAt.set(message, performance.now());
      logger.warn({ topic, partition, offset, cause: errorMessage(cause) }, message);
    }
    return null;
  }
}
