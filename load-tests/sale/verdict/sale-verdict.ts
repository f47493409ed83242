/** Turns the audit of a sale into a verdict. Pure. */
import { isLive, OUTCOME_UNKNOWN } from '@seatlog/booking';
import { audit, type AuditFacts, type Rule, type Violation } from '@seatlog/audit';
import type { Settings } from '../../run/plan/settings.ts';
import type { FaultRecord, Measurement } from '../../run/run-folder/attempt.ts';
import { expectedOutcome } from '../../faults/checks/expected-outcome.ts';
import { type Expectation, MAX_EXAMPLES, type Outcome, type VerdictName } from '../../run/verdict.ts';
import type { NamedFault } from '../../faults/index.ts';
import { lateOrdersInStores } from '../outcomes/late-orders.ts';
import { saleFaults, victimOf } from '../faults/sale-faults.ts';
import type { Venue } from '../venue.ts';

/** The result of a check of a sale. */
export interface Checked extends Pick<Measurement, 'verdict' | 'violations' | 'unchecked' | 'check' | 'unfinished'> {
  readonly lostOrderIds?: ReadonlySet<string> | undefined;
  readonly figures?: Measurement['figures'];
}

type Damage = Exclude<VerdictName, 'undecided'>;

const damageRules: Readonly<Record<Damage, readonly Rule[]>> = {
  lost: ['accepted-lost', 'accepted-not-in-log', 'cancellation-lost'],
  duplicated: ['row-duplicated', 'refund-duplicated', 'key-with-two-orders'],
  reordered: ['order-swapped', 'epoch-not-rising'],
  oversold: ['double-sold'],
};

/** These rules report work that is not done yet, so they say nothing while orders wait for a worker. */
const rulesOfIdleShop: readonly Rule[] = [
  'order-waiting',
  'order-unfinished',
  'lag',
  'outbox-not-empty',
  'refund-missing',
  'refund-notice-missing',
  'payment-unaccounted',
  'money-differs',
  'authorization-open',
  'redis-differs',
];

const faultsOfBrokers = (settings: Settings): NamedFault[] =>
  saleFaults(settings)
    .filter((fault) => victimOf(fault) === 'broker')
    .map((each) => (each.type === 'broker' ? each.fault : { type: 'kill-leader', amount: 0 }));

export const expectedLoss = (settings: Settings): Expectation =>
  settings.mode === 'async' ? expectedOutcome(settings, faultsOfBrokers(settings)).lost : 'none';

function expectations(settings: Settings): Readonly<Record<Damage, Expectation>> {
  const faults = faultsOfBrokers(settings);
  const splitsSeats = settings.key === 'user' || faults.some(({ type }) => type === 'add-partitions');
  return {
    // Never certain, because the event may be sold out before the fault.
    lost: expectedLoss(settings) === 'none' ? 'none' : 'possible',
    duplicated: 'none',
    reordered: splitsSeats || (settings.acks !== 'all' && faults.length > 0) ? 'possible' : 'none',
    oversold: settings.guards !== 'none' ? 'none' : settings.profile === 'hot-seat' ? 'certain' : 'possible',
  };
}

/** With mode=sync, no order is meant to be in the log. */
const rulesOfLog: readonly Rule[] = ['accepted-not-in-log', 'row-without-event'];

/** Returns the rules that do not apply to a sale with these settings. */
function suspendedRules({ mode, guards }: Settings, lost: Expectation): readonly Rule[] {
  const rules: Rule[] = [];
  if (mode === 'sync') rules.push(...rulesOfLog);
  if (guards !== 'all') rules.push('redis-differs');
  // The ledger of the simulated payment provider is a topic, so it loses records as well.
  if (lost !== 'none') rules.push('payment-unaccounted');
  return rules;
}

