/** The client and the behaviour of the simulated buyers in load tests, the smoke sale and the demo. */
export { isBankWorking } from './bank-wait.ts';
export { BookingApi, type Card, type ReservationRequest } from './booking-api.ts';
export type { FanStep } from './browser.ts';
export {
  Buyer,
  createSession,
  interpretResponse,
  isTerminal,
  type Order,
  outcomeOf,
  type Purchase,
  type PurchaseResult,
  reserveEntry,
  sessionIdOf,
} from './buyer.ts';
export type { ListedRow } from './choose-seats.ts';
export { Fan, type FanState, type FanWait } from './fan.ts';
export type { ApiRequest, ApiResponse, NoResponse } from './http-client.ts';
export { parseRetryAfter, type Pause, pauseWithin, withRetries, retryDelayMs } from './retries.ts';
export { seatIdsIn, SeatMap } from './seat-map.ts';
export { Site, type SiteOptions } from './site.ts';
export { GAVE_UP, type Habits, Visit, type VisitEnd, wishOf } from './visit.ts';
export { waitForSeatMap } from './wait-for-seat-map.ts';
export { type QueueVisit, retryTransient, takePlace, waitForTurn } from './wait-for-turn.ts';
