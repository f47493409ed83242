/**
 * Follows which seats of events are held, and until when. Every script appends its changes to a stream in the same step,
 * so no change is missed. Nothing is appended when a hold expires: its end follows from its deadline.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { MAX_CLOCK_OFFSET_MS } from '@seatlog/runtime';
import { FailingItems } from '@seatlog/service';
import { changesKey, LOADED_FIELD, tagsOf } from './keys.ts';
import { connectRedis, type RedisClient, type RedisConnectionOptions } from './redis-connection.ts';
import { type SeatLockError, seatLockError } from './seat-lock-error.ts';
import { parseSeatValue, readSeatValues } from './seat-value.ts';

export interface FollowHoldsOptions extends Pick<RedisConnectionOptions, 'url' | 'clientName'> {
  /**
   * Returns the seat ids of each event to follow. Called before each read, so that events can be added. Another
   * list of seat ids causes a snapshot.
   */
  readonly events: () => ReadonlyMap<string, Iterable<string>>;
  /** If there are many events, only those that somebody watches are part of every read. Default: all. */
  readonly isWatched?: (eventId: string) => boolean;
  /** Receives the events whose keys cannot be read, so that they hold up no other (T21). */
  readonly unreadable: FailingItems;
  readonly signal: AbortSignal;
}

/** Times are in milliseconds since the epoch, by the Redis clock. */
export type HoldUpdate =
  /** All held seats of the event, with the ends of their holds. Replaces everything known about the event. */
  | { readonly type: 'snapshot'; readonly eventId: string; readonly heldUntil: ReadonlyMap<string, number> }
  /**
   * Changed seats; null if the seat is free now. A sold seat is not reported, so that it does not seem free to a
   * follower that has not read the sale from the topics yet.
   */
  | { readonly type: 'changes'; readonly eventId: string; readonly heldUntil: ReadonlyMap<string, number | null> }
  /** Without `eventId`, it concerns all events. Snapshots follow once they can be read again. */
  | { readonly type: 'unavailable'; readonly eventId?: string; readonly error: SeatLockError };

type Entry = readonly [id: string, fields: readonly string[]];
/** Takes the last entry that has been read of each stream, and returns the later ones. Waits for up to `waitMs`. */
type StreamReader = (
  positions: ReadonlyMap<string, string>,
  waitMs: number,
) => Promise<ReadonlyMap<string, readonly Entry[]>>;

interface FollowedEvent {
  readonly seatIds: Iterable<string>;
  /** Last entry that has been read, by stream. On a cluster, an event has one stream per section. */
  readonly positions: Map<string, string>;
}

/** At least this many entries are kept in the stream; see lua/prelude.lua. */
const KEPT_ENTRIES = 10_000;
/** Each booking API can add an entry when it loads an event. */
const MAX_LOADS = 8;
const MAX_WAIT_MS = 1000;
/** Pause between two reads, so that a busy sale does not cause one read per order. */
const COLLECT_MS = 100;
/** Each stream adds this much to the time between two reads of all events. A cluster needs a command for each. */
const QUIET_MS_PER_STREAM = { server: 1, cluster: 10 };
const COMMAND_TIMEOUT_MS = 5000;
const RETRY_MS = 500;

/** Returns the option `unreadable`. An outage is not the fault of an event. */
export function unreadableHolds(onFailure: (update: HoldUpdate) => void): FailingItems {
  return new FailingItems({
    name: 'held seats of events',
    isOutage: (error) => seatLockError(error).retriable,
    onError: (error, eventId) => onFailure({ type: 'unavailable', eventId, error: seatLockError(error) }),
  });
}

/** Ends when `signal` is aborted, and never throws because of Redis. */
export async function* followHolds(options: FollowHoldsOptions): AsyncGenerator<HoldUpdate, void> {
  const { signal, url, clientName } = options;
  while (!signal.aborted) {
    let redis: RedisClient | null = null;
    const disconnect = () => redis?.disconnect();
    signal.addEventListener('abort', disconnect);
    try {
      redis = await connectRedis({ url, clientName, commandTimeoutMs: COMMAND_TIMEOUT_MS });
      yield* follow(redis, options);
    } catch (error) {
      if (signal.aborted) return;
      yield { type: 'unavailable', error: seatLockError(error) };
      await pause(RETRY_MS, undefined, { signal }).catch(() => {});
    } finally {
      signal.removeEventListener('abort', disconnect);
      disconnect();
    }
  }
}

