/**
 * DescribeQuorum 0-2 on a controller listener: the leader returns the progress of voters and observers; other nodes
 * return only the current leader.
 */
import { apis } from '@seatlog/kafka-protocol';
import { defineControllerHandler } from '../../requests/handler.ts';

export const describeQuorum = defineControllerHandler(
  apis.describeQuorum,
  ({ quorum }) =>
    (request, context, respond) => {
      respond(quorum.describe(request, context.apiVersion));
    },
);
