/** Adds up the steps of a search, or the shards of a load test. Pure. */
import { LatencyHistogram } from '../../../engine/generator/latency-histogram.ts';
import type { Counts, Latency } from '../../../engine/run-folder/attempt.ts';
import { addFailures } from '../outcomes/failures.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { byLatency } from '../buyers/tally.ts';

export function addNumbers<Name extends string>(all: readonly Readonly<Record<Name, number>>[]): Record<Name, number> {
  const total = new Map<string, number>();
  for (const [name, value] of all.flatMap((one) => Object.entries<number>(one)))
    total.set(name, (total.get(name) ?? 0) + value);
  return Object.fromEntries(total) as Record<Name, number>;
}

export function addCounts<Some extends Omit<Counts, 'delivered'>>(all: readonly Some[]): Some {
  const numbers = addNumbers(all.map((counts) => ({ ...counts, refused: 0 })));
  return { ...numbers, refused: addNumbers(all.map(({ refused }) => refused)) } as Some;
}

export function addLatencies(all: readonly (Latency | undefined)[]): Latency {
  const total = LatencyHistogram.empty();
  for (const latency of all)
    if (latency?.histogram !== undefined) total.add(LatencyHistogram.decode(latency.histogram));
  return total.summary();
}

/** The loads follow each other. */
export function addLoads(first: LoadResult, second: LoadResult): LoadResult {
  const both = [first, second];
  return {
    ...second,
    beganAt: first.beganAt,
    firstSecond: first.firstSecond,
    orders: [...first.orders, ...second.orders],
    failedBuyers: [...first.failedBuyers, ...second.failedBuyers],
    turnedAway: first.turnedAway + second.turnedAway,
    seconds: first.seconds + second.seconds,
    sellingMs: first.sellingMs + second.sellingMs,
    counts: addCounts(both.map(({ counts }) => counts)),
    ...byLatency((name) => addLatencies([first[name], second[name]])),
    generatorDelayP99Ms: Math.max(first.generatorDelayP99Ms, second.generatorDelayP99Ms),
    failures: addFailures([...first.failures, ...second.failures]),
    buyerFailures: addFailures([...first.buyerFailures, ...second.buyerFailures]),
    otherRequests: addNumbers(both.map(({ otherRequests }) => otherRequests)),
    shoppers: first.shoppers && second.shoppers && addNumbers([first.shoppers, second.shoppers]),
  };
}
