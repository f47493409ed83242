/** Gives the definition of an event its seat ids, and packs its hall. Pages do not need this. */
export { DEFAULT_DURATION_MS, endOf, type EventDefinition, isOverAt } from './hall.ts';
export { labelOf, mergeHall, type StoredHall } from './merge-hall.ts';
export { type HallParts, type PackedEvent, PackedHall, packEvent } from './packed-hall.ts';
export type { PriceList } from './price-list.ts';
export { isSamePerformance, type Performance } from './same-performance.ts';
export { assignSeatIds, type LabelledSeat, sectionIdsOf } from './seat-ids.ts';
