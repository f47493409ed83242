/**
 * ListGroups: the groups that this broker coordinates; clients send the request to every broker. Filters by state from
 * version 4 and by type from version 5, ignoring case.
 */
import { apis } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

export const listGroups = defineHandler(apis.listGroups, ({ groups }) => (request, _context, respond) => {
  const matches = (filter: readonly string[], value: string): boolean =>
    filter.length === 0 || filter.some((allowed) => allowed.toLowerCase() === value.toLowerCase());
  const listing = groups.list();
  respond({
    errorCode: listing.errorCode,
    groups: listing.groups.filter(
      ({ groupState, groupType }) =>
        matches(request.statesFilter, groupState) && matches(request.typesFilter, groupType),
    ),
  });
});
