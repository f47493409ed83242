/**
 * Chooses seats like people do: next to each other, and more often near the stage and the middle of the row than
 * elsewhere. Pure.
 */
import type { Random } from '@seatlog/runtime';

/** Adjacent seats in the response to `GET /events/:id/seats`, from the stage to the back. */
export interface ListedRow {
  readonly section: string;
  readonly row: string;
  /** Number of the first seat. */
  readonly from: number;
  /** One character per seat. `.` is free. */
  readonly states: string;
}

/** How much buyers prefer these seats. With 0, all seats are equal. */
const PREFERENCE = 3.5;

/** Returns adjacent free seats, such as `A-4-12`, or null if there are not enough in any row. */
export function chooseSeats(rows: readonly ListedRow[], count: number, random: Random): readonly string[] | null {
  let best: { readonly seats: readonly string[]; readonly time: number } | null = null;
  for (const section of Map.groupBy(rows, (row) => row.section).values()) {
    for (const [depth, { row, from, states }] of section.entries()) {
      for (let first = 0; first + count <= states.length; first += 1) {
        if (!states.startsWith('.'.repeat(count), first)) continue;
        const fromMiddle = Math.abs(first + count / 2 - states.length / 2) / states.length;
        // The minimum of exponentially distributed numbers selects each group in proportion to its rate.
        const rate = Math.exp(-PREFERENCE * (depth / section.length + fromMiddle));
        const time = -Math.log(1 - random.fraction()) / rate;
        if (best !== null && time >= best.time) continue;
        const numbers = Array.from({ length: count }, (_, seat) => from + first + seat);
        best = { seats: numbers.map((number) => `${section[0]?.section}-${row}-${number}`), time };
      }
    }
  }
  return best === null ? null : best.seats;
}
