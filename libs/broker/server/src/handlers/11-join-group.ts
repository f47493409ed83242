/**
 * JoinGroup: adds a member to its group and responds when the next generation starts. Version 0 has no rebalance
 * timeout. From version 4, a new member first gets its id (MEMBER_ID_REQUIRED); from version 5, members can be static;
 * from version 7, the protocol can be null; from version 9, a static leader can skip the assignment.
 */
import { apis } from '@seatlog/kafka-protocol';
import { randomUuidText } from '../groups/uuid.ts';
import { defineHandler } from '../requests/handler.ts';

const KNOWN_MEMBER_ID_FROM = 4;
const NULLABLE_PROTOCOL_FROM = 7;
const SKIPPED_ASSIGNMENT_FROM = 9;

export const joinGroup = defineHandler(
  apis.joinGroup,
  ({ groups, memberWatches, metadata, random }) =>
    (request, context, respond) => {
      const { apiVersion } = context;
      memberWatches.onJoin(request, context);
      groups.handleRequest(
        'join',
        {
          ...request,
          clientId: context.clientId ?? '',
          clientHost: `/${context.clientHost}`,
          clusterTopics: metadata.image.topics,
          uuid: randomUuidText(random),
          requiresKnownMemberId: apiVersion >= KNOWN_MEMBER_ID_FROM,
          supportsSkippingAssignment: apiVersion >= SKIPPED_ASSIGNMENT_FROM,
        },
        ({ type: _type, ...response }) =>
          respond({
            ...response,
            protocolName: apiVersion >= NULLABLE_PROTOCOL_FROM ? response.protocolName : (response.protocolName ?? ''),
          }),
      );
    },
);
