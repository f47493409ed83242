/** ListPartitionReassignments 0: the ongoing reassignments, as the active controller knows them. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { ongoingReassignments } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';

export const listPartitionReassignments = defineAdministration(
  apis.listPartitionReassignments,
  ({ metadata }) =>
    (request, _context, respond) => {
      // An empty change, so that the response waits until the state that it contains is committed.
      metadata.change(
        (image) => ({ records: [], response: ongoingReassignments(image, request.topics) }),
        (outcome) => {
          const failed = outcome.type === 'failed';
          respond({
            throttleTimeMs: 0,
            errorCode: failed ? outcome.errorCode : ErrorCode.NONE,
            errorMessage: failed ? outcome.message : null,
            topics: failed ? [] : outcome.response,
          });
        },
      );
    },
);
