/** When the calendar of a sale opens, draws and closes a queue (Q13). ARCHITECTURE.md has the diagram. Pure. */
import type { QueueRecordOf, SaleTimes } from '@seatlog/booking';
import type { Room } from './room.ts';
import { LOBBY_MS, mayOpenQueue, periodOf } from './sale-period.ts';

/** Those who are waiting stay in a lobby if the new start is at most this far away. Few would wait for longer. */
export const SHORT_DELAY_MS = 2 * 3_600_000;

export interface CalendarFacts {
  readonly now: number;
  readonly sale: SaleTimes;
  /** Whether a crowd has come, or a visitor to whom the operator's setting applies. */
  readonly isQueueWanted: boolean;
  readonly maxPerAddress: number;
  /** Is only called at the start, so nobody can choose a lucky time or session. */
  readonly newSeed: () => string;
}

/** Returns the record that takes the event's queue to its next state, or null if it stays in its state. */
export function nextTransition(room: Room, facts: CalendarFacts): QueueRecordOf<'Opened' | 'Drawn' | 'Closed'> | null {
  const { now, sale, maxPerAddress } = facts;
  const { eventId, queue, setting } = room;
  const period = periodOf(sale, now);
  const fields = { eventId, queueId: queue?.id ?? now, at: now, sale };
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
  // Release 0.9.0 opens a lobby as soon as there is a setting, and gives a place to everyone who looks.
  const isTooEarly = queue.state === 'lobby' && !queue.followsCalendar && queue.id < startsAt - LOBBY_MS;
  if (hasNewStart || isTooEarly) {
    const staysOpen = period !== 'ahead' || queue.presentSince(startsAt - LOBBY_MS, now).length > 0;
    return staysOpen ? { ...lobby, replaces: queue.id } : { type: 'Closed', ...fields };
  }
  return queue.state === 'lobby' && period === 'on-sale' ? { type: 'Drawn', ...fields, seed: facts.newSeed() } : null;
}
