/**
 * DescribeGroups: state, protocol and members of the groups that this broker coordinates. An unknown group is reported
 * as Dead without an error, as in Kafka's handling of these versions.
 */
import { apis, ErrorCode, type ResponseInput } from '@seatlog/kafka-protocol';
import type { GroupCoordinator } from '../groups/group-coordinator.ts';
import { groupOperations } from '../metadata/authorized-operations.ts';
import { defineHandler } from '../requests/handler.ts';

type DescribedGroupResponse = ResponseInput<typeof apis.describeGroups>['groups'][number];

export const describeGroups = defineHandler(apis.describeGroups, ({ groups }) => (request, _context, respond) => {
  const operations = request.includeAuthorizedOperations ? { authorizedOperations: groupOperations } : {};
  respond({
    groups: request.groups.map((groupId) => {
      const described = describe(groups, groupId);
      return described.errorCode === ErrorCode.NONE ? { ...described, ...operations } : described;
    }),
  });
});

function describe(groups: GroupCoordinator, groupId: string): DescribedGroupResponse {
  const { errorCode, group } = groups.describe(groupId);
  const isMissing = errorCode === ErrorCode.NONE && group === null;
  return {
    errorCode,
    groupId,
    groupState: group?.groupState ?? (isMissing ? 'Dead' : ''),
    protocolType: group?.protocolType ?? '',
    protocolData: group?.protocolData ?? '',
    members: group?.members ?? [],
  };
}
