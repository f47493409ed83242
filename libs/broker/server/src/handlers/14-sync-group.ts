/**
 * SyncGroup: the group leader sends all assignments, and each member gets its own as soon as they are known. From
 * version 5, a request must contain the protocol type and name that the group uses.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

const PROTOCOL_FROM = 5;

export const syncGroup = defineHandler(apis.syncGroup, ({ groups }) => (request, { apiVersion }, respond) => {
  const hasProtocol = request.protocolType !== null && request.protocolName !== null;
  if (apiVersion >= PROTOCOL_FROM && !hasProtocol) {
    respond({ errorCode: ErrorCode.INCONSISTENT_GROUP_PROTOCOL, assignment: new Uint8Array(0) });
    return;
  }
  groups.handleRequest('sync', request, ({ type: _type, ...response }) => respond(response));
});
