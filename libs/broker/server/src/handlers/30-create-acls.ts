/** CreateAcls 1-3: executed by the controller. The response is sent when this broker enforces the ACLs. */
import { apis } from '@seatlog/kafka-protocol';
import { createAcls as decideCreation } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';
import { NO_AUTHORIZER } from './29-describe-acls.ts';

export const createAcls = defineAdministration(apis.createAcls, (services) => ({ creations }, _context, respond) => {
  const failAll = (error: { errorCode: number; errorMessage: string }): void =>
    respond({ throttleTimeMs: 0, results: creations.map(() => error) });
  if (services.config.values['authorizer.class.name'] === '') return failAll(NO_AUTHORIZER);
  services.metadata.change(
    (image) => decideCreation(image, creations, services.topicCreation.random),
    (outcome) => {
      if (outcome.type === 'committed') respond({ throttleTimeMs: 0, results: outcome.response });
      else failAll({ errorCode: outcome.errorCode, errorMessage: outcome.message });
    },
  );
});
