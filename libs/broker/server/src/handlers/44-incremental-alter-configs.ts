/**
 * IncrementalAlterConfigs 0-1: sets, deletes, appends to and subtracts from the configs of topics and brokers. They take
 * effect before the response is sent.
 */
import { apis } from '@seatlog/kafka-protocol';
import { incrementalAlterConfigs as decideConfigs } from '@seatlog/metadata-quorum';
import { failedAlterations } from '../metadata/config-alteration.ts';
import { defineAdministration } from '../controller/administration.ts';

export const incrementalAlterConfigs = defineAdministration(
  apis.incrementalAlterConfigs,
  (services) => (request, _context, respond) => {
    services.metadata.change(
      (image) => decideConfigs(image, request, services.topicCreation.schema),
      (outcome) => {
        const responses =
          outcome.type === 'committed' ? outcome.response : failedAlterations(request.resources, outcome);
        respond({ throttleTimeMs: 0, responses });
      },
    );
  },
);
