/**
 * InitProducerId: an idempotent producer gets a new producer id with epoch 0. A transactional producer gets the id of
 * its transactional id with a higher epoch, which fences its predecessors.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { NO_PRODUCER } from '@seatlog/transaction-coordinator';
import { errorForClient } from '../transactions/transaction-coordinator.ts';
import { defineHandler } from '../requests/handler.ts';

const PRODUCER_FENCED_FROM = 4;

export const initProducerId = defineHandler(apis.initProducerId, (services) => (request, { apiVersion }, respond) => {
  const { producerIds, transactions } = services;
  const { transactionalId, transactionTimeoutMs: timeoutMs } = request;
  // A request must contain both the id and the epoch, or neither.
  if ((request.producerId === NO_PRODUCER.producerId) !== (request.producerEpoch === NO_PRODUCER.producerEpoch)) {
    respond({ errorCode: ErrorCode.INVALID_REQUEST, ...NO_PRODUCER });
    return;
  }
  producerIds.whenAvailable(() => {
    if (transactionalId !== null) {
      transactions.handleRequest({ ...request, type: 'init-producer', transactionalId, timeoutMs }, (response) =>
        respond({ ...response, errorCode: errorForClient(response.errorCode, apiVersion >= PRODUCER_FENCED_FROM) }),
      );
      return;
    }
    const producerId = producerIds.tryGenerateProducerId();
    if (producerId === null) respond({ errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, ...NO_PRODUCER });
    else respond({ errorCode: ErrorCode.NONE, producerId, producerEpoch: 0 });
  });
});
