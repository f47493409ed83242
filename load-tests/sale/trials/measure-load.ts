/** Turns what the generator has counted into a measurement, and adds up the steps of a search or the shards of a test. Pure. */
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import type { Latency, Measurement } from '../../run/run-folder/attempt.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { type Ending, measureOutcomes, type Outcomes } from '../outcomes/buyer-outcomes.ts';
import { listFailures } from '../outcomes/failures.ts';
import { measureSpike } from '../outcomes/spike.ts';

export type LoadMeasurement = Omit<Measurement, 'verdict' | 'violations'> & Outcomes;

export function measureLoad(load: LoadResult, ending: Omit<Ending, 'beganAt' | 'sellingMs'>): LoadMeasurement {
  const { seconds, beganAt, sellingMs, connectionLimit, generatorDelayP99Ms } = load;
  // The time of a single order is a latency, and no rate.
  const isSoldOut = Boolean(load.figures['soldOutBuyers']) && load.counts.acked > 1;
  const outcomes = measureOutcomes(load, { ...ending, beganAt, sellingMs, isSoldOut });
  // If a buyer got no response, only an audit of the stores knows this figure.
  const late = load.counts.undecided === 0 && { acceptedAfterLeaving: 0 };
  const { spike, figures } = load.spike ? measureSpike(load.spike, load.orders, ending.decisions, beganAt) : {};
  return {
    ...outcomes,
    ...(spike && { spike }),
    seconds,
    counts: { ...load.counts, delivered: ending.decisions.size },
    figures: {
      sellingMs,
      connectionLimit,
      ...late,
      ...load.figures,
      ...load.fans?.figures,
      ...figures,
      ...outcomes.figures,
    },
    failures: listFailures(load.failures, load.explanations),
    generatorDelayP99Ms,
  };
}

export function addNumbers<Name extends string>(...all: Readonly<Record<Name, number>>[]): Record<Name, number> {
  const total = new Map<string, number>();
  for (const [name, value] of all.flatMap((one) => Object.entries<number>(one)))
    total.set(name, (total.get(name) ?? 0) + value);
  return Object.fromEntries(total) as Record<Name, number>;
}

/** A decoded histogram cannot grow beyond its own range, so both go into a new one. */
function addLatencies(...all: Latency[]): Latency {
  const total = LatencyHistogram.empty();
  for (const { histogram = '' } of all) total.add(LatencyHistogram.decode(histogram));
  return total.summary();
}

/** The times are those of loads that follow each other. */
export function addLoads(first: LoadResult, second: LoadResult): LoadResult {
  const refused = addNumbers(first.counts.refused, second.counts.refused);
  return {
    ...second,
    beganAt: first.beganAt,
    firstSecond: first.firstSecond,
    orders: [...first.orders, ...second.orders],
    failedBuyers: [...first.failedBuyers, ...second.failedBuyers],
    waitingSince: { ...first.waitingSince, ...second.waitingSince },
    turnedAway: first.turnedAway + second.turnedAway,
    seconds: first.seconds + second.seconds,
    sellingMs: first.sellingMs + second.sellingMs,
    counts: { ...addNumbers({ ...first.counts, refused: 0 }, { ...second.counts, refused: 0 }), refused },
    fromSchedule: addLatencies(first.fromSchedule, second.fromSchedule),
    spike: first.spike &&
      second.spike && {
        seats: first.spike.seats + second.spike.seats,
        unsoldSeats: first.spike.unsoldSeats + second.spike.unsoldSeats,
        buyersByRequests: addNumbers(first.spike.buyersByRequests, second.spike.buyersByRequests),
        toRefusal: addLatencies(first.spike.toRefusal, second.spike.toRefusal),
      },
    generatorDelayP99Ms: Math.max(first.generatorDelayP99Ms, second.generatorDelayP99Ms),
    failures: addNumbers(first.failures, second.failures),
    explanations: { ...second.explanations, ...first.explanations },
    figures: addNumbers(first.figures, second.figures),
  };
}
