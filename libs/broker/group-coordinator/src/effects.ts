/**
 * Effects that the caller must execute in order after a step.
 *
 * - `respond`: sends the response to the request with this token.
 * - `arm-timer`: starts a timer that returns a `timer-fired` event after the delay, and replaces a timer with the same
 *   name.
 * - `cancel-timer`: cancels a timer.
 * - `append`: writes the records to the partition as one batch and returns exactly one `appended` event, with 0 only
 *   when the records are replicated (acks=all). Appends must be written in the order of their ids, and successes must
 *   be reported in that order. Wait for the high watermark without a timeout, because the coordinator has its own
 *   (`append` timers). With `transaction`, the batch is transactional.
 * - `watch-member`: takes over the watch of a loaded member's process from the previous coordinator.
 * - `log`: writes a log line.
 */
import type { CoordinatorRecord } from '@seatlog/kafka-protocol';
import type { CommitTransaction, RequestToken } from './events.ts';
import type { MemberLiveness } from './loading/group-snapshot.ts';
import type { GroupResponse } from './responses.ts';
import type { TimerName } from './timers.ts';

export interface WatchedMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly clientHost: string;
  readonly liveness: MemberLiveness;
}

export type GroupEffect =
  | { readonly type: 'respond'; readonly token: RequestToken; readonly response: GroupResponse }
  | { readonly type: 'arm-timer'; readonly timer: TimerName; readonly delayMs: number }
  | { readonly type: 'cancel-timer'; readonly timer: TimerName }
  | { readonly type: 'watch-member'; readonly member: WatchedMember }
  | {
      readonly type: 'append';
      readonly appendId: number;
      readonly records: readonly CoordinatorRecord[];
      readonly transaction?: CommitTransaction | undefined;
    }
  | {
      readonly type: 'log';
      readonly level: 'debug' | 'info' | 'warn';
      readonly message: string;
      readonly fields: Readonly<Record<string, string | number>>;
    };
