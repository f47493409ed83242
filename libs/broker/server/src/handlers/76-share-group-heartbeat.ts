/** ShareGroupHeartbeat: always fails. If the API were missing, Java's share consumer would wait forever. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineHandler } from '../requests/handler.ts';

export const shareGroupHeartbeat = defineHandler(apis.shareGroupHeartbeat, () => (_request, _context, respond) => {
  respond({
    throttleTimeMs: 0,
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    errorMessage: 'Share groups are not supported: use a consumer group.',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
  });
});
