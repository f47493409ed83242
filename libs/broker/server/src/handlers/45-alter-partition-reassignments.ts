/**
 * AlterPartitionReassignments 0-1: starts and cancels partition reassignments. The response is sent when they have
 * started; a reassignment that needs no replica to catch up is complete by then.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { reassignPartitions } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';

export const alterPartitionReassignments = defineAdministration(
  apis.alterPartitionReassignments,
  ({ metadata, topicCreation }) =>
    (request, _context, respond) => {
      const { allowReplicationFactorChange } = request;
      metadata.change(
        (image) => reassignPartitions(image, request, topicCreation.schema),
        (outcome) => {
          const failed = outcome.type === 'failed';
          respond({
            throttleTimeMs: 0,
            allowReplicationFactorChange,
            errorCode: failed ? outcome.errorCode : ErrorCode.NONE,
            errorMessage: failed ? outcome.message : null,
            responses: failed ? [] : outcome.response,
          });
        },
      );
    },
);
