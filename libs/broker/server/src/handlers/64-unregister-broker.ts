/**
 * UnregisterBroker 0: removes a broker that will not return. It leaves every ISR and loses its leaderships, but stays
 * in the replica assignments until the partitions are reassigned. If the broker is alive, its next heartbeat fails.
 */
import { apis } from '@seatlog/kafka-protocol';
import { unregisterBroker as decideUnregistration } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';

export const unregisterBroker = defineAdministration(
  apis.unregisterBroker,
  ({ metadata, topicCreation }) =>
    (request, _context, respond) => {
      metadata.change(
        (image) => decideUnregistration(image, request.brokerId, topicCreation.schema),
        (outcome) => {
          const { errorCode, errorMessage } =
            outcome.type === 'committed'
              ? outcome.response
              : { errorCode: outcome.errorCode, errorMessage: outcome.message };
          respond({ throttleTimeMs: 0, errorCode, errorMessage });
        },
      );
    },
);
