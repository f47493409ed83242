import type { AnyTopic } from '@seatlog/kafka-client';
import { applyOrPark, type Transaction } from './positions/parking.ts';
import type { Repositories } from './positions/position-repository.ts';
import type { ConsumerPosition } from './positions/stored-positions.ts';

/** A test provides only the methods that it expects to be called. */
type StandIns = { readonly [Name in keyof Repositories]?: Partial<Repositories[Name]> };
export type TestTransaction = <Result>(
  work: (repositories: StandIns) => Promise<Result>,
  records?: unknown,
) => Promise<Result>;

/** Decodes and parks as a stored position does, but runs each transaction with the test's function. */
export function positionWith<T extends AnyTopic>(
  transaction: (...parameters: Parameters<TestTransaction>) => Promise<unknown>,
): ConsumerPosition<T> {
  return {
    async consume(records, context, handler) {
      await applyOrPark(records, context, handler, ((work) => transaction(work as never, records)) as Transaction);
    },
  };
}
