/**
 * Writes to the log that are in flight.
 *
 * After a timeout the client receives an error, but the write stays here: it may still be replicated, and then it
 * takes effect. The state therefore always equals the result of replaying the log.
 */
import type { CommitTransaction, RequestToken } from './events.ts';
import type { OffsetEntry } from './offsets/committed-offsets.ts';
import type { OffsetKey } from './offsets/offset-and-metadata.ts';
import type { CommitOffsetsResponse, DeleteOffsetsResponse, LeaveResponse } from './responses.ts';

export interface LeaveRequest {
  readonly token: RequestToken;
  readonly response: LeaveResponse;
}

export type PendingWrite =
  | {
      readonly type: 'offsets';
      readonly groupId: string;
      readonly offsets: readonly OffsetEntry[];
      readonly transaction: CommitTransaction | undefined;
      readonly token: RequestToken;
      /** Returns the response with this error code for each partition that was written. */
      readonly responseFor: (errorCode: number) => CommitOffsetsResponse;
    }
  | {
      readonly type: 'assignment';
      readonly groupId: string;
      readonly generationId: number;
      readonly assignments: ReadonlyMap<string, Uint8Array>;
    }
  | { readonly type: 'empty-generation'; readonly groupId: string }
  | { readonly type: 'liveness'; readonly groupId: string }
  /** Members of the stored generation have gone; `request` is null if their sessions have expired. */
  | { readonly type: 'departure'; readonly groupId: string; readonly request: LeaveRequest | null }
  /** A change of a `ConsumerGroup`, which keeps the delayed requests itself. */
  | { readonly type: 'consumer-group'; readonly groupId: string }
  /** The new id of a static member in a stable group. */
  | {
      readonly type: 'static-rename';
      readonly groupId: string;
      readonly memberId: string;
      readonly formerMemberId: string;
      readonly generationId: number;
      readonly formerLeaderId: string;
      readonly supportsSkippingAssignment: boolean;
    }
  /** Tombstones of offsets; `request` is null if no client requested the deletion. */
  | {
      readonly type: 'offsets-removed';
      readonly groupId: string;
      readonly keys: readonly OffsetKey[];
      readonly request: { readonly token: RequestToken; readonly response: DeleteOffsetsResponse } | null;
    }
  /** The tombstone of a group, written after those of its offsets. */
  | { readonly type: 'group-removed'; readonly groupId: string; readonly token: RequestToken | null };

interface TrackedWrite {
  readonly write: PendingWrite;
  hasResponded: boolean;
}

export class PendingWrites {
  #nextId = 1;
  readonly #pending = new Map<number, TrackedWrite>();

  add(write: PendingWrite): number {
    const appendId = this.#nextId++;
    this.#pending.set(appendId, { write, hasResponded: false });
    return appendId;
  }

  /** Returns the write and marks it as responded to; undefined if it already was. */
  markTimedOut(appendId: number): PendingWrite | undefined {
    const append = this.#pending.get(appendId);
    if (append === undefined || append.hasResponded) return undefined;
    append.hasResponded = true;
    return append.write;
  }

  remove(appendId: number): Readonly<TrackedWrite> | undefined {
    const append = this.#pending.get(appendId);
    this.#pending.delete(appendId);
    return append;
  }

  drain(): readonly Readonly<TrackedWrite>[] {
    const all = [...this.#pending.values()];
    this.#pending.clear();
    return all;
  }
}
