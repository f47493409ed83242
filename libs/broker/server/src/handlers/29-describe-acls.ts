/** DescribeAcls 1-3: the ACLs in this broker's metadata that match a filter, grouped by resource pattern. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { findAcls } from '@seatlog/metadata-quorum';
import { patternKey } from '../security/standard-authorizer.ts';
import { defineHandler } from '../requests/handler.ts';

export const NO_AUTHORIZER = { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage: 'No authorizer is configured.' };

export const describeAcls = defineHandler(apis.describeAcls, ({ config, metadata }) => (filter, _context, respond) => {
  if (config.values['authorizer.class.name'] === '')
    return respond({ throttleTimeMs: 0, ...NO_AUTHORIZER, resources: [] });
  const { acls: found, ...error } = findAcls(metadata.image, filter);
  const byPattern = Map.groupBy(found, (acl) => patternKey(acl.resourceType, acl.patternType, acl.resourceName));
  const resources = [...byPattern.values()].flatMap((acls) => (acls[0] === undefined ? [] : { ...acls[0], acls }));
  respond({ throttleTimeMs: 0, ...error, resources });
});
