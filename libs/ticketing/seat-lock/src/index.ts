/**
 * Everything that the shop keeps in Redis: seat locks, checkouts, the contacts of new orders and the record of sent mails.
 * Each transition of a lock is one Lua script. Redis is only a filter: the database decides who gets a seat.
 */
export { SeatLock } from './seat-lock.ts';
export { followHolds, type HoldUpdate, unreadableHolds } from './follow-holds.ts';
export { connectRedis, primariesOf, type RedisClient } from './redis-connection.ts';
export { CheckoutStore } from './checkout-store.ts';
export { forgetEvents } from './forget-events.ts';
export { type LinkRequest, LinkRequests } from './link-requests.ts';
export { MailCounts, type MailLimit } from './mail-counts.ts';
export { PendingContacts } from './pending-contacts.ts';
export { SeatLockError } from './seat-lock-error.ts';
export { SentMails } from './sent-mails.ts';
export type { SeatState } from './seat-value.ts';
export type { AcquireRequest, AcquireResult, Attempt, LimitedHolder, OverLimit, Prices } from './types.ts';
