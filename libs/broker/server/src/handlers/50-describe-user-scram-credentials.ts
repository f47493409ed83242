/** DescribeUserScramCredentials 0: mechanisms and iterations, but no salts or keys. No users means all users. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

const SUCCESS = { errorCode: ErrorCode.NONE, errorMessage: null };
const NOT_FOUND = { errorCode: ErrorCode.RESOURCE_NOT_FOUND, errorMessage: 'The user has no credentials.' };
const DUPLICATE = { errorCode: ErrorCode.DUPLICATE_RESOURCE, errorMessage: 'The request contains the user twice.' };

export const describeUserScramCredentials = defineHandler(
  apis.describeUserScramCredentials,
  ({ metadata }) =>
    ({ users }, _context, respond) => {
      const stored = Map.groupBy(metadata.image.scramCredentials.values(), ({ name }) => name);
      const requested = Map.groupBy(users ?? [], ({ name }) => name);
      const results = Array.from((requested.size === 0 ? stored : requested).keys(), (user) => {
        if ((requested.get(user)?.length ?? 0) > 1) return { user, ...DUPLICATE, credentialInfos: [] };
        const credentialInfos = (stored.get(user) ?? []).map(({ mechanism, iterations }) => ({
          mechanism,
          iterations,
        }));
        return { user, ...(credentialInfos.length === 0 ? NOT_FOUND : SUCCESS), credentialInfos };
      });
      respond({ throttleTimeMs: 0, ...SUCCESS, results });
    },
);
