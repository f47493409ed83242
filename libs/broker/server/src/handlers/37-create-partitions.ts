/** CreatePartitions 0-3: one result per topic. The response is sent when the new partitions have leaders. */
import { apis } from '@seatlog/kafka-protocol';
import { createPartitions as decidePartitions } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';

export const createPartitions = defineAdministration(
  apis.createPartitions,
  (services) => (request, _context, respond) => {
    services.metadata.change(
      (image) => decidePartitions(image, request, services.topicCreation.random, services.controller?.capacities),
      (outcome) => {
        if (outcome.type === 'committed') {
          respond({ throttleTimeMs: 0, results: outcome.response });
          return;
        }
        const { errorCode, message } = outcome;
        const results = request.topics.map(({ name }) => ({ name, errorCode, errorMessage: message }));
        respond({ throttleTimeMs: 0, results });
      },
    );
  },
);
