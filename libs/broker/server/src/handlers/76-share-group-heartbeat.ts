/** ShareGroupHeartbeat: always fails. If the API were missing, Java's share consumer would wait forever. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { defineFixedResponse } from '../requests/handler.ts';
import { failedHeartbeat } from './68-consumer-group-heartbeat.ts';

export const shareGroupHeartbeat = defineFixedResponse(
  apis.shareGroupHeartbeat,
  failedHeartbeat(ErrorCode.UNSUPPORTED_VERSION, 'Share groups are not supported: use a consumer group.'),
);
