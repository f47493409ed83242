/** Compares what a user's own service has said with what the test knows itself, and names what it could not check. Pure. */
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { Expectation } from '../../run/verdict.ts';
import type { SeenOrder } from '../observers/order-status.ts';
import { WRONG_REFUSALS } from '../outcomes/failures.ts';
import type { Answers, NewOrders } from './ask-again.ts';
import { counted, nameOf, outsideVerdict, sentence } from './outside-check.ts';
import type { Checked } from './sale-verdict.ts';
import { groupsBehind, type Rest } from './wait-for-rest.ts';

export interface ServiceFacts extends Pick<LoadPlan, 'topic' | 'group'> {
  /** With their last status. */
  readonly orders: readonly SeenOrder[];
  readonly rest: Rest;
  /** Null without a fault. */
  readonly afterFaults: Answers | null;
  /** Null if the test could not send simultaneous requests. */
  readonly races: NewOrders | null;
  /** Whether the workers have read their last records again. Null if no worker was killed. */
  readonly hasReadAgain: boolean | null;
  /** The failed requests by reason. */
  readonly failures: Readonly<Record<string, number>>;
  /** How many buyers have given up after an error. */
  readonly unanswered: number;
  /** Other people may buy the seats of a target. */
  readonly knowsAllBuyers: boolean;
  readonly expectedLoss: Expectation;
}

export function serviceVerdict(facts: ServiceFacts): Checked {
  const { orders, rest, topic, expectedLoss, afterFaults, races } = facts;
  const missingIds = rest.records?.missingIds;
  const quiet = `nothing had moved for ${rest.quietMs / 1000} s`;
  const lossOf = (order: SeenOrder): string | false => {
    if (missingIds) return missingIds.has(order.orderId) && `${nameOf(order)} has no record in ${topic}`;
    const isLost = expectedLoss !== 'none' && order.status === 'PENDING' && !rest.unread;
    return isLost && `${nameOf(order)} was still pending when ${quiet}`;
  };
  const read =
    rest.unread === 0 && missingIds
      ? `, although the topic ${topic} had the records and the group had committed them`
      : '';
  const ofOwnRequests = [
    ...ofAnswers(afterFaults, 'after the faults'),
    ...ofAnswers(races, 'with simultaneous requests'),
  ];
  const checked = outsideVerdict(orders, [...ofIds(facts), ...ofRefusals(facts), ...ofOwnRequests], {
    lossOf,
    expectedLoss,
    seesLog: Boolean(missingIds),
    stillOpen: (open) => sentence(open, `had no decision when ${quiet}${read}`).join(''),
    rivals: ownOrders(facts).filter(({ isOfRepeat }) => !isOfRepeat),
  });
  return {
    ...checked,
    violations: [...checked.violations, ...ofLog(facts, checked.lostOrderIds?.size ?? 0)],
    unchecked: uncheckedOf(facts),
  };
}

/** The orders that the check itself has placed. */
function ownOrders({ afterFaults, races }: ServiceFacts): SeenOrder[] {
  return [afterFaults, races].flatMap((answers) => answers?.orders ?? []);
}

function ofIds(facts: ServiceFacts): string[] {
  const all = [...facts.orders, ...ownOrders(facts)];
  const firstBuyers = new Map<string, string>();
  const ofOthers = all.filter(({ orderId, userId }) => firstBuyers.getOrInsert(orderId, userId) !== userId);
  const ofRepeats = all.filter(({ isOfRepeat }) => isOfRepeat);
  return [
    ...sentence(ofRepeats, 'came from repeating a request, whose key already had an order with another id'),
    ...sentence(ofOthers, "got the id of another buyer's order"),
  ];
}

function ofRefusals({ failures, knowsAllBuyers }: ServiceFacts): string[] {
  const { repeat, ...ofFreeSeats } = WRONG_REFUSALS;
  return [repeat, ...(knowsAllBuyers ? Object.values(ofFreeSeats) : [])].flatMap(({ reason, explanation }) =>
    failures[reason] ? `In ${counted(failures[reason], 'case')}, ${explanation}.` : [],
  );
}

function ofAnswers(answers: NewOrders | null, when: string): string[] {
  const { orders = [], failures = [] } = answers ?? {};
  const undecided = orders.filter(({ status, isOfRepeat }) => !isOfRepeat && !/CONFIRMED|REJECTED/.test(status));
  return [
    ...[...Map.groupBy(failures, ({ cause }) => cause.explanation)].map(
      ([explanation, { length }]) => `${counted(length, 'request')} came ${when}, and failed because ${explanation}.`,
    ),
    ...sentence(undecided, `came ${when}, and got no decision`),
  ];
}

function ofLog({ rest, orders, topic, group, afterFaults }: ServiceFacts, lost: number): string[] {
  const { records, unread, quietMs } = rest;
  const isShort = records !== null && records.missingIds === null && records.missing > lost;
  const behind = [...(unread ? [{ id: group, unread }] : []), ...groupsBehind(rest, afterFaults !== null)];
  return [
    ...(isShort
      ? [`${topic} has ${counted(records.count, 'record')} for ${counted(orders.length, 'accepted order')}.`]
      : []),
    ...behind.map(
      (one) => `The group ${one.id} left ${counted(one.unread ?? 0, 'record')} uncommitted for ${quietMs / 1000} s.`,
    ),
  ];
}

function uncheckedOf({ rest, topic, unanswered, afterFaults, races, hasReadAgain }: ServiceFacts): string[] {
  const { records, unread, otherGroups } = rest;
  const behind = groupsBehind(rest, afterFaults !== null);
  const idle = (otherGroups ?? []).filter((one) => one.unread !== 0 && !behind.includes(one));
  const needs = otherGroups === null ? ', and BROKERS for a target' : '';
  return [
    records === null && `whether the log has each accepted order. That needs "topic"${needs}`,
    records?.missingIds === null &&
      `which orders ${topic} has. Its records were only counted, because none contains a key, a buyer or a long id`,
    unread === null && `whether the workers have read each record. That needs "topic" and "group"${needs}`,
    ...idle.map(({ id }) => `the work of the group ${id}, which has not committed all of its records`),
    afterFaults?.hasRepeated === false && 'whether a key still gets its first order after Redis has lost its data',
    races === null &&
      'simultaneous requests for one seat, or with one key. That needs "service", and seats that stay free',
    hasReadAgain === false &&
      'whether a record that is read twice does harm. That needs "topic", and workers in "group" that commit it again',
    unanswered > 0 && `whether an order was stored for ${counted(unanswered, 'buyer')} who got an error and no id`,
    `what the database holds, ${otherGroups === null ? 'other consumers' : 'consumers without a group'}, a crash at any other moment, and a key that is reused for another order. The test sees an order only through status()`,
  ].flatMap((what) => (what ? `Not checked: ${what}.` : []));
}
