/** EndQuorumEpoch 0-1: the leader resigns and lists its preferred successors in order. */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';

export const endQuorumEpoch = defineControllerHandler(
  apis.endQuorumEpoch,
  ({ quorum }) =>
    (request, _context, respond) => {
      quorum.request('endQuorumEpoch', request, respond);
    },
);
