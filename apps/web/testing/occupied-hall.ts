/** Fills a hall as a sale does: groups of neighbours, first in the middle and at the front. */
import type { HallSimulation } from './hall-simulation.ts';

const GROUP_SIZES = [2, 2, 2, 3, 4, 4, 1, 6] as const;
/** How popular the sections are, from the stage to the back. */
const APPEAL = [0.62, 0.36, 0.44, 0.26] as const;

interface Candidate {
  readonly firstSeat: number;
  readonly size: number;
  readonly appeal: number;
}

/** The same numbers of sold and held seats always give the same hall. Seats in `reserved` stay free. */
export function occupyHall(
  hall: HallSimulation,
  { sold, held, reserved = [] }: { sold: number; held: number; reserved?: readonly string[] },
): void {
  const free = new Set(reserved.map((name) => hall.seatOf(name)));
  const random = createRandom();
  const rows = hall.plan.sections.flatMap((section, index) =>
    section.rows.map((row, order) => ({ ...row, order, appeal: APPEAL[index % APPEAL.length] ?? 0 })),
  );
  const pickGroup = (): Candidate => {
    let start = Math.floor(random() * hall.plan.seats);
    const firstSeat = start;
    const row = rows.find(({ count }) => {
      if (start < count) return true;
      start -= count;
      return false;
    });
    const { count = 1, order = 0, appeal = 0 } = row ?? {};
    const size = Math.min(count - start, GROUP_SIZES[Math.floor(random() * GROUP_SIZES.length)] ?? 1);
    const fromMiddle = Math.abs(start - count / 2) / 20;
    return { firstSeat, size, appeal: appeal * (1.25 - fromMiddle) * (1.15 - order * 0.05) };
  };
  const occupy = (state: 'h' | 's', total: number) => {
    for (let left = Math.round(total); left > 0;) {
      const { firstSeat, size, appeal } = pickGroup();
      const seats = Array.from({ length: Math.min(size, left) }, (_, place) => firstSeat + place);
      if (random() > appeal || seats.some((seat) => free.has(seat) || hall.stateOf(seat) !== '.')) continue;
      hall.set(state, ...seats);
      left -= seats.length;
    }
  };
  occupy('s', sold);
  occupy('h', held);
}

function createRandom(): () => number {
  let seed = 20_300_518;
  return () => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed / 2_147_483_647;
  };
}
