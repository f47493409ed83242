/** FetchSnapshot 0-1: returns a part of a snapshot, for a node whose next offset is no longer in the log. */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';

export const fetchSnapshot = defineControllerHandler(
  apis.fetchSnapshot,
  ({ quorum }) =>
    (request, _context, respond) => {
      quorum.request('fetchSnapshot', request, respond);
    },
);
