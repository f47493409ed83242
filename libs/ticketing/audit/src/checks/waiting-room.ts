/**
 * Compares the places that buyers received with each other, with the log, and with their orders. Assumes that buyers do not
 * renew their places, have no baskets from before the queue, and have the same clock as the booking API.
 */
import { orderIdOf, type QueueRecord, waitingRoom } from '@seatlog/booking';
import { type Queue, Rooms } from '@seatlog/waiting-room';
import type { AuditFacts } from '../facts.ts';
import type { PlaceEntry } from '../journal.ts';
import { type Violation, violation } from '../violation.ts';

/** The first response with a buyer's number. */
interface Numbered extends PlaceEntry {
  readonly number: number;
  readonly wasInDraw: boolean;
}

interface Order {
  readonly orderId: string;
  readonly occurredAt: number;
}

export function checkWaitingRoom(facts: AuditFacts): readonly Violation[] {
  const entries = (facts.journal ?? []).filter((entry) => entry.request === 'place');
  const log = facts.log.waitingRoom.map(({ value }) => value);
  // The record that replaces a queue is also its last one.
  const ends = log.flatMap((record) =>
    record.type === 'Opened' && record.replaces !== undefined
      ? { ...record, type: 'Closed' as const, queueId: record.replaces }
      : [],
  );
  const recordsByQueue = Map.groupBy([...log, ...ends], keyOf);
  const queues = restoreQueues(log);
  return [...Map.groupBy(entries, keyOf)].flatMap(([key, seen]) => {
    const records = recordsByQueue.get(key) ?? [];
    const places = numberedPlaces(seen);
    const isDeleted = facts.log.truncatedTopics.has(waitingRoom.name) && !queues.has(key);
    return [
      ...(isDeleted ? [] : lostPlaces(seen, queues.get(key))),
      ...sharedNumbers(places),
      ...overtakenBuyers(places),
      ...overtakenVisitors(places),
      ...(isDeleted ? [] : misusedPlaces(places, records, ordersByBuyer(facts))),
    ];
  });
}

function keyOf({ eventId, queueId }: Pick<QueueRecord, 'eventId' | 'queueId'>): string {
  return `${eventId} ${queueId}`;
}

/** Returns each queue whose records are all in the log. Those include the records of a queue that it has replaced. */
function restoreQueues(records: readonly QueueRecord[]): ReadonlyMap<string, Queue> {
  const rooms = new Rooms();
  const queues = new Map<string, Queue>();
  for (const record of records) {
    rooms.apply(record);
    if (record.type !== 'Opened') continue;
    const { eventId, queueId, replaces } = record;
    const queue = rooms.queues.get(eventId);
    const isWhole = replaces === undefined || queues.has(keyOf({ eventId, queueId: replaces }));
    if (queue?.id === queueId && isWhole) queues.set(keyOf(record), queue);
  }
  return queues;
}

/** Sorted by number. */
function numberedPlaces(seen: readonly PlaceEntry[]): readonly Numbered[] {
  return [...Map.groupBy(seen, ({ sessionId }) => sessionId).values()]
    .flatMap((own) => {
      const wasInDraw = own.some(({ state }) => state === 'in-draw');
      return own
        .flatMap(({ number, ...entry }) => (number === null ? [] : { ...entry, number, wasInDraw }))
        .slice(0, 1);
    })
    .toSorted((a, b) => a.number - b.number);
}

function lostPlaces(seen: readonly PlaceEntry[], queue: Queue | undefined): readonly Violation[] {
  return seen.flatMap(({ sessionId, userId, number, at }) => {
    const restored = queue?.placeOf(sessionId, at);
    if (restored !== undefined && (number === null || number === restored.number)) return [];
    const message = `${userId} had place ${number ?? 'in the draw'}, but the log restores ${restored?.number ?? 'none'}`;
    return violation('place-lost', message, [userId]);
  });
}

