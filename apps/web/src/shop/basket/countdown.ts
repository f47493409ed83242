/** Remaining times in seconds at which screen readers get the time left. */
const ANNOUNCED_AT = [120, 60, 30] as const;

/** Rounds up, so that 0 means that the time is over. */
export function secondsUntil(deadline: number, now: number): number {
  return Math.max(0, Math.ceil((deadline - now) / 1000));
}

/** `3:41` */
export function formatCountdown(seconds: number): string {
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}

/** Returns the announced time that was reached between two values, or null. */
export function reachedAnnouncement(before: number, after: number): number | null {
  return ANNOUNCED_AT.findLast((seconds) => before > seconds && after <= seconds && after > 0) ?? null;
}

/** Returns how long before its end a hold offers more time. A short hold must not ask as soon as it begins. */
export function warningSeconds(holdSeconds: number): number {
  return holdSeconds >= 120 ? 60 : 30;
}