async function* follow(
  redis: RedisClient,
  { events, isWatched = () => true, unreadable, signal }: FollowHoldsOptions,
): AsyncGenerator<HoldUpdate, void> {
  const followed = new Map<string, FollowedEvent>();
  const readStreams = streamReader(redis);
  let allDueAt = 0;
  const hasClockJumped = watchClock();
  while (!signal.aborted) {
    // A follower whose clock was ahead has ended holds too early, and only a snapshot brings them back (T34).
    if (hasClockJumped()) followed.clear();
    const current = events();
    for (const [eventId, { seatIds }] of followed) if (current.get(eventId) !== seatIds) followed.delete(eventId);
    for (const [eventId, seatIds] of current) {
      if (followed.has(eventId)) continue;
      const snapshots: HoldUpdate[] = [];
      await unreadable.run([eventId], async () => {
        // Changes during the snapshot are read afterwards, in one update that contains the last state of each seat.
        const { positions, isUntouched } = await readEnds(redis, tagsOf(redis, eventId, seatIds).map(changesKey));
        snapshots.push({
          type: 'snapshot',
          eventId,
          heldUntil: await readHolds(redis, isUntouched ? [] : [...seatIds]),
        });
        followed.set(eventId, { seatIds, positions });
      });
      yield* snapshots;
    }
    if (followed.size === 0) {
      await pause(MAX_WAIT_MS, undefined, { signal });
      continue;
    }
    const areAllDue = performance.now() >= allDueAt;
    const due = [...followed].filter(([eventId]) => areAllDue || isWatched(eventId));
    const streams = new Map(due.flatMap(([, { positions }]) => [...positions]));
    if (areAllDue)
      allDueAt = performance.now() + streams.size * QUIET_MS_PER_STREAM[redis.isCluster ? 'cluster' : 'server'];
    // The first visitor of another event must not wait for the end of a long read.
    const entriesOf = await readStreams(streams, due.length === followed.size ? MAX_WAIT_MS : COLLECT_MS);
    for (const [eventId, { positions }] of entriesOf.size === 0 ? [] : due) {
      const entries = [...positions.keys()].flatMap((key) => entriesOf.get(key) ?? []);
      if (entries.length === 0) continue;
      const heldUntil = toChanges(eventId, entries);
      // Earlier entries may have been removed, or Redis has lost its data.
      if (entries.length >= KEPT_ENTRIES || heldUntil === null) {
        followed.delete(eventId);
        continue;
      }
      for (const [key, position] of positions) positions.set(key, entriesOf.get(key)?.at(-1)?.[0] ?? position);
      yield { type: 'changes', eventId, heldUntil };
    }
    await pause(COLLECT_MS, undefined, { signal });
  }
}

/** Returns a function that says whether the wall clock has jumped since its last call. */
function watchClock(): () => boolean {
  let offset = Date.now() - performance.now();
  return () => {
    const previous = offset;
    offset = Date.now() - performance.now();
    return Math.abs(offset - previous) > MAX_CLOCK_OFFSET_MS;
  };
}

/** `isUntouched`: the streams have only the entries that loading adds, so no seat has ever been held. */
async function readEnds(
  redis: RedisClient,
  keys: readonly string[],
): Promise<Pick<FollowedEvent, 'positions'> & { readonly isUntouched: boolean }> {
  const ends = await Promise.all(keys.map((key) => redis.xrevrange(key, '+', '-', 'COUNT', MAX_LOADS)));
  return {
    positions: new Map(keys.map((key, index) => [key, ends[index]?.[0]?.[0] ?? '0-0'])),
    isUntouched: ends.every(
      (entries) => entries.length < MAX_LOADS && entries.every(([, [label]]) => label === LOADED_FIELD),
    ),
  };
}

/**
 * One command cannot read several slots, so on a cluster the reader takes one per stream, and does not wait for entries.
 * Shards behind a single endpoint look like one server until they refuse such a command.
 */
function streamReader(redis: RedisClient): StreamReader {
  let isSharded = redis.isCluster;
  return async function read(positions, waitMs) {
    if (positions.size === 0) return new Map();
    const reads = isSharded
      ? [...positions].map(([key, position]) => redis.xread('COUNT', KEPT_ENTRIES, 'STREAMS', key, position))
      : [redis.xread('COUNT', KEPT_ENTRIES, 'BLOCK', waitMs, 'STREAMS', ...positions.keys(), ...positions.values())];
    try {
      return new Map((await Promise.all(reads)).flatMap((streams) => streams ?? []));
    } catch (error) {
      // Redis Enterprise puts ERR before the code.
      if (isSharded || !(error instanceof Error && error.message.includes('CROSSSLOT'))) throw error;
      isSharded = true;
      return read(positions, waitMs);
    }
  };
}

async function readHolds(redis: RedisClient, seatIds: readonly string[]): Promise<ReadonlyMap<string, number>> {
  const held = new Map<string, number>();
  for (const [index, value] of (await readSeatValues(redis, seatIds)).entries()) {
    const seat = parseSeatValue(value);
    if (seat.state === 'HELD') held.set(seatIds[index] ?? '', seat.lockedUntil);
  }
  return held;
}

/** Returns null if the seats have been loaded, because they may all have changed. */
function toChanges(eventId: string, entries: readonly Entry[]): ReadonlyMap<string, number | null> | null {
  const heldUntil = new Map<string, number | null>();
  for (const [, fields] of entries) {
    for (let index = 0; index + 1 < fields.length; index += 2) {
      const [label, state = ''] = fields.slice(index, index + 2);
      if (label === LOADED_FIELD) return null;
      if (state !== 's') heldUntil.set(`${eventId}:${label}`, state === '.' ? null : Number(state.slice(2)));
    }
  }
  return heldUntil;
}
