/** Heartbeat: keeps a member's session alive and reports whether its group is rebalancing. */
import { apis } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

export const heartbeat = defineHandler(apis.heartbeat, ({ groups, metadata }) => (request, _context, respond) => {
  groups.handleRequest('heartbeat', { ...request, clusterTopics: metadata.image.topics }, ({ errorCode }) =>
    respond({ errorCode }),
  );
});
