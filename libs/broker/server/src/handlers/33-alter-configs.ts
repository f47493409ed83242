/**
 * AlterConfigs 0-2: replaces all configs of a topic or broker; configs that are not listed return to their defaults.
 * Superseded by IncrementalAlterConfigs, but some clients still use it.
 */
import { apis } from '@seatlog/kafka-protocol';
import { legacyAlterConfigs } from '@seatlog/metadata-quorum';
import { failedAlterations } from '../metadata/config-alteration.ts';
import { defineAdministration } from '../controller/administration.ts';

export const alterConfigs = defineAdministration(apis.alterConfigs, (services) => (request, _context, respond) => {
  services.metadata.change(
    (image) => legacyAlterConfigs(image, request, services.topicCreation.schema),
    (outcome) => {
      const responses = outcome.type === 'committed' ? outcome.response : failedAlterations(request.resources, outcome);
      respond({ throttleTimeMs: 0, responses });
    },
  );
});
