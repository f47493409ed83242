/**
 * Records that cannot be decoded are parked by the transaction that moves the position past them (T7). A flood of them
 * therefore needs no more transactions than as many orders, however the two are mixed.
 */
import type { RecordToPark } from '@seatlog/booking-database';
import type { AnyTopic, ConsumedRecord } from '@seatlog/kafka-client';
import { errorMessage } from '@seatlog/runtime';
import { unprocessedRecords } from '@seatlog/service';
import type { Repositories } from './position-repository.ts';

/** Runs `work` in the transaction that moves the position. */
export type Store = <T>(work: (repositories: Repositories) => Promise<T>) => Promise<T>;

type AnyRecord = ConsumedRecord<AnyTopic>;

export interface Failure extends RecordToPark {
  readonly record: AnyRecord;
  readonly error: unknown;
}

/** A record keeps its decoded value, but not its error, which is expensive to create. */
const decodingErrors = new WeakMap<AnyRecord, unknown>();

export function isDecodable(record: AnyRecord): boolean {
  if (decodingErrors.has(record)) return false;
  try {
    void record.value;
    return true;
  } catch (error) {
    decodingErrors.set(record, error);
    return false;
  }
}

export function findUndecodable(records: readonly AnyRecord[]): Failure[] {
  return records
    .filter((record) => !isDecodable(record))
    .map((record) => toFailure(record, decodingErrors.get(record)));
}

export function toFailure(record: AnyRecord, error: unknown): Failure {
  const { code = 'Error' } = error as { readonly code?: string };
  return { record, error, code, message: errorMessage(error), attempts: 1 };
}

/** Returns a store whose transaction also parks these records of one topic. */
export function parking(failures: readonly RecordToPark[], store: Store): Store {
  const [first] = failures;
  if (first === undefined) return store;
  return async (work) => {
    const result = await store(async (repositories) => {
      await repositories.deadLetters.parkRecords(failures);
      return work(repositories);
    });
    unprocessedRecords.inc({ topic: first.record.topic, action: 'parked' }, failures.length);
    return result;
  };
}
