/** BeginQuorumEpoch 0-1: the new leader announces its epoch. */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';

export const beginQuorumEpoch = defineControllerHandler(
  apis.beginQuorumEpoch,
  ({ quorum }) =>
    (request, _context, respond) => {
      quorum.request('beginQuorumEpoch', request, respond);
    },
);
