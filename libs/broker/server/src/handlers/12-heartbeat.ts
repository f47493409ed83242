/** Heartbeat: keeps a member's session alive and reports whether its group is rebalancing. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

export const heartbeat = defineHandler(
  apis.heartbeat,
  ({ groups, memberWatches, metadata }) =>
    (request, context, respond) => {
      groups.handleRequest('heartbeat', { ...request, clusterTopics: metadata.image.topics }, ({ errorCode }) => {
        const isMember = errorCode === ErrorCode.NONE || errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
        const { livenessPort: port, heartbeatIntervalMs } = request;
        // A static member announces a clean stop with a heartbeat that has neither a port nor a valid generation.
        if (port === 0) memberWatches.onCleanStop(request);
        else if (isMember) memberWatches.onHeartbeat(request, { port, heartbeatIntervalMs }, context);
        respond({ errorCode });
      });
    },
);
