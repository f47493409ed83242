/**
 * AddPartitionsToTxn: producers send versions 0 to 3 before they write to a partition. Partition leaders send the later
 * versions. Requests are pipelined, because one connection of a broker carries those of many producers.
 */
import { apis } from '@seatlog/kafka-protocol';
import { errorForClient } from '../transactions/transaction-coordinator.ts';
import { defineHandler } from '../requests/handler.ts';

const PRODUCER_FENCED_FROM = 2;
const BROKERS_FROM = 4;

export const addPartitionsToTxn = defineHandler(
  apis.addPartitionsToTxn,
  ({ transactions }) =>
    (request, { apiVersion }, respond) => {
      if (apiVersion >= BROKERS_FROM) {
        transactions.addPartitionsForBroker(request, respond);
        return;
      }
      const transaction = {
        transactionalId: request.v3AndBelowTransactionalId,
        producerId: request.v3AndBelowProducerId,
        producerEpoch: request.v3AndBelowProducerEpoch,
        topics: request.v3AndBelowTopics,
        verifyOnly: false,
        transactionVersion: 0,
      };
      transactions.addPartitions(transaction, (results) =>
        respond({
          resultsByTopicV3AndBelow: results.map(({ name, resultsByPartition }) => ({
            name,
            resultsByPartition: resultsByPartition.map(({ partitionIndex, partitionErrorCode }) => ({
              partitionIndex,
              partitionErrorCode: errorForClient(partitionErrorCode, apiVersion >= PRODUCER_FENCED_FROM),
            })),
          })),
        }),
      );
    },
  { pipelined: true },
);
