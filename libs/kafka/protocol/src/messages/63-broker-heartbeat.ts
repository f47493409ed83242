import { defineApi } from '../api.ts';
import { array, boolean, int16, int32, int64, uuid } from '../schema/field.ts';

export const brokerHeartbeat = defineApi({
  key: 63,
  name: 'BrokerHeartbeat',
  versions: '0-2',
  flexible: '0+',
  request: {
    brokerId: int32('0+'),
    brokerEpoch: int64('0+', { default: -1 }),
    currentMetadataOffset: int64('0+'),
    wantFence: boolean('0+'),
    wantShutDown: boolean('0+'),
    offlineLogDirs: array('1+', 'uuid', { tag: 0 }),
    cordonedLogDirs: array('2+', 'uuid', { tag: 1, nullable: '2+', default: null }),
    // Seatlog's own fields. Their tags are far from Kafka's, and a controller that does not know them skips them.
    maxReplicas: int32('2+', { tag: 10_000, default: -1 }),
    isDiskFull: boolean('2+', { tag: 10_001, default: false }),
    // The broker's replicas of partitions without a leader. `logEndOffset` is -1 for a log that cannot be opened.
    leaderlessLogs: array(
      '2+',
      {
        topicId: uuid('2+'),
        partitionIndex: int32('2+'),
        leaderEpoch: int32('2+'),
        logEndOffset: int64('2+'),
        epochs: array('2+', { epoch: int32('2+'), startOffset: int64('2+') }),
        isSynced: boolean('2+'),
      },
      { tag: 10_002, nullable: '2+', default: null },
    ),
  },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('0+'),
    isCaughtUp: boolean('0+', { default: false }),
    isFenced: boolean('0+', { default: true }),
    shouldShutDown: boolean('0+'),
  },
});
