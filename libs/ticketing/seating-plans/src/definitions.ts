/** Gives the definition of an event its seat ids. Pages do not need this. */
export { DEFAULT_DURATION_MS, endOf, type EventDefinition } from './hall.ts';
export { labelOf, mergeHall, type StoredHall } from './merge-hall.ts';
export { assignSeatIds, type LabelledSeat, sectionIdsOf } from './seat-ids.ts';
