/**
 * DeleteGroups: deletes groups without members, and their offsets. The response is sent when all groups are complete.
 */
import { apis } from '@seatlog/kafka-protocol';
import { gather } from '../coordination/gather.ts';
import { defineHandler } from '../requests/handler.ts';

export const deleteGroups = defineHandler(apis.deleteGroups, ({ groups }) => (request, _context, respond) => {
  // A group that is listed twice is deleted once and has one result.
  const names = [...new Set(request.groupsNames)];
  gather(
    names,
    (groupId, done: (result: { groupId: string; errorCode: number }) => void) =>
      groups.handleRequest('delete-group', { groupId }, ({ errorCode }) => done({ groupId, errorCode })),
    (results) => respond({ throttleTimeMs: 0, results }),
  );
});
