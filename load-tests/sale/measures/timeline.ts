/** Lists what happened during a sale, in the order of time. Pure. */
import type { SaleEvent } from '../../run/run-folder/sale-facts.ts';
import { stallsOf, waitsOf } from '../outcomes/confirmations.ts';
import { type BrokerOutage, lengthOf, type Span } from './broker-outages.ts';
import type { MeasuredSale, SeenEvent } from './measured-sale.ts';

/** The figure `stallMs` also counts shorter ones. */
const MIN_STALL_MS = 1000;
/** The relay and the fulfilment service poll, so captures have longer pauses than decisions. */
const MIN_CAPTURE_STALL_MS = 3000;
const MAX_STALLS = 5;

export function timelineOf(sale: MeasuredSale): SaleEvent[] {
  const { beganAt, observedUntil, events = [], outages = [] } = sale;
  const sinceStart = (at: number): number => Math.round(Math.max(0, Math.min(at, observedUntil) - beganAt));
  return [...events, ...outages.map((outage) => outageEvent(outage, sale)), ...shrunkIsrs(sale), ...stalls(sale)]
    .filter(({ from, to = from }) => to >= beganAt && from <= observedUntil)
    .sort((a, b) => a.from - b.from)
    .map(({ from, to, ...event }) => ({
      ...event,
      fromMs: sinceStart(from),
      toMs: to === undefined ? null : sinceStart(to),
    }));
}

const settingOf = (name: string, value: number | undefined): string | undefined =>
  value === undefined ? undefined : `${name}=${value}`;
const minIsrOf = (sale: MeasuredSale): string | undefined => settingOf('min.insync.replicas', sale.minInsyncReplicas);

function outageEvent({ type, from, to, brokers, didRespond }: BrokerOutage, sale: MeasuredSale): SeenEvent {
  const names = new Intl.ListFormat('en-GB').format(brokers.toSorted((a, b) => a - b).map((id) => `broker-${id}`));
  if (type === 'few-replicas') {
    const text = `Too few in-sync replicas responded to the test${names && `, and ${names} did not`}.`;
    return { type, from, to, text, setting: minIsrOf(sale) };
  }
  if (type === 'stuck-followers')
    return { type: 'replication', from, to, text: `Replicas on ${names} lacked records, and got no new ones.` };
  const partitions = names ? `Partitions of ${names}` : 'Partitions';
  const state = didRespond ? 'were not replicated' : 'had no leader that responded to the test';
  const text = `${partitions} ${state}.${type === 'failover' ? ' Then their leader changed.' : ''}`;
  return { type: 'no-leader', from, to, text, setting: settingOf('broker.session.timeout.ms', sale.sessionTimeoutMs) };
}

/** One event for each time in which the smallest ISR kept a size below the number of replicas. */
function shrunkIsrs(sale: MeasuredSale): SeenEvent[] {
  const { states = [], observedUntil } = sale;
  const changes = states
    .map(({ at, partitions }) => {
      const [smallest] = partitions.toSorted((a, b) => a.isr.length - b.isr.length);
      const { isr = [], replicas = 0 } = smallest ?? {};
      return { at, text: isr.length < replicas ? `The smallest ISR had ${isr.length} of ${replicas} replicas.` : '' };
    })
    .filter(({ text }, index, all) => text !== all[index - 1]?.text);
  return changes.flatMap(({ at: from, text }, index): SeenEvent[] => {
    const to = changes[index + 1]?.at ?? observedUntil;
    return text === '' ? [] : [{ type: 'replication', from, to, text, setting: minIsrOf(sale) }];
  });
}

const longestFirst = (spans: readonly Span[]): Span[] => spans.toSorted((a, b) => lengthOf(b) - lengthOf(a));

/** The times in which confirmed orders waited and no payment was captured, the longest first. */
export function captureStallsOf({ orders, decisions, captureMs }: MeasuredSale): Span[] {
  const waits = orders.flatMap(({ orderId }) => {
    const [from, ms] = [decisions.get(orderId)?.at, captureMs?.get(orderId)];
    return from === undefined || ms === undefined ? [] : { from, to: from + ms, isDecided: true };
  });
  return longestFirst(stallsOf(waits));
}

function stalls(sale: MeasuredSale): SeenEvent[] {
  const eventsOf = (spans: readonly Span[], minMs: number, type: SeenEvent['type'], text: string): SeenEvent[] =>
    spans.slice(0, MAX_STALLS).flatMap((span) => (lengthOf(span) < minMs ? [] : { ...span, type, text }));
  const ofDecisions = longestFirst(stallsOf(waitsOf(sale.orders, sale.decisions, sale)));
  return [
    ...eventsOf(ofDecisions, MIN_STALL_MS, 'stall', 'Accepted orders waited, and none was decided.'),
    ...eventsOf(
      captureStallsOf(sale),
      MIN_CAPTURE_STALL_MS,
      'capture',
      'Confirmed orders waited, and no payment was captured.',
    ),
  ];
}
