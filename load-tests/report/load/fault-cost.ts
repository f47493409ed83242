/** Tells the pauses that a fault has cost from those that the sale would have had anyway. Pure. */
import type { Attempt } from '../../run/run-folder/attempt.ts';
import type { FaultSpan, SaleEvent } from '../../run/run-folder/sale-facts.ts';
import { formatMs } from '../labels.ts';

type Span = Pick<SaleEvent, 'fromMs' | 'toMs'>;

/** A pause that began this close to a fault cannot be told from one that began with it. */
const MARGIN_MS = 1000;
/** Workers decide in batches, so every sale has shorter pauses between its tickets. */
const MIN_TICKET_PAUSE_MS = 500;
/** Without a fault, shorter pauses are only in the timeline. */
const MIN_NAMED_PAUSE_MS = 3000;
/** The services that capture payments poll, so shorter pauses are usual. */
const MIN_CAPTURE_PAUSE_MS = 3000;

/** Captures give way to a rush of orders by themselves, so only a fault of one of their own processes is charged. */
const OF_CAPTURES = /relay|fulfilment|provider|payment-simulator/;
/** What each of these processes serves. No order waits for them. */
const BYSTANDERS: Readonly<Record<string, string>> = {
  'seat-projector': 'the live seat map',
  'event-statistics': 'the sales figures',
  console: 'the console',
};

const endOf = ({ fromMs, toMs }: Span): number => toMs ?? fromMs;
const lengthOf = (span: Span): number => endOf(span) - span.fromMs;
const longestFirst = (spans: readonly Span[]): Span[] => spans.toSorted((a, b) => lengthOf(b) - lengthOf(a));
const servedBy = ({ name }: FaultSpan): string | undefined => BYSTANDERS[name.split(':')[1] ?? ''];
const capturePausesOf = ({ timeline = [] }: Attempt): Span[] => timeline.filter(({ type }) => type === 'capture');

/** A step without an end lasts for the rest of the test. */
export const stepsOf = ({ fault }: Attempt): readonly FaultSpan[] =>
  fault ? (fault.spans ?? [{ name: fault.name, fromMs: fault.atMs, toMs: null }]) : [];

/** The longest pause that met a fault, if it stands out from the others. Of one that began earlier, only the rest counts. */
function ticketCostMs(attempt: Attempt): number {
  const { ticketGaps, figures } = attempt;
  const steps = stepsOf(attempt).filter((step) => servedBy(step) === undefined);
  if (steps.length === 0) return 0;
  if (ticketGaps === undefined) return figures['noTicketMs'] ?? 0;
  const costOf = (gap: Span): number => {
    const step = steps.find(({ fromMs, toMs }) => endOf(gap) > fromMs && gap.fromMs < (toMs ?? Infinity) + MARGIN_MS);
    return step ? endOf(gap) - (gap.fromMs < step.fromMs - MARGIN_MS ? step.fromMs : gap.fromMs) : 0;
  };
  const costMs = Math.max(0, ...ticketGaps.map(costOf));
  // The longest of the others can be an exception, such as the start of the sale.
  const [, ordinary] = longestFirst(ticketGaps.filter((gap) => costOf(gap) === 0));
  return costMs >= Math.max(MIN_TICKET_PAUSE_MS, ordinary ? 2 * lengthOf(ordinary) : 0) ? costMs : 0;
}

/** The longest time without a capture during which one of their processes was away. */
function captureCostMs(attempt: Attempt): number {
  const steps = stepsOf(attempt).filter(({ name }) => OF_CAPTURES.test(name));
  const overlaps = capturePausesOf(attempt).flatMap((pause) =>
    steps.map(({ fromMs, toMs }) => Math.min(endOf(pause), toMs ?? Infinity) - Math.max(pause.fromMs, fromMs)),
  );
  return Math.max(0, ...overlaps.filter((ms) => ms >= MIN_CAPTURE_PAUSE_MS));
}

/** Returns phrases such as "no ticket for 5 s". */
export function faultCosts(attempt: Attempt): string[] {
  const [ticketMs, captureMs] = [ticketCostMs(attempt), captureCostMs(attempt)];
  const isMeasured = attempt.figures['noTicketMs'] !== undefined;
  const unseen = new Set(stepsOf(attempt).flatMap((step) => servedBy(step) ?? []));
  return [
    ...(isMeasured ? [ticketMs > 0 ? `no ticket for ${formatMs(ticketMs)}` : 'no unusual pause between tickets'] : []),
    ...(captureMs > 0 ? [`no capture of a payment for ${formatMs(captureMs)}`] : []),
    ...unseen.values().map((what) => `an outage of ${what}, which the test does not measure`),
  ];
}

/** Returns a sentence for each long pause that `faultCosts` does not name. */
export function otherPauses(attempt: Attempt): string[] {
  const { fault, steps, ticketGaps = [], figures } = attempt;
  const sentence = ([pause]: readonly Span[], what: string, minMs: number, chargedMs: number): string[] => {
    if (pause === undefined || lengthOf(pause) < Math.max(minMs, chargedMs + MARGIN_MS)) return [];
    const remark = fault && chargedMs === 0 ? ' That does not count as a cost of the fault.' : '';
    const from = `From second ${Math.round(pause.fromMs / 1000)}`;
    return [`${from}, there was no ${what} for ${formatMs(lengthOf(pause))}.${remark}`];
  };
  // Captures also pause while no order is confirmed, which is no pause of their own.
  const minCaptureMs = Math.max(MIN_CAPTURE_PAUSE_MS, 1.5 * (figures['noTicketMs'] ?? 0));
  return [
    ...sentence(steps ? [] : longestFirst(ticketGaps), 'ticket', fault ? 0 : MIN_NAMED_PAUSE_MS, ticketCostMs(attempt)),
    ...sentence(longestFirst(capturePausesOf(attempt)), 'capture of a payment', minCaptureMs, captureCostMs(attempt)),
  ];
}
