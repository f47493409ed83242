/**
 * Runs an operation on a list of items, each with its own result. Items with a transient failure are retried until the
 * deadline. If any item fails, one `AdminError` reports all failed items.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { backOff } from '../backoff.ts';
import { brokerError } from '../broker-error.ts';
import { AdminError, KafkaClientError, type FailedItem } from '../errors.ts';
import { aborted, type TimeLimit } from '../time-limit.ts';
import type { Cluster } from './cluster.ts';

/** undefined if the response has no result for the item. */
export type ItemOutcome<Result> =
  { readonly result: Result; readonly error?: undefined } | { readonly error: KafkaClientError } | undefined;

/**
 * `attempt` returns the outcomes in the order of the pending items. Its `timeoutMs` is the time until the deadline in
 * milliseconds, which is also the broker's time limit for the request.
 */
export async function retryItems<Item, Result>(
  cluster: Cluster,
  items: readonly Item[],
  limit: TimeLimit,
  nameOf: (item: Item) => string,
  attempt: (pending: readonly Item[], timeoutMs: number) => Promise<readonly ItemOutcome<Result>[]>,
): Promise<Result[]> {
  const { clock } = cluster.settings.ports;
  const results = new Map<Item, Result>();
  const failures = new Map<Item, KafkaClientError>();
  if (limit.signal?.aborted === true) throw aborted(limit.signal);
  let pending = items;
  for (let attemptCount = 1; pending.length > 0; attemptCount++) {
    const timeoutMs = Math.max(Math.ceil(limit.deadline - clock.monotonic()), 1);
    const outcomes = await outcomesOf(pending, () => attempt(pending, timeoutMs));
    pending.forEach((item, index) => {
      const outcome = outcomes[index] ?? { error: missingResult(nameOf(item)) };
      failures.delete(item);
      if (outcome.error === undefined) results.set(item, outcome.result);
      else failures.set(item, outcome.error);
    });
    pending = pending.filter((item) => failures.get(item)?.retriable === true);
    if (pending.length === 0) break;
    cluster.requestRefresh();
    if (!(await backOff(cluster.settings, attemptCount, limit))) break;
  }
  if (failures.size > 0) throw adminError(Array.from(failures, ([item, error]) => ({ item: nameOf(item), error })));
  return items.map((item) => results.get(item) as Result);
}

/** Like `retryItems`, for operations with a request per item. */
export function retryEach<Item, Result>(
  cluster: Cluster,
  items: readonly Item[],
  limit: TimeLimit,
  nameOf: (item: Item) => string,
  attempt: (item: Item, timeoutMs: number) => Promise<ItemOutcome<Result>>,
): Promise<Result[]> {
  return retryItems(cluster, items, limit, nameOf, async (pending, timeoutMs) => {
    const outcomes = pending.map((item) => outcomesOf([item], async () => [await attempt(item, timeoutMs)]));
    return (await Promise.all(outcomes)).flat();
  });
}

/** Like `retryEach`, for an operation with a single item. */
export async function retryOne<Result>(
  cluster: Cluster,
  name: string,
  limit: TimeLimit,
  attempt: (timeoutMs: number) => Promise<ItemOutcome<Result>>,
): Promise<Result> {
  const [result] = await retryEach(cluster, [name], limit, String, (_, timeoutMs) => attempt(timeoutMs));
  return result as Result;
}

/** Returns the failure of an item for which the broker returned an error code. */
export function failure(
  errorCode: number,
  summary: string,
  message?: string | null,
): { readonly error: KafkaClientError } {
  return { error: brokerError(errorCode, { summary, message }) };
}

/** Returns the outcome for an item's part of a response: the part itself, or a failure if it has an error code. */
export function toOutcome<Result extends { readonly errorCode: number; readonly errorMessage?: string | null }>(
  result: Result | undefined,
  summary: string,
): ItemOutcome<Result> {
  if (result === undefined) return undefined;
  return result.errorCode === ErrorCode.NONE ? { result } : failure(result.errorCode, summary, result.errorMessage);
}

/** An attempt that throws counts as a failure of each of its items. */
export async function outcomesOf<Result>(
  pending: readonly unknown[],
  attempt: () => Promise<readonly ItemOutcome<Result>[]>,
): Promise<readonly ItemOutcome<Result>[]> {
  try {
    return await attempt();
  } catch (error) {
    if (!(error instanceof KafkaClientError)) throw error;
    return pending.map(() => ({ error }));
  }
}

function adminError(failures: readonly FailedItem[]): AdminError {
  const [first] = failures as [FailedItem];
  const isSameCode = failures.every(({ error }) => error.code === first.error.code);
  const names = failures.map(({ item }) => item).join(', ');
  return new AdminError(
    isSameCode ? first.error.code : 'PARTIAL_FAILURE',
    failures.length === 1 ? first.error.message : `${names}: ${first.error.message}`,
    {
      retriable: failures.every(({ error }) => error.retriable),
      hint: isSameCode ? first.error.hint : 'see `failures`; all other items succeeded',
      cause: first.error,
      failures,
    },
  );
}

function missingResult(name: string): KafkaClientError {
  return new KafkaClientError('MALFORMED_RESPONSE', `the response has no result for ${name}`, {
    retriable: false,
    hint: 'the operation may have succeeded; check before retrying',
  });
}
