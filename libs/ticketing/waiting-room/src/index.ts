export { admissionCount, maxHoldMs, nextRound } from './admission.ts';
export { nextTransition } from './calendar.ts';
export {
  areOrdersFailing,
  CROWD_WINDOW_MS,
  type CrowdWindow,
  CrowdWindows,
  isCrowd,
  isRush,
  isStrained,
  RUSH,
  type SaleLoad,
} from './crowd.ts';
export { SEATS_PER_BUYER, type SeatCounts } from './supply.ts';
export { loadReport, type Readings } from './load-report.ts';
export { Pace, UNKNOWN_STRENGTH } from './pace.ts';
export { speedOfWorkers, WorkerSpeed } from './worker-speed.ts';
export { SHOPPING_MS } from './purchases.ts';
export { pollDelayMs, pollSchedule } from './position.ts';
export { MAX_PLACES, type Queue, ROUND_MS } from './queue.ts';
export type { Room } from './room.ts';
export { Rooms } from './rooms.ts';
export { mayOpenQueue, periodOf } from './sale-period.ts';
export { isSet } from './setting.ts';
export { sumOf } from './shares.ts';
export type { Defaults, Shop } from './shop.ts';
