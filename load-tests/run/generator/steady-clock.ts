/**
 * The clock of a load test. It counts milliseconds since 1970, but unlike the wall clock it never jumps, so differences
 * between its times are durations. The processes of one machine share it if they use the same origin.
 */

/** Unlike `performance.now`, it has the same value in all processes. */
const machineMs = (): number => Number(process.hrtime.bigint() / 1000n) / 1000;

export const CLOCK_ORIGIN = Date.now() - machineMs();

export const steadyNow = (origin = CLOCK_ORIGIN): number => Math.floor(origin + machineMs());
