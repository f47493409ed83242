import type { HallLayout } from '@seatlog/seating-plans';

/** Returns the index that a section has after a change of the event, or null if the section is gone. */
export function sameSection(index: number | null, before: HallLayout, after: HallLayout): number | null {
  const name = before.sections[index ?? -1]?.name;
  return after.sections.find((section) => section.name === name)?.index ?? null;
}
