import type { KafkaClientError } from '../../errors.ts';
import type { TopicPartition } from '../types.ts';

export type MemberState =
  | 'idle'
  | 'finding'
  | 'revoking'
  | 'joining'
  | 'computing-assignment'
  | 'syncing'
  | 'assigning'
  | 'stable'
  | 'poll-timed-out'
  | 'leaving'
  | 'left'
  | 'failed';

export interface JoinedMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly metadata: Uint8Array;
}

export interface MemberAssignment {
  readonly memberId: string;
  readonly assignment: Uint8Array;
}

export interface JoinResponse {
  readonly errorCode: number;
  readonly generationId: number;
  readonly protocolName: string | null;
  readonly leader: string;
  readonly memberId: string;
  readonly skipAssignment: boolean;
  readonly members: readonly JoinedMember[];
}

/** Results of effects. */
export type MemberEffectResult =
  | { readonly type: 'coordinator-found' }
  | { readonly type: 'joined'; readonly response: JoinResponse }
  | { readonly type: 'assignment-computed'; readonly assignments: readonly MemberAssignment[] }
  | { readonly type: 'synced'; readonly errorCode: number; readonly partitions: readonly TopicPartition[] }
  | { readonly type: 'revoked' }
  | { readonly type: 'assigned' }
  | { readonly type: 'heartbeat-completed'; readonly errorCode: number }
  /** A group request got no response, or the coordinator was not found. */
  | { readonly type: 'connection-lost'; readonly error: KafkaClientError }
  | { readonly type: 'left' };

/** External events. */
export type MemberEvent =
  | { readonly type: 'start' }
  | { readonly type: 'heartbeat-due' }
  | { readonly type: 'retry-due' }
  /** The loop has not polled within `maxPollIntervalMs`. */
  | { readonly type: 'poll-overdue' }
  | { readonly type: 'polled' }
  /** The partition counts differ from those that the leader assigned. */
  | { readonly type: 'partitions-changed' }
  /** A commit failed because the group has rebalanced. */
  | { readonly type: 'fenced'; readonly errorCode: number }
  | { readonly type: 'close' };

export type MemberEffect =
  | { readonly type: 'find-coordinator' }
  | {
      readonly type: 'join';
      readonly memberId: string;
      readonly owned: readonly TopicPartition[];
      readonly generation: number;
    }
  | { readonly type: 'compute-assignment'; readonly protocolName: string; readonly members: readonly JoinedMember[] }
  | {
      readonly type: 'sync';
      readonly protocolName: string;
      readonly assignments: readonly MemberAssignment[];
    }
  | { readonly type: 'heartbeat' }
  | { readonly type: 'revoke'; readonly partitions: readonly TopicPartition[]; readonly isLost: boolean }
  | { readonly type: 'assign'; readonly partitions: readonly TopicPartition[] }
  | { readonly type: 'retry-later'; readonly failures: number; readonly code: string }
  | { readonly type: 'leave'; readonly memberId: string }
  | { readonly type: 'fail'; readonly error: KafkaClientError }
  | { readonly type: 'done' };
