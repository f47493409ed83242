/** BeginQuorumEpoch 0-1: the leader announces its epoch. */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';

export const beginQuorumEpoch = defineControllerHandler(
  apis.beginQuorumEpoch,
  ({ quorum, controller }) =>
    (request, context, respond) => {
      const leaderId = request.topics[0]?.partitions[0]?.leaderId;
      if (leaderId !== undefined) controller.onLeaderRequest(leaderId, () => context.isConnected());
      quorum.request('beginQuorumEpoch', request, respond);
    },
);
