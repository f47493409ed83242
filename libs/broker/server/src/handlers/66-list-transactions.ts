/**
 * ListTransactions: returns the transactional ids that this broker coordinates, filtered by state, producer id,
 * duration and pattern (KIP-664, KIP-994, KIP-1152). Patterns have the syntax of RE2, which matches in linear time.
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import { TRANSACTION_STATES } from '@seatlog/transaction-coordinator';
import { defineHandler } from '../requests/handler.ts';
import { RegexResolver } from './regex-resolver.ts';
import type { BrokerServices } from '../requests/services.ts';

type ListResponse = ResponseInput<typeof apis.listTransactions>;

/** Kafka has one more state, which is never written. */
const KNOWN_STATES = new Set<string>([...TRANSACTION_STATES, 'PrepareEpochFence']);

export const listTransactions = defineHandler(apis.listTransactions, (services) => {
  const resolver = new RegexResolver(services.clock, services.turns);
  return (request, context, respond) => {
    const response = list(services, request);
    const pattern = request.transactionalIdPattern ?? '';
    if (pattern === '') return respond(response);
    const byId = new Map(response.transactionStates.map((state) => [state.transactionalId, state]));
    resolver
      .resolve(pattern, byId.keys(), () => context.isConnected())
      .then(
        (ids) => respond(ids && { ...response, transactionStates: ids.flatMap((id) => byId.get(id) ?? []) }),
        (error: unknown) => {
          services.log.debug('Cannot apply the pattern of ListTransactions', { error });
          respond(failure(ErrorCode.INVALID_REGULAR_EXPRESSION));
        },
      );
  };
});

function list(
  { transactions, clock }: BrokerServices,
  { stateFilters, producerIdFilters, durationFilter }: RequestOf<typeof apis.listTransactions>,
): ListResponse {
  const all = transactions.list();
  if (all === null) return failure(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  const states = new Set(stateFilters);
  const producerIds = new Set(producerIdFilters);
  return {
    errorCode: ErrorCode.NONE,
    unknownStateFilters: stateFilters.filter((state) => !KNOWN_STATES.has(state)),
    transactionStates: all
      .filter(({ state }) => states.size === 0 || states.has(state))
      .filter(({ producerId }) => producerIds.size === 0 || producerIds.has(producerId))
      .filter(({ startTimestamp }) => durationFilter < 0 || clock.now() - startTimestamp > durationFilter)
      .map(({ transactionalId, producerId, state }) => ({ transactionalId, producerId, transactionState: state })),
  };
}

function failure(errorCode: number): ListResponse {
  return { errorCode, unknownStateFilters: [], transactionStates: [] };
}
