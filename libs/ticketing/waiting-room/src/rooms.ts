/** The waiting rooms of all events. All processes that have applied the same records have the same rooms (Q6). Pure. */
import type { QueueRecord } from '@seatlog/booking';
import type { Queue } from './queue.ts';
import { Room } from './room.ts';

/** Records stay for this long after they are written, so that an audit can check the places of a sale. */
const MIN_RETENTION_MS = 24 * 3_600_000;
/** The brokers find records by their timestamps, which differ a little from the times in them. */
const TIMESTAMP_MARGIN_MS = 3_600_000;

interface RetentionPlan {
  /** The records from before this time can be deleted, as soon as the `repeated` settings are in the log. */
  readonly deleteBefore: number;
  readonly repeated: readonly QueueRecord[];
  /** Whether any later record is needed. */
  readonly needsRecords: boolean;
}

export class Rooms {
  readonly #rooms = new Map<string, Room>();
  readonly #queues = new Map<string, Queue>();

  /** The open queues, by event id. */
  get queues(): ReadonlyMap<string, Queue> {
    return this.#queues;
  }

  /** An event without records has an empty room. It is not stored, because anybody can ask for any id. */
  of(eventId: string): Room {
    return this.#rooms.get(eventId) ?? new Room(eventId);
  }

  apply(record: QueueRecord): void {
    const { eventId } = record;
    const room = this.of(eventId);
    this.#rooms.set(eventId, room);
    room.apply(record);
    if (room.queue === undefined) this.#queues.delete(eventId);
    else this.#queues.set(eventId, room.queue);
  }

  /** Counts this queue and those with which it shares the workers and the provider's limit. */
  busyQueues(own: Queue): number {
    const isBusy = (queue: Queue): boolean => queue !== own && queue.phase === 'admitting' && queue.waiting > 0;
    return 1 + [...this.#queues.values()].filter(isBusy).length;
  }

  planRetention(now: number): RetentionPlan {
    const rooms = [...this.#rooms.values()];
    const neededSince = rooms.reduce((since, room) => Math.min(since, room.neededSince(now)), Infinity);
    const deleteBefore = Math.min(now, neededSince) - MIN_RETENTION_MS;
    const repeated = rooms
      .filter(({ setting }) => setting.needsRecordsBefore(deleteBefore + TIMESTAMP_MARGIN_MS))
      .map(
        ({ eventId, setting: { control } }): QueueRecord => ({
          type: 'Controlled',
          eventId,
          queueId: 0,
          at: now,
          control,
          isRepeated: true,
        }),
      );
    return {
      deleteBefore,
      repeated,
      needsRecords: neededSince < Infinity || rooms.some(({ setting }) => setting.isSet),
    };
  }
}
