/** Turns the measured hops of an order into the lines of its diagram. Pure. */
import type { Hop, Journey } from '@seatlog/contracts';
import { journeyTexts as texts } from './journey-texts.ts';

export interface JourneyStep {
  readonly name: string;
  /** In milliseconds since the request arrived. */
  readonly from: number;
  readonly to: number;
  /** Times inside the step at which a broker had the record. */
  readonly marks: readonly number[];
  readonly notes: string;
  /** True if the buyer did not wait for this step. */
  readonly isBackground: boolean;
  /** A capture or a refund, which is always the last line. */
  readonly isAtProvider: boolean;
}

export interface JourneyDiagram {
  readonly steps: readonly JourneyStep[];
  /** When the buyer got a response, or null if unknown. */
  readonly respondedAt: number | null;
  /** When everybody could see the result on the seat map, or null if that is unknown. */
  readonly shownAt: number | null;
  /** Whether the provider has refunded or released the money; null until it has. */
  readonly returned: 'refund' | 'release' | null;
  /** End of the last step. */
  readonly end: number;
  /** Times of the scale. The last one is the end of the diagram, which a step at the provider can exceed. */
  readonly ticks: readonly number[];
}

/** The other hops are marks or notes of these. */
const steps = [
  'lock',
  'payment',
  'publish',
  'response',
  'read',
  'row',
  'outbox',
  'relay',
  'seat-map',
  'seat-free',
  'capture',
  'refund',
  'release',
] as const;
/** These take so much longer that the scale would leave no room for the others. */
const atProvider: ReadonlySet<string> = new Set(steps.slice(-3));
const background: ReadonlySet<string> = new Set(steps.slice(4));

/** The seats of a cancelled event leave the order too, but nobody can buy them. */
export function toDiagram(journey: Journey, isRefund: boolean, isEventCancelled = false): JourneyDiagram {
  const hops = journey.hops.filter(({ what }) => !isEventCancelled || what !== 'seat-free');
  const find = (what: Hop['what']) => hops.find((hop) => hop.what === what);
  const copies = hops.filter(({ what }) => what === 'append' || what === 'replica');
  // The background reacts to the record in the log, so a step with only one time has lasted since then.
  const published = find('committed') ?? find('publish');
  const publishedAt = published === undefined ? 0 : endOf(published);
  const lines = steps.flatMap((what): JourneyStep[] => {
    const hop = find(what);
    if (hop === undefined) return [];
    const to = Math.max(0, endOf(hop));
    const from = Math.max(0, Math.min(hop.from ?? publishedAt, to));
    const marks = what === 'publish' ? copies.map(endOf).filter((at) => at > from && at < to) : [];
    const notes = texts.notes(what, { journey, hop, copies, committed: find('offset-commit'), isRefund });
    return [
      {
        name: texts.steps[what],
        from,
        to,
        marks,
        notes,
        isBackground: background.has(what),
        isAtProvider: atProvider.has(what),
      },
    ];
  });
  // Database and seat map are updated independently of each other.
  const phaseOf = ({ isBackground, isAtProvider }: JourneyStep): number => Number(isBackground) + Number(isAtProvider);
  lines.sort((a, b) => phaseOf(a) - phaseOf(b) || (a.isBackground ? a.to - b.to : 0));
  const response = find('response');
  const shown = find(isRefund ? 'seat-free' : 'seat-map');
  const end = Math.max(0, ...lines.map(({ to }) => to));
  const ownHops = hops.filter(({ what }) => !atProvider.has(what) && what !== 'refund-notice');
  const ownEnd = Math.max(0, ...ownHops.map(endOf));
  return {
    steps: lines,
    respondedAt: response === undefined ? null : endOf(response),
    shownAt: shown === undefined ? null : endOf(shown),
    returned: (['refund', 'release'] as const).find((what) => find(what) !== undefined) ?? null,
    end,
    // If an event is cancelled, only the step at the provider has a duration.
    ticks: ticksUpTo(ownEnd > 0 ? ownEnd : end),
  };
}

function endOf({ to, at, from }: Hop): number {
  return to ?? at ?? from ?? 0;
}

/** Returns four to eight round numbers from 0. There is space for a label between `end` and the last one. */
function ticksUpTo(end: number): readonly number[] {
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(end, 1) / 4));
  const step = [1, 2, 5, 10].map((factor) => factor * magnitude).find((size) => end / size <= 6) ?? 10 * magnitude;
  return Array.from({ length: Math.floor((1.07 * end) / step) + 2 }, (_, index) => index * step);
}