function sharedNumbers(places: readonly Numbered[]): readonly Violation[] {
  return places
    .filter(({ number }, index) => number === places[index - 1]?.number)
    .map(({ number, userId }) => violation('place-used-twice', `Place ${number} has several buyers`, [userId]));
}

/** Requests that overlap can have any order. */
function overtakenBuyers(places: readonly Numbered[]): readonly Violation[] {
  const found: Violation[] = [];
  let latest: Numbered | undefined;
  for (const place of places) {
    if (latest !== undefined && (place.wasInDraw || place.at < latest.arrivedAt)) {
      const message = `${latest.userId} came after ${place.userId}, but has place ${latest.number} before ${place.number}`;
      found.push(violation('served-out-of-turn', message, [latest.userId, place.userId]));
    }
    if (!place.wasInDraw && place.arrivedAt > (latest?.arrivedAt ?? -Infinity)) latest = place;
  }
  return found;
}

/** Whoever came before the queue opened is ahead of those who came later (L16). A draw has its own order. */
function overtakenVisitors(places: readonly Numbered[]): readonly Violation[] {
  const latecomer = places.find(({ arrivedAt, queueId, wasInDraw }) => arrivedAt > queueId && !wasInDraw);
  return places.flatMap(({ userId, number, visitedAt }) => {
    if (latecomer === undefined || number <= latecomer.number || (visitedAt ?? Infinity) >= latecomer.arrivedAt)
      return [];
    const message = `${userId} came before the queue opened, but has place ${number} behind ${latecomer.number}`;
    return violation('served-out-of-turn', message, [latecomer.userId, userId]);
  });
}

function misusedPlaces(
  places: readonly Numbered[],
  records: readonly QueueRecord[],
  orders: ReadonlyMap<string, readonly Order[]>,
): readonly Violation[] {
  const closedAt = records.find(({ type }) => type === 'Closed')?.at ?? Infinity;
  const proposals = records.filter((record) => record.type === 'Admitted');
  const rounds = [...Map.groupBy(proposals, ({ round }) => round).values()].flatMap((same) => same.slice(0, 1));
  const admissions = new Map(rounds.flatMap(({ numbers = [], at }) => numbers.map((number) => [number, at] as const)));
  // Rounds of release 0.2.0 have no list, and admit all numbers that they call.
  const calledAt = (number: number): number => {
    const round = rounds.find(({ upTo }) => upTo >= number);
    return round === undefined || round.numbers !== undefined ? Infinity : round.at;
  };
  return places.flatMap(({ eventId, sessionId, userId, number }) => {
    const own = (orders.get(`${eventId} ${sessionId}`) ?? []).filter(({ occurredAt }) => occurredAt < closedAt);
    const admittedAt = admissions.get(number) ?? calledAt(number);
    const ids = [userId, ...own.map(({ orderId }) => orderId)];
    const found: Violation[] = [];
    if (own.length > 1) found.push(violation('place-used-twice', `Place ${number} has ${own.length} orders`, ids));
    if (own.some(({ occurredAt }) => occurredAt < admittedAt)) {
      found.push(violation('served-out-of-turn', `${userId} ordered before place ${number} was admitted`, ids));
    }
    return found;
  });
}

/** Returns the orders in `reservation-events` by event and session, whatever response the buyer received. */
function ordersByBuyer({ journal, log }: AuditFacts): ReadonlyMap<string, readonly Order[]> {
  const reserves = (journal ?? []).filter((entry) => entry.request === 'reserve');
  const buyers = new Map(reserves.map((entry) => [orderIdOf(entry), `${entry.eventId} ${entry.sessionId}`]));
  const created = log.reservationEvents.map(({ value }) => value).filter(({ type }) => type === 'ReservationCreated');
  const earliest = new Map(created.toSorted((a, b) => b.occurredAt - a.occurredAt).map((one) => [one.orderId, one]));
  return Map.groupBy(earliest.values(), ({ orderId }) => buyers.get(orderId) ?? '');
}
