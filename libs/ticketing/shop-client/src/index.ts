/** The client with which load tests, the smoke sale and ghost buyers use the shop. */
export {
  type ApiRequest,
  type ApiResponse,
  BookingApi,
  type Card,
  type NoResponse,
  type ReservationRequest,
} from './booking-api.ts';
export { chooseSeats, type ListedRow } from './choose-seats.ts';
export { waitForSeatMap } from './wait-for-seat-map.ts';
export { type QueueVisit, retryTransient, takePlace, waitForTurn } from './wait-for-turn.ts';