/** An order is lost if it was accepted and the log does not have it. With mode=sync, the database takes the log's place. */
export function saleVerdict(facts: AuditFacts, settings: Settings): Checked {
  const expected = expectations(settings);
  const { violations } = audit(facts);
  const waiting = new Set(violations.flatMap(({ rule, ids }) => (rule === 'order-waiting' ? (ids[0] ?? []) : [])));
  const suspended = [...suspendedRules(settings, expected.lost), ...(waiting.size > 0 ? rulesOfIdleShop : [])];
  const waitsForOperator = waitsForOperatorIn(facts);
  const found = violations.filter((one) => !suspended.includes(one.rule) && !waitsForOperator(one));
  const lacksOnlyRow = lacksOnlyRowIn(facts);
  const isDamage = (one: Violation, damage: Damage): boolean =>
    damageRules[damage].includes(one.rule) && !lacksOnlyRow(one);
  const outcomes = (facts.journal ?? []).flatMap((entry) => (entry.request === 'reserve' ? entry.outcome : []));
  const acceptedAfterLeaving = lateOrdersInStores(facts).size;
  const examined = outcomes.filter(({ type }) => type === 'accepted').length + acceptedAfterLeaving;
  const outcomeOf = (damage: Damage): Outcome => {
    const own = found.filter((one) => isDamage(one, damage));
    // The first id is the order or the seat, which several rules may report.
    const count = new Set(own.map(({ ids }) => ids[0])).size;
    return {
      found: count,
      examined,
      expected: expected[damage],
      examples: own.slice(0, MAX_EXAMPLES).map(({ message }) => message),
    };
  };
  const damages = Object.keys(damageRules) as Damage[];
  const others = found.filter((one) => !damages.some((damage) => isDamage(one, damage)));
  const lostOrderIds = new Set(found.flatMap((one) => (isDamage(one, 'lost') ? (one.ids[0] ?? []) : [])));
  return {
    check: 'full',
    lostOrderIds,
    figures: { acceptedAfterLeaving },
    unfinished: { waiting: waiting.size, notConfirmed: 0 },
    verdict: Object.fromEntries(damages.map((damage) => [damage, outcomeOf(damage)])),
    violations: [...(waiting.size > 0 ? [waitingSentence(waiting.size)] : []), ...otherViolations(others)],
  };
}

function waitingSentence(count: number): string {
  return `${count} ${count === 1 ? 'order is' : 'orders are'} in the log and still waiting for a worker.`;
}

/** The shop is right to leave a refund with an unknown outcome to an operator (P4), and a test has none. */
function waitsForOperatorIn({ database: { payments = [] } }: AuditFacts): (violation: Violation) => boolean {
  const waiting = payments.filter(({ refunds = [] }) => refunds.some(({ failure }) => failure === OUTCOME_UNKNOWN));
  const references = new Set(waiting.map(({ reference }) => reference));
  return ({ rule, ids }) => rule === 'money-differs' && references.has(ids[0] ?? '');
}

/** A worker has read such an order without storing it. That fails the audit, but the log can restore the order. */
function lacksOnlyRowIn({ log }: AuditFacts): (violation: Violation) => boolean {
  const logged = new Set(log.reservationEvents.flatMap(({ value }) => [value.orderId, value.reservationId]));
  return ({ rule, ids }) => rule === 'accepted-lost' && ids.every((id) => logged.has(id));
}

function otherViolations(found: readonly Violation[]): readonly string[] {
  return [...Map.groupBy(found, ({ rule }) => rule)].map(
    ([rule, [first, ...others]]) =>
      `${rule}: ${first?.message}${others.length > 0 ? `, and ${others.length} more` : ''}`,
  );
}

/** Counts only what belongs to the seats of the measurement. */
export function saleFigures({ database, log }: AuditFacts, venue: Venue) {
  const seatIds = new Set(venue.seatIds);
  const isOwn = ({ seatId }: { readonly seatId: string }): boolean => seatIds.has(seatId);
  const orders = database.orders.filter(({ seats }) => seats.some(isOwn));
  const rows = database.reservations.filter(isOwn);
  const ended = new Set(rows.filter((row) => !isLive(row)).map(({ reservationId }) => reservationId));
  const events = log.reservationEvents.filter(({ value }) => isOwn(value));
  const bySeat = [...Map.groupBy(events, ({ value }) => value.seatId).values()];
  const messages = log.refundEvents.filter(({ value }) => isOwn(value));
  return {
    seatsSold: new Set(rows.filter(isLive).map(({ seatId }) => seatId)).size,
    lateRejections: orders.filter(({ status }) => status === 'REJECTED').length,
    seatsInSeveralPartitions: bySeat.filter((own) => new Set(own.map(({ partition }) => partition)).size > 1).length,
    refundsDue: ended.size,
    repeatedMessages: messages.length - new Set(messages.map(({ value }) => value.refundId)).size,
    refundsPaid: database.refunds.filter(({ reservationId }) => ended.has(reservationId)).length,
  };
}

/** A fault that must lose orders with these settings, and lost none, has not put the sale to the test. */
export function withEffect(fault: FaultRecord, settings: Settings, lost: number): FaultRecord {
  if (lost > 0 || fault.noEffect !== undefined || expectedLoss(settings) !== 'certain') return fault;
  const replicas = `acks=${settings.acks} and min.insync.replicas=${settings['min-isr']}`;
  return { ...fault, noEffect: `it is meant to lose orders with ${replicas}, and lost none` };
}
