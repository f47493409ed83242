/**
 * A script can only access keys with the same hash tag. On a single server, the tag is the event. On a Redis Cluster, it
 * is the section, so that the seats of one event are spread over the nodes.
 */
import { eventIdOf, seatLabelOf, sectionOf } from '@seatlog/booking';
import type { RedisClient } from './redis-connection.ts';
import type { LimitedHolder } from './types.ts';

export function tagOf({ isCluster }: RedisClient, seatId: string): string {
  return isCluster ? sectionOf(seatId) : eventIdOf(seatId);
}

/** Returns the hash tags of an event with these seats. */
export function tagsOf({ isCluster }: RedisClient, eventId: string, seatIds: Iterable<string>): readonly string[] {
  return isCluster ? [...new Set(Array.from(seatIds, sectionOf))] : [eventId];
}

/** Each hash tag begins with the id of its event. */
export function eventIdOfKey(key: string): string {
  return /\{([^:}]*)/.exec(key)?.[1] ?? '';
}

export function seatKey(tag: string, seatId: string): string {
  return `seatlog:{${tag}}:seat:${seatLabelOf(seatId)}`;
}

/** Exists for an hour after the order's reservation of the seat has ended. Must equal the key in lua/prelude.lua. */
export function endedKey(tag: string, seatId: string, orderId: string): string {
  return `${seatKey(tag, seatId)}:ended:${orderId}`;
}

/** Hash with the highest assigned epoch of each seat. Also contains `LOADED_FIELD` if the seats are loaded. */
export function epochsKey(tag: string): string {
  return `seatlog:{${tag}}:epochs`;
}

/** Stream of seat changes. lua/prelude.lua defines the format. */
export function changesKey(tag: string): string {
  return `seatlog:{${tag}}:changes`;
}

/** Field of the epochs hash. Cannot be a seat label. Its value is the format version of all keys with this hash tag. */
export const LOADED_FIELD = '#ready';
/** Must equal `VERSION` in lua/prelude.lua. */
export const KEYS_VERSION = 1;

export function basketKey(tag: string, sessionId: string): string {
  return `seatlog:{${tag}}:basket:${sessionId}`;
}

/** Set of the seats that a session, card or address has locked. */
export function holderKey(tag: string, holder: LimitedHolder): string {
  return `seatlog:{${tag}}:${holderName(holder)}`;
}

/** lua/prelude.lua reads from the first word which seats count. */
export function holderName({ type, id, includesBought = false }: LimitedHolder): string {
  return `${includesBought ? 'buyer' : 'holder'}:${type}:${id}`;
}

// Unambiguous, because a session id cannot contain a colon.
export function requestKey(tag: string, sessionId: string, idempotencyKey: string): string {
  return `seatlog:{${tag}}:request:${sessionId}:${idempotencyKey}`;
}

/** Cluster only: set of the sections in which a holder or a basket may have seats. */
export function sectionsKey(eventId: string, owner: string): string {
  return `seatlog:{${eventId}:${owner}}:sections`;
}

/** Cluster only: hash with the fingerprint of the request that uses an idempotency key, by the token of its attempt. */
export function bindingKey(eventId: string, sessionId: string, idempotencyKey: string): string {
  return `seatlog:{${eventId}:${sessionId}}:binding:${idempotencyKey}`;
}

/** List of a session's latest orders or challenges, of all events. An event id cannot begin with `#`. */
export function recentKey(sessionId: string, list: string): string {
  return `seatlog:{#session:${sessionId}}:${list}`;
}

export function challengeKey(orderId: string): string {
  return `seatlog:{#challenges}:order:${orderId}`;
}

/** Sorted set of the orders with an open challenge, by the time of their next check. */
export const CHALLENGE_SCHEDULE_KEY = 'seatlog:{#challenges}:schedule';
