import { eventIdOf, seatLabelOf } from './seat-id.ts';

/**
 * A map from seat ids to short texts without line breaks. Seats whose numbers differ only in the last digit share one
 * string, with a line for each. A `Map` would need 100 bytes more per seat, and a season has millions of them.
 */
export class SeatTexts {
  /** By event id, and then by the seat's label without its last digit. That digit begins the seat's line. */
  readonly #events = new Map<string, Map<string, string>>();

  /** The events that have at least one text. */
  get eventIds(): ReadonlySet<string> {
    return new Set(this.#events.keys());
  }

  /** Returns an empty text for an unknown seat. */
  get(seatId: string): string {
    const digit = seatId.at(-1);
    return (
      this.#linesAround(seatId)
        .find((line) => line[0] === digit)
        ?.slice(1) ?? ''
    );
  }

  /** An empty text deletes the seat. */
  set(seatId: string, text: string): void {
    const digit = seatId.at(-1);
    const lines = this.#linesAround(seatId).filter((line) => line[0] !== digit);
    if (text !== '') lines.push(`${digit}${text}`);
    const eventId = eventIdOf(seatId);
    const groups = this.#events.get(eventId) ?? new Map<string, string>();
    if (lines.length > 0) groups.set(groupOf(seatId), lines.join('\n'));
    else groups.delete(groupOf(seatId));
    if (groups.size > 0) this.#events.set(eventId, groups);
    else this.#events.delete(eventId);
  }

  *entriesOf(eventId: string): Generator<readonly [seatId: string, text: string]> {
    for (const [group, lines] of this.#events.get(eventId) ?? []) {
      for (const line of lines.split('\n')) yield [`${eventId}:${group}${line[0]}`, line.slice(1)];
    }
  }

  deleteEvent(eventId: string): void {
    this.#events.delete(eventId);
  }

  #linesAround(seatId: string): string[] {
    return this.#events.get(eventIdOf(seatId))?.get(groupOf(seatId))?.split('\n') ?? [];
  }
}

function groupOf(seatId: string): string {
  return seatLabelOf(seatId).slice(0, -1);
}
