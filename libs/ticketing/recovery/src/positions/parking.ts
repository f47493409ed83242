/**
 * Gives a handler the decoded records of a batch, and parks those that can never be applied (T7). New records and replays
 * both pass through here. The transaction that moves the position also parks, so a flood of foreign records needs no more
 * transactions than as many orders.
 */
import { isTransientDatabaseError } from '@seatlog/booking-database';
import { type AnyTopic, type ConsumedRecord, KafkaClientError } from '@seatlog/kafka-client';
import { type FailedRecord, UnprocessableRecordError } from '@seatlog/kafka-nest';
import { abortable, errorMessage } from '@seatlog/runtime';
import { unprocessedRecords } from '@seatlog/service';
import type { Repositories } from './position-repository.ts';

/** Runs `work` in the transaction that moves the position, and commits it. `work` can run again after a conflict. */
export type Transaction = <T>(work: (repositories: Repositories) => Promise<T>) => Promise<T>;

export interface BatchHandler<T extends AnyTopic> {
  /** Gets the records that could be decoded. It must call `transaction` once, even without records. */
  readonly apply: (records: readonly ConsumedRecord<T>[], transaction: Transaction) => Promise<void>;
  readonly parking?: ParkingRules<T>;
}

/** What a consumer adds to the parking of records. */
export interface ParkingRules<T extends AnyTopic> {
  /** Runs before `apply`, and throws an `UnprocessableRecordError` if one of the decoded records must be parked. */
  validate?(decoded: readonly ConsumedRecord<T>[], undecodable: readonly FailedRecord[]): Promise<void>;
  /** Runs after the commit of the transaction. If it fails, the records are consumed again. */
  onParked(failures: readonly FailedRecord[]): void | Promise<void>;
}

export interface CallContext {
  readonly signal?: AbortSignal;
  readonly attempt?: number;
  readonly postponesFailure?: () => boolean;
}

/** Why a record was parked. A retry after a failure of `onParked` keeps this cause, and does not apply the record again. */
const causes = new WeakMap<object, unknown>();

/** Counts as transient, because a consumer must not pass a record that is neither applied nor parked. */
class ParkingError extends Error {
  override readonly name = 'ParkingError';
  readonly code = 'PARKING_FAILED';
}

export function isTransient(error: unknown): boolean {
  if (error instanceof UnprocessableRecordError) return false;
  return error instanceof KafkaClientError ? error.retriable : isTransientDatabaseError(error);
}

/**
 * Returns the records that it has parked. If several records fail with an error that is not transient, it rejects, and the
 * caller splits them until the record that causes the error is alone.
 */
export async function applyOrPark<T extends AnyTopic>(
  records: readonly ConsumedRecord<T>[],
  { signal, attempt = 1, postponesFailure }: CallContext,
  { apply, parking }: BatchHandler<T>,
  transaction: Transaction,
): Promise<readonly FailedRecord[]> {
  const { decoded, undecodable } = decode(records);
  let parked = undecodable;
  const parkAnd: Transaction = (work) =>
    transaction(async (repositories) => {
      if (parked.length > 0) await repositories.deadLetters.parkRecords(parked);
      return work(repositories);
    });
  try {
    if (attempt > 1) for (const record of records) if (causes.has(record)) throw causes.get(record);
    await parking?.validate?.(decoded, undecodable);
    await apply(decoded, parkAnd);
  } catch (error) {
    if (records.length > 1 || signal?.aborted === true || postponesFailure?.() === true || isTransient(error))
      throw error;
    parked = records.map((record) => toFailure(record, error, attempt));
    await parkAnd(async () => {}).catch(throwAsTransient);
    for (const record of records) causes.set(record, error);
  }
  const [first] = parked;
  if (first === undefined) return parked;
  await abortable(Promise.resolve(parking?.onParked(parked)).catch(throwAsTransient), signal);
  unprocessedRecords.inc({ topic: first.record.topic, action: 'parked' }, parked.length);
  return parked;
}

function decode<T extends AnyTopic>(
  records: readonly ConsumedRecord<T>[],
): { readonly decoded: ConsumedRecord<T>[]; readonly undecodable: FailedRecord[] } {
  const decoded: ConsumedRecord<T>[] = [];
  const undecodable: FailedRecord[] = [];
  for (const record of records) {
    try {
      // The getter of a fetched record decodes on each access, so the result takes its place.
      decoded.push(Object.defineProperty(record, 'value', { value: record.value }));
    } catch (error) {
      undecodable.push(toFailure(record, error, 1));
    }
  }
  return { decoded, undecodable };
}

function toFailure(record: ConsumedRecord<AnyTopic>, error: unknown, attempts: number): FailedRecord {
  const { name = 'Error', code = name } = error as { readonly name?: string; readonly code?: string };
  return { record, error, code, message: errorMessage(error), attempts };
}

function throwAsTransient(cause: unknown): never {
  throw isTransient(cause) ? cause : new ParkingError(`cannot park a record: ${errorMessage(cause)}`, { cause });
}
