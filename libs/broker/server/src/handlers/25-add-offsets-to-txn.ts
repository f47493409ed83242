/** AddOffsetsToTxn: adds a group's partition of `__consumer_offsets` to a transaction. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { GROUP_OFFSETS_TOPIC } from '@seatlog/metadata-quorum';
import { partitionOfKey } from '../coordination/coordinator-topic.ts';
import { errorForClient } from '../transactions/transaction-coordinator.ts';
import { defineHandler } from '../requests/handler.ts';

const PRODUCER_FENCED_FROM = 2;

export const addOffsetsToTxn = defineHandler(apis.addOffsetsToTxn, (services) => (request, context, respond) => {
  const { groups, metadata, transactions } = services;
  // This creates the topic, because producers look for the group's coordinator only after this request.
  groups.findCoordinator(request.groupId, context.listenerName, () => {
    const partition = partitionOfKey(metadata.image, GROUP_OFFSETS_TOPIC, request.groupId);
    if (partition === undefined) {
      respond({ errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE });
      return;
    }
    const topics = [{ name: GROUP_OFFSETS_TOPIC, partitions: [partition.index] }];
    transactions.handleRequest(
      { ...request, type: 'add-partitions', topics, verifyOnly: false, transactionVersion: 0 },
      ({ errorCode }) => respond({ errorCode: errorForClient(errorCode, context.apiVersion >= PRODUCER_FENCED_FROM) }),
    );
  });
});
