/** Vote 0-2: a candidate requests this node's vote, or from version 2 a pre-vote. */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';

export const vote = defineControllerHandler(apis.vote, ({ quorum }) => (request, _context, respond) => {
  quorum.request('vote', request, respond);
});
