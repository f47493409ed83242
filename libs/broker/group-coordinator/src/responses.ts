import type { apis, ResponseData } from '@seatlog/kafka-protocol';

/** `members` has all members if this is the leader, and is empty otherwise. */
export interface JoinResponse extends ResponseData<typeof apis.joinGroup> {
  readonly type: 'join';
}

export interface SyncResponse extends ResponseData<typeof apis.syncGroup> {
  readonly type: 'sync';
}

export interface HeartbeatResponse {
  readonly type: 'heartbeat';
  readonly errorCode: number;
}

/** `assignment` is null if the member already has its assignment. */
export interface ConsumerHeartbeatResponse extends ResponseData<typeof apis.consumerGroupHeartbeat> {
  readonly type: 'consumer-heartbeat';
}

export interface LeaveResponse extends ResponseData<typeof apis.leaveGroup> {
  readonly type: 'leave';
}

export interface PartitionErrors {
  readonly name: string;
  readonly partitions: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
}

export interface CommitOffsetsResponse {
  readonly type: 'commit-offsets';
  /** One entry per topic of the request and one per partition, in the same order. */
  readonly topics: readonly PartitionErrors[];
}

export interface DeleteGroupResponse {
  readonly type: 'delete-group';
  readonly errorCode: number;
}

export interface DeleteOffsetsResponse {
  readonly type: 'delete-offsets';
  readonly errorCode: number;
  readonly topics: readonly PartitionErrors[];
}

export type GroupResponse =
  | JoinResponse
  | SyncResponse
  | HeartbeatResponse
  | ConsumerHeartbeatResponse
  | LeaveResponse
  | CommitOffsetsResponse
  | DeleteGroupResponse
  | DeleteOffsetsResponse;

export type GroupResponseTo<T extends GroupResponse['type']> = Extract<GroupResponse, { type: T }>;
