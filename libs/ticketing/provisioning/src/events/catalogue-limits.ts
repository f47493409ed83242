/** Limits of all events together that are not over (E24). */
export const MAX_CURRENT_EVENTS = 2000;
/** Redis and the seat projector keep every sold seat in memory. This many fit the limits in docker-compose.yml. */
export const MAX_CURRENT_SEATS = 2_200_000;

const REMEDY = 'apply it when earlier events are over, or sell it in another shop';

/**
 * Returns why events do not fit, by event id. Both maps have the number of seats by event id, and `wanted` has null for an
 * event that is over. Only growth is refused, so a catalogue that is above a limit can still be changed.
 */
export function findExcess(
  stored: ReadonlyMap<string, number>,
  wanted: ReadonlyMap<string, number | null>,
): Map<string, string> {
  let events = stored.size;
  let seats = stored.values().reduce((sum, count) => sum + count, 0);
  const changes = Array.from(wanted, ([eventId, size]) => ({
    eventId,
    addedEvents: Number(size !== null) - Number(stored.has(eventId)),
    addedSeats: (size ?? 0) - (stored.get(eventId) ?? 0),
  }));
  const refusals = new Map<string, string>();
  // The events that shrink come first, because they make room.
  changes.sort((a, b) => Math.sign(a.addedSeats) - Math.sign(b.addedSeats));
  for (const { eventId, addedEvents, addedSeats } of changes) {
    events += addedEvents;
    seats += addedSeats;
    if (addedEvents > 0 && events > MAX_CURRENT_EVENTS) {
      refusals.set(eventId, `cannot have more than ${format(MAX_CURRENT_EVENTS)} events that are not over; ${REMEDY}`);
    } else if (addedSeats > 0 && seats > MAX_CURRENT_SEATS) {
      const total = `the events that are not over would have ${format(seats)} seats together`;
      refusals.set(eventId, `${total}, and the limit is ${format(MAX_CURRENT_SEATS)}; ${REMEDY}`);
    }
  }
  return refusals;
}

function format(count: number): string {
  return count.toLocaleString('en');
}
