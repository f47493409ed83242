import { invalidOption, rejectUnknownValue, withDefaults, type Defaults, type WithDefaults } from '../options.ts';
import type { AnyTopic } from '../topics/topic.ts';
import type { Assignor } from './assignors/assignor.ts';
import { cooperativeStickyAssignor } from './assignors/cooperative-sticky.ts';
import { rangeAssignor } from './assignors/range.ts';
import { roundRobinAssignor } from './assignors/round-robin.ts';
import type { AssignorName, ConsumerOptions, OffsetReset } from './types.ts';

type UntypedOptions = ConsumerOptions<string | AnyTopic>;

const DEFAULTS = {
  groupId: null,
  topics: [],
  groupInstanceId: null,
  groupProtocol: 'classic',
  remoteAssignor: null,
  assignors: ['range', 'cooperative-sticky'],
  sessionTimeoutMs: 45_000,
  heartbeatIntervalMs: 3000,
  livenessPort: 0,
  maxPollIntervalMs: 300_000,
  stallTimeoutMs: null,
  maxPollRecords: 500,
  autoOffsetReset: 'earliest',
  autoCommitIntervalMs: null,
  isolationLevel: 'read_committed',
  checkCrcs: true,
  rackId: '',
  fetchMinBytes: 1,
  fetchMaxWaitMs: 500,
  fetchMaxBytes: 52_428_800,
  maxPartitionFetchBytes: 1_048_576,
  maxBufferedBytes: 67_108_864,
  onAssigned: null,
  onRevoked: null,
  onLost: null,
} satisfies Defaults<UntypedOptions>;

export interface ConsumerSettings extends Omit<WithDefaults<UntypedOptions, typeof DEFAULTS>, 'assignors'> {
  readonly assignors: readonly Assignor[];
  /** Whether all assignors are cooperative, so that members keep their partitions during a rebalance. */
  readonly cooperative: boolean;
  readonly readCommitted: boolean;
  /** Where a consumer without a group starts. */
  readonly startWithoutGroup: OffsetReset;
  /** Whether a fetch may wait longer than `fetchMaxWaitMs`, because that delays no record. */
  readonly allowsLongPolls: boolean;
}

const ASSIGNORS: Readonly<Record<AssignorName, Assignor>> = {
  range: rangeAssignor,
  roundrobin: roundRobinAssignor,
  'cooperative-sticky': cooperativeStickyAssignor,
};

const UNSUPPORTED_OPTIONS = {
  classic: ['remoteAssignor'],
  consumer: ['assignors', 'sessionTimeoutMs', 'heartbeatIntervalMs', 'livenessPort'],
} as const;

export function consumerSettings(options: UntypedOptions): ConsumerSettings {
  const complete = withDefaults('consumer', options, DEFAULTS);
  const { heartbeatIntervalMs, sessionTimeoutMs, maxPollRecords, groupId, topics, autoCommitIntervalMs } = complete;
  const assignors = complete.assignors.map((name) => {
    rejectUnknownValue('consumer', 'assignors', name, Object.keys(ASSIGNORS));
    return ASSIGNORS[name];
  });
  rejectUnknownValue('consumer', 'autoOffsetReset', complete.autoOffsetReset, ['earliest', 'latest', 'none']);
  rejectUnknownValue('consumer', 'isolationLevel', complete.isolationLevel, ['read_uncommitted', 'read_committed']);
  rejectUnknownValue('consumer', 'groupProtocol', complete.groupProtocol, ['classic', 'consumer']);
  const unsupported = UNSUPPORTED_OPTIONS[complete.groupProtocol].find((name) => options[name] !== undefined);
  if (unsupported !== undefined) {
    throw invalid(
      `${unsupported} does not apply to groupProtocol ${complete.groupProtocol}`,
      'omit it, or use the other protocol',
    );
  }
  if (assignors.length === 0) throw invalid('assignors is empty', 'omit it to use the default');
  if (heartbeatIntervalMs * 2 > sessionTimeoutMs) {
    throw invalid(
      `heartbeatIntervalMs ${heartbeatIntervalMs} is more than half of sessionTimeoutMs ${sessionTimeoutMs}`,
      'use about a third of sessionTimeoutMs',
    );
  }
  if (complete.livenessPort > 65_535) throw invalid(`livenessPort is ${complete.livenessPort}`, 'use a TCP port');
  if (maxPollRecords < 1) throw invalid('maxPollRecords is 0', 'use an integer of at least 1');
  if (groupId !== null && topics.length === 0 && autoCommitIntervalMs !== null) {
    throw invalid('autoCommitIntervalMs requires a subscription', 'set topics, or call commit()');
  }
  return Object.freeze({
    ...complete,
    assignors,
    cooperative: assignors.every((assignor) => assignor.cooperative),
    readCommitted: complete.isolationLevel === 'read_committed',
    startWithoutGroup: options.autoOffsetReset ?? 'latest',
    allowsLongPolls: options.fetchMaxWaitMs === undefined && complete.fetchMinBytes <= 1,
  });
}

const invalid = (message: string, hint: string) => invalidOption('consumer', message, hint);
