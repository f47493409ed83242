import { median } from './report.ts';

/** Runs one round to warm up, and returns the results of the others. */
export async function afterWarmUp<Result>(rounds: number, measure: () => Promise<Result>): Promise<Result[]> {
  await measure();
  const results: Result[] = [];
  while (results.length < rounds) results.push(await measure());
  return results;
}

/** Returns the median of each figure over the rounds. */
export function medians<Figures extends Record<keyof Figures, number>>(rounds: readonly Figures[]): Figures {
  const names = Object.keys(rounds[0] ?? {}) as (keyof Figures)[];
  return Object.fromEntries(names.map((name) => [name, median(rounds.map((round) => round[name]))])) as Figures;
}
