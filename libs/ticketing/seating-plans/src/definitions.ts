/** Turns the definition of an event into seat ids and changes. A separate entry, because browsers cannot load it. */
export { compareEvents, type EventChanges, type Sales, summarizeEvent } from './event-changes.ts';
export { DEFAULT_DURATION_MS, endOf, type EventDefinition } from './hall.ts';
export { labelOf, mergeHall, type StoredHall } from './merge-hall.ts';
export { formatPrice } from './prices.ts';
export { assignSeatIds, type LabelledSeat, sectionIdsOf } from './seat-ids.ts';
