/** The waiting rooms of all events. All processes that have applied the same records have the same rooms (Q6). Pure. */
import { type QueueRecord, WHOLE_SHOP } from '@seatlog/booking';
import type { Queue } from './queue/queue.ts';
import { Room } from './room.ts';
import { ShopCapacity } from './admission/shop-capacity.ts';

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
  readonly shopCapacity = new ShopCapacity();
  /** The shop's setting has a room without a queue, so it is changed and retained like that of an event. */
  readonly #rooms = new Map<string, Room>([
    [WHOLE_SHOP, new Room(WHOLE_SHOP, this.shopCapacity, this.shopCapacity.setting)],
  ]);

  /** The open queues, by event id. */
  get queues(): ReadonlyMap<string, Queue> {
    return this.shopCapacity.queues;
  }

  /** An event without records has an empty room. It is not stored, because anybody can ask for any id. */
  of(eventId: string): Room {
    return this.#rooms.get(eventId) ?? new Room(eventId, this.shopCapacity);
  }

  apply(record: QueueRecord): void {
    const { shopCapacity } = this;
    const { eventId, at } = record;
    const room = this.of(eventId);
    this.#rooms.set(eventId, room);
    if (record.type !== 'Present') shopCapacity.clock.advanceTo(at);
    else if (shopCapacity.clock.beat(at)) for (const each of [shopCapacity, ...this.#rooms.values()]) each.rewind(at);
    shopCapacity.apply(record, () => {
      room.apply(record);
      return room.queue;
    });
  }

  /** The lobbies that show a crowd, to which the visitors of other events with their start belong. A setting alone shows none. */
  get crowdedLobbies(): readonly Queue[] {
    const isCrowded = ({ eventId }: Queue): boolean =>
      !this.of(eventId).isControlled || this.shopCapacity.hasLargeCrowd;
    return [...this.queues.values()].filter((queue) => queue.state === 'lobby' && isCrowded(queue));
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
