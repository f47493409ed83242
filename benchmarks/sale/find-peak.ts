/** The search for the peak ends after several missed steps, because one can be an accident. */
export const STEP = { seconds: 3, growth: 1.25, minServedShare: 0.9, misses: 2 };

/** Offers a growing rate, and returns the most orders per second that were accepted. `offer` returns those of one step. */
export async function findPeak(firstRate: number, offer: (rate: number) => Promise<number>): Promise<number> {
  let peak = 0;
  for (let rate = firstRate, misses = 0; misses < STEP.misses; rate *= STEP.growth) {
    const accepted = await offer(rate);
    peak = Math.max(peak, accepted);
    if (accepted <= rate * STEP.minServedShare) misses += 1;
  }
  return peak;
}
