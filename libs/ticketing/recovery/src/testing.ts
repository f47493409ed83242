import type { AnyTopic } from '@seatlog/kafka-client';
import { applyOrPark, type Transaction } from './positions/parking.ts';
import type { StoredPosition } from './positions/stored-position.ts';

/** Decodes and parks as a stored position does, but runs each transaction with the test's function. */
export function positionWith(
  transaction: (work: (repositories: object) => Promise<unknown>, records: unknown) => Promise<unknown>,
): Pick<StoredPosition<AnyTopic>, 'consume'> {
  return {
    async consume(records, context, handler) {
      await applyOrPark(records, context, handler, ((work) => transaction(work as never, records)) as Transaction);
    },
  };
}
