/** DescribeTransactions: returns the state of transactional ids that this broker coordinates (KIP-664). */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

export const NO_STATE = {
  transactionState: '',
  transactionTimeoutMs: 0,
  transactionStartTimeMs: 0,
  producerId: 0,
  producerEpoch: 0,
  topics: [],
};

export const describeTransactions = defineHandler(
  apis.describeTransactions,
  (services) => (request, _context, respond) => {
    const transactionStates = request.transactionalIds.map((transactionalId) => {
      const found = services.transactions.describe(transactionalId);
      if (typeof found === 'number') return { ...NO_STATE, transactionalId, errorCode: found };
      return {
        errorCode: ErrorCode.NONE,
        transactionalId,
        transactionState: found.state,
        transactionTimeoutMs: found.timeoutMs,
        transactionStartTimeMs: found.startTimestamp,
        producerId: found.producerId,
        producerEpoch: found.producerEpoch,
        topics: found.topics.map(({ name, partitions }) => ({ topic: name, partitions })),
      };
    });
    respond({ transactionStates });
  },
);
