export { maxHoldMs, nextRound } from './admission/admission.ts';
export { nextTransition } from './calendar/calendar.ts';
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
} from './calendar/crowd.ts';
export { SEATS_PER_BUYER, type SeatCounts } from './admission/seat-supply.ts';
export { loadReport, type ApiReadings } from './pace/load-report.ts';
export { ROUND_MS, UNKNOWN_STRENGTH } from './pace/pace.ts';
export { speedOfWorkers, WorkerSpeed } from './pace/worker-speed.ts';
export { SHOPPING_MS } from './pace/purchases.ts';
export { pollSchedule } from './poll-schedule.ts';
export type { Queue } from './queue/queue.ts';
export type { Room } from './room.ts';
export { Rooms } from './rooms.ts';
export { mayOpenQueue, periodOf } from './calendar/sale-period.ts';
export { isSet } from './pace/setting.ts';
export { sumOf } from './admission/shares.ts';
export type { PaceDefaults, ShopCapacity } from './admission/shop-capacity.ts';
