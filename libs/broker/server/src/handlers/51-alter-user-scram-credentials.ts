/** AlterUserScramCredentials 0: executed by the controller. Open connections are affected when they re-authenticate. */
import { apis } from '@seatlog/kafka-protocol';
import { alterScramCredentials } from '@seatlog/metadata-quorum';
import { defineAdministration } from '../controller/administration.ts';

export const alterUserScramCredentials = defineAdministration(
  apis.alterUserScramCredentials,
  ({ metadata }) =>
    (request, _context, respond) => {
      metadata.change(
        (image) => alterScramCredentials(image, request),
        (outcome) => {
          if (outcome.type === 'committed') return respond({ throttleTimeMs: 0, results: outcome.response });
          const { errorCode, message: errorMessage } = outcome;
          const results = [...request.deletions, ...request.upsertions].map(({ name }) => ({
            user: name,
            errorCode,
            errorMessage,
          }));
          respond({ throttleTimeMs: 0, results });
        },
      );
    },
);
