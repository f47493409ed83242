/**
 * DeleteGroups: deletes groups without members, and their offsets. The response is sent when all groups are complete.
 */
import { apis } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

export const deleteGroups = defineHandler(apis.deleteGroups, ({ groups }) => (request, _context, respond) => {
  // A group that is listed twice is deleted once and has one result.
  const names = [...new Set(request.groupsNames)];
  const results: { groupId: string; errorCode: number }[] = [];
  let missing = names.length;
  if (missing === 0) respond({ throttleTimeMs: 0, results });
  names.forEach((groupId, index) => {
    groups.handleRequest('delete-group', { groupId }, ({ errorCode }) => {
      results[index] = { groupId, errorCode };
      missing -= 1;
      if (missing === 0) respond({ throttleTimeMs: 0, results });
    });
  });
});
