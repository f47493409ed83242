/**
 * @seatlog/group-coordinator: consumer groups and committed offsets as a pure state machine, and Kafka's
 *   record formats for both. The entry point is `GroupCoordinatorShard`, which documents the contract.
 */
export { defaultGroupConfig, type GroupConfig } from './config.ts';
export type { ConsumerGroupDescription } from './consumer-group/consumer-group-description.ts';
export type { MemberEpoch } from './consumer-group/member-epochs.ts';
export type { GroupEffect, WatchedMember } from './effects.ts';
export type {
  RegexSubscriber,
  GroupEvent,
  GroupRequest,
  GroupRequestBody,
  GroupRequestType,
  RequestToken,
} from './events.ts';
export type { MemberLiveness } from './loading/group-snapshot.ts';
export type { ClassicGroupDescription, GroupListing } from './group/group-description.ts';
export { partitionForGroup } from '@seatlog/kafka-protocol';
export { GroupCoordinatorShard } from './group-coordinator-shard.ts';
export { ReplayedState } from './loading/replayed-state.ts';
export type { FetchedTopic, OffsetFetchTopic } from './offsets/offset-fetch.ts';
export { describeCoordinatorRecord } from './records/describe-record.ts';
export { errorResponseTo, validateRequest } from './request-validation.ts';
export type { GroupResponse, GroupResponseTo } from './responses.ts';
export { timerKey } from './timers.ts';
