/** How benchmarks repeat their measurements. Rounds are numbered from 0, and those that warm up have negative numbers. */
import { median } from './report.ts';

/** Runs `warmUps` rounds first, and returns the results of the others. */
export async function repeat<Result>(
  rounds: number,
  measure: (round: number) => Promise<Result>,
  warmUps = 0,
): Promise<Result[]> {
  const results: Result[] = [];
  for (let round = -warmUps; round < rounds; round += 1) results.push(await measure(round));
  return results.slice(warmUps);
}

/**
 * Measures each subject once, and returns the results in the order of the subjects. Another subject begins in each
 * round, so that noise from other processes and a drift of the machine affect all of them.
 */
export async function takeTurns<Subject, Result>(
  subjects: readonly Subject[],
  round: number,
  measure: (subject: Subject, round: number) => Promise<Result>,
): Promise<Result[]> {
  const entries = [...subjects.entries()];
  const first = round % entries.length;
  const results: Result[] = [];
  for (const [index, subject] of [...entries.slice(first), ...entries.slice(0, first)])
    results[index] = await measure(subject, round);
  return results;
}

/** Lets the subjects take turns for several rounds, and returns each subject with the results of its turns. */
export async function inTurns<Subject, Result>(
  subjects: readonly Subject[],
  rounds: number,
  measure: (subject: Subject, round: number) => Promise<Result>,
  warmUps = 0,
): Promise<(Subject & { readonly turns: Result[] })[]> {
  const results = await repeat(rounds, (round) => takeTurns(subjects, round, measure), warmUps);
  return subjects.map((subject, index) => ({ ...subject, turns: results.map((round) => round[index] as Result) }));
}

/** Returns the median of each figure over the rounds. */
export function medians<Figures extends Record<keyof Figures, number>>(rounds: readonly Figures[]): Figures {
  const names = Object.keys(rounds[0] ?? {}) as (keyof Figures)[];
  return Object.fromEntries(names.map((name) => [name, median(rounds.map((round) => round[name]))])) as Figures;
}

/** Divides a figure of the first subject by that of the other one in each round, and returns the median. */
export function medianRatio<Turn>(
  first: readonly Turn[],
  other: readonly Turn[],
  figure: (turn: Turn) => number,
): number {
  return median(other.map((turn, round) => figure(first[round] as Turn) / figure(turn)));
}
