import { defineApi } from '../api.ts';
import { int16, int32, string, uint16 } from '../schema/field.ts';

export const heartbeat = defineApi({
  key: 12,
  name: 'Heartbeat',
  versions: '0-4',
  flexible: '4+',
  request: {
    groupId: string('0+'),
    generationId: int32('0+'),
    memberId: string('0+'),
    groupInstanceId: string('3+', { nullable: '3+', default: null }),
    /** Seatlog's own fields. Their tags are far from those of Kafka, which skips a tag that it does not know. */
    livenessPort: uint16('4+', { tag: 10_000, ignorable: true }),
    heartbeatIntervalMs: int32('4+', { tag: 10_001, default: 3000, ignorable: true }),
  },
  response: {
    throttleTimeMs: int32('1+', { ignorable: true }),
    errorCode: int16('0+'),
  },
});
