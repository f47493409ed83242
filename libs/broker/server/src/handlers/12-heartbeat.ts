/** Heartbeat: keeps a member's session alive and reports whether its group is rebalancing. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

export const heartbeat = defineHandler(
  apis.heartbeat,
  ({ groups, memberWatches, metadata }) =>
    (request, context, respond) => {
      groups.handleRequest('heartbeat', { ...request, clusterTopics: metadata.image.topics }, ({ errorCode }) => {
        const isMember = errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
        if (request.livenessPort === 0) memberWatches.forget(request);
        else if (isMember) memberWatches.onHeartbeat(request, { host: context.clientHost, port: request.livenessPort });
        respond({ errorCode });
      });
    },
);
