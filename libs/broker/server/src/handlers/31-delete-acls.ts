/** DeleteAcls 1-3: executed by the controller. Returns the deleted ACLs of each filter. */
import { apis } from '@seatlog/kafka-protocol';
import { deleteAcls as decideDeletion } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';
import { NO_AUTHORIZER } from './29-describe-acls.ts';

export const deleteAcls = defineAdministration(apis.deleteAcls, (services) => ({ filters }, _context, respond) => {
  const failAll = (error: { errorCode: number; errorMessage: string }): void =>
    respond({ throttleTimeMs: 0, filterResults: filters.map(() => ({ ...error, matchingAcls: [] })) });
  if (services.config.values['authorizer.class.name'] === '') return failAll(NO_AUTHORIZER);
  services.metadata.change(
    (image) => decideDeletion(image, filters),
    (outcome) => {
      if (outcome.type !== 'committed') return failAll({ errorCode: outcome.errorCode, errorMessage: outcome.message });
      const filterResults = outcome.response.map(({ acls, ...error }) => ({
        ...error,
        matchingAcls: acls.map((acl) => ({ ...acl, ...error })),
      }));
      respond({ throttleTimeMs: 0, filterResults });
    },
  );
});
