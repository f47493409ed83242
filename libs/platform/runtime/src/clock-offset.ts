/** The comparison of this process's wall clock with the clock of a server. */
import { type Clock, systemClock } from './clock.ts';

/** Clocks that differ by more than this are reported. */
export const MAX_CLOCK_OFFSET_MS = 2000;

/**
 * Returns by how many milliseconds the server's clock is at least ahead, or behind if negative. The server may have read
 * its clock at any time during the request, so a slow response never looks like a wrong clock.
 */
export async function measureClockOffset(readTime: () => Promise<number>, clock: Clock = systemClock): Promise<number> {
  const before = clock.now();
  const time = await readTime();
  return time < before ? time - before : Math.max(0, time - clock.now());
}

/** Returns words such as `600 s ahead of`, which the name of the other clock follows. */
export function describeClockOffset(offsetMs: number): string {
  return `${Math.round(Math.abs(offsetMs) / 1000)} s ${offsetMs > 0 ? 'ahead of' : 'behind'}`;
}
