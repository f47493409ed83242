/**
 * ConsumerGroupDescribe: epochs, members, and current and target assignments of groups with the consumer protocol.
 * Classic groups get GROUP_ID_NOT_FOUND, after which clients send DescribeGroups.
 */
import { apis, ErrorCode, type ResponseInput } from '@seatlog/kafka-protocol';
import { groupOperations } from '../metadata/authorized-operations.ts';
import { defineHandler } from '../requests/handler.ts';

export type DescribedGroup = ResponseInput<typeof apis.consumerGroupDescribe>['groups'][number];

const MemberType = { CLASSIC: 0, CONSUMER: 1 } as const;

export const consumerGroupDescribe = defineHandler(
  apis.consumerGroupDescribe,
  ({ groups }) =>
    (request, _context, respond) => {
      const operations = request.includeAuthorizedOperations ? { authorizedOperations: groupOperations } : {};
      const describe = (groupId: string): DescribedGroup => {
        const { errorCode, group } = groups.describeConsumerGroup(groupId);
        if (errorCode !== ErrorCode.NONE) return failedDescription(groupId, errorCode);
        if (group === null) return failedDescription(groupId, ErrorCode.GROUP_ID_NOT_FOUND);
        const members = group.members.map((member) => ({
          ...member,
          memberType: member.classicMemberMetadata === null ? MemberType.CONSUMER : MemberType.CLASSIC,
        }));
        return { ...group, ...operations, errorCode, groupId, members };
      };
      respond({ throttleTimeMs: 0, groups: request.groupIds.map(describe) });
    },
);

export function failedDescription(groupId: string, errorCode: number): DescribedGroup {
  return { errorCode, groupId, groupState: '', groupEpoch: 0, assignmentEpoch: 0, assignorName: '', members: [] };
}
