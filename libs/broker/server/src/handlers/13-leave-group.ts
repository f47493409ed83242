/**
 * LeaveGroup: removes members immediately, without waiting for their sessions to expire. Up to version 2, a request
 * contains one member, whose error is that of the response. From version 3, it contains a list with one error per
 * member, and a static member can be identified by its instance id alone.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

const LIST_FROM = 3;

export const leaveGroup = defineHandler(apis.leaveGroup, ({ groups }) => (request, context, respond) => {
  const hasList = context.apiVersion >= LIST_FROM;
  const members = hasList ? request.members : [{ memberId: request.memberId, groupInstanceId: null, reason: null }];
  groups.handleRequest('leave', { groupId: request.groupId, members }, (response) => {
    if (hasList) {
      respond({ errorCode: response.errorCode, members: response.members });
      return;
    }
    const memberError = response.members[0]?.errorCode ?? ErrorCode.NONE;
    respond({ errorCode: response.errorCode === ErrorCode.NONE ? memberError : response.errorCode });
  });
});
