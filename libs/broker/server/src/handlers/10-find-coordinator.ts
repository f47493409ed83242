/**
 * FindCoordinator: returns the leader of a group's partition of `__consumer_offsets`, or of a transactional id's
 * partition of `__transaction_state`, and creates that topic on first use. From version 4, a request may contain
 * several keys.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { type FindCoordinatorResult, noCoordinator } from '../coordination/coordinator-topic.ts';
import { gather } from '../coordination/gather.ts';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler, type RequestContext } from '../requests/handler.ts';

const MULTIPLE_KEYS_FROM = 4;
const GROUP_KEY = 0;
const TRANSACTION_KEY = 1;

export const findCoordinator = defineHandler(apis.findCoordinator, (services) => (request, context, respond) => {
  const { keyType } = request;
  if (context.apiVersion < MULTIPLE_KEYS_FROM) {
    findCoordinators(services, context, keyType, [request.key], ([coordinator]) => respond({ ...coordinator }));
    return;
  }
  findCoordinators(services, context, keyType, request.coordinatorKeys, (coordinators) =>
    respond({
      coordinators: coordinators.map((coordinator, index) => ({
        key: request.coordinatorKeys[index] ?? '',
        ...coordinator,
      })),
    }),
  );
});

/** Calls `done` with a coordinator for each key, in the order of the keys. */
function findCoordinators(
  { groups, transactions }: BrokerServices,
  { listenerName }: RequestContext,
  keyType: number,
  keys: readonly string[],
  done: (coordinators: readonly FindCoordinatorResult[]) => void,
): void {
  const find = (key: string, complete: (coordinator: FindCoordinatorResult) => void): void => {
    if (keyType === GROUP_KEY) groups.findCoordinator(key, listenerName, complete);
    else if (keyType === TRANSACTION_KEY) transactions.findCoordinator(key, listenerName, complete);
    else complete(noCoordinator(`Coordinators of key type ${keyType} are not supported.`, ErrorCode.INVALID_REQUEST));
  };
  gather(keys, find, done);
}
