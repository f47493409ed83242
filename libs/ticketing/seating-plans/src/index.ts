/** The model of events and halls, and seating plans as the pages draw them. Runs in browsers too. */
export {
  type AreaShape,
  describeSeat,
  describeTicketPlace,
  type EventDetails,
  type Hall,
  type HallArea,
  type HallCategory,
  type HallDrawing,
  type HallSeat,
  type HallSection,
  listPriceOf,
  type Logo,
  type Organiser,
  plainSeat,
  type Position,
  SEAT_PITCH,
  type SeatFlag,
  seatFlags,
  type StoredEvent,
  type Venue,
} from './hall.ts';
export * from './arcs.ts';
export { type PickedSeats, SeatPicker, type SeatWish, WHOLE_HALL } from './best-seats.ts';
export { around, type Bounds, boundsOf, centreOf, distance, overlap } from './geometry.ts';
export { HallLayout, type LayoutRow, type LayoutSection, type PriceClass } from './hall-layout.ts';
export { groupSeats } from './neighbours.ts';
export { showOrganiser } from './organiser.ts';
export { type Performance, performanceName, performanceWithZone, venueClock } from './performance-name.ts';
export { type SaleState, saleStateAt, type SaleTimes } from './sale-state.ts';
export type { Area } from './scenery.ts';
export { createSeatingPlan } from './seating-plan.ts';
export { formatVenueTime } from './venue-time.ts';
