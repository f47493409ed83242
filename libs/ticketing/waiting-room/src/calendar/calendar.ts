/** The life of a queue (Q1, Q13). Nothing else decides that one opens, draws or closes. The README has the diagram. Pure. */
import type { QueueRecordOf, SaleTimes } from '@seatlog/booking';
import { OLD_QUEUE_MS, type Queue, TURN_MS } from '../queue/queue.ts';
import type { Room } from '../room.ts';
import { LOBBY_MS, mayOpenQueue, periodOf } from './sale-period.ts';
import { sumOf } from '../admission/shares.ts';

/** Those who are waiting stay in a lobby if the new start is at most this far away. Few would wait for longer. */
export const SHORT_DELAY_MS = 2 * 3_600_000;
/** The crowd has gone when the shop has admitted fewer buyers than the threshold in this time. */
const CALM_MS = 60_000;
/** For this long, returned tickets go to the buyers in the queue. */
const SOLD_OUT_MS = 15 * 60_000;

export interface CalendarFacts {
  readonly now: number;
  /** null if this process does not know the event. */
  readonly sale: SaleTimes | null;
  /** Whether a crowd has come, or a visitor to whom the operator's setting applies. */
  readonly isQueueWanted: boolean;
  /** How many visitors are a crowd. */
  readonly threshold: number;
  readonly maxPerAddress: number;
  /** Is only called at the start, so nobody can choose a lucky time or session. */
  readonly newSeed: () => string;
}

/** Returns the record that takes the event's queue to its next state, or null if it stays in its state. */
export function nextTransition(room: Room, facts: CalendarFacts): QueueRecordOf<'Opened' | 'Drawn' | 'Closed'> | null {
  const { now, sale, maxPerAddress } = facts;
  const { eventId, queue, setting } = room;
  const step = { eventId, queueId: queue?.id ?? now, at: now };
  if (sale === null) return queue !== undefined && isAbandoned(room, now) ? { type: 'Closed', ...step } : null;
  const period = periodOf(sale, now);
  const fields = { ...step, sale };
  const control = setting.isSet ? setting.control : undefined;
  const lobby = { type: 'Opened', ...fields, queueId: now, draw: { maxPerAddress }, control } as const;
  if (queue === undefined) {
    if (!facts.isQueueWanted || !mayOpenQueue(sale, now)) return null;
    return period === 'lobby-time' ? lobby : { ...lobby, draw: null };
  }

  const startsAt = sale.startsAt ?? now;
  if (period === 'ended' || startsAt - now > SHORT_DELAY_MS) return { type: 'Closed', ...fields };
  // A process whose clock is behind must not take the start of this queue for a new one.
  const hasNewStart = queue.startedAt !== null && startsAt > Math.max(now, queue.startedAt);
  if (hasNewStart) {
    const staysOpen = period !== 'ahead' || queue.presentSince(startsAt - LOBBY_MS, now).length > 0;
    return staysOpen ? { ...lobby, replaces: queue.id } : { type: 'Closed', ...fields };
  }
  if (queue.state !== 'lobby') return isUnneeded(room, queue, facts) ? { type: 'Closed', ...step } : null;
  if (period !== 'on-sale') return null;
  return { type: 'Drawn', ...fields, seed: facts.newSeed(), pollMs: room.shopCapacity.maxPollMs(queue) };
}

/** Another process may be selling an event that this one could not load, and a paused queue needs no records. */
function isAbandoned(room: Room, now: number): boolean {
  return room.isDeserted(now) && !(room.isPaused && now < (room.lastKnownSale?.endsAt ?? now));
}

function isUnneeded(room: Room, queue: Queue, { now, threshold }: CalendarFacts): boolean {
  const { lastRound, waiting, phase } = queue;
  if (lastRound === undefined) return false;
  const isOld = now - queue.id > OLD_QUEUE_MS;
  // With a setting, the next visitor opens another queue, whose numbers have another order. So this one stays for longer.
  const isKept = room.isControlled && !isOld;
  if (phase === 'sold-out' && now - lastRound.at >= SOLD_OUT_MS) return waiting === 0 || !isKept;
  if (waiting > 0 || owesAbsentBuyers(room, queue, now)) return false;
  if (queue.admittingMs(now) >= TURN_MS && now - queue.servedAt >= TURN_MS) return true;
  const hasSettled = isOld || (phase === 'admitting' && queue.admittingMs(now) >= CALM_MS);
  if (isKept || !hasSettled || room.shopCapacity.isFull) return false;
  return sumOf(room.shopCapacity.queues.values(), (each) => each.admittedSince(now - CALM_MS)) < threshold;
}

/**
 * The page promises that a buyer may close it (Q12). So a number lasts until it has been called, and for as long as its
 * buyer could not simply enter the shop. After a pause, buyers have the time of a turn to come back.
 */
function owesAbsentBuyers(room: Room, queue: Queue, now: number): boolean {
  if (queue.unserved === 0) return false;
  return room.isPaused || queue.phase !== 'admitting' || queue.uncalled > 0 || now - queue.resumedAt < TURN_MS;
}
