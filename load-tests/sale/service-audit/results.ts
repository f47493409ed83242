/**
 * The transactional outbox: the topic of the results has a record of each decided order, and no record announces what the
 * service has not stored.
 */
import { plural } from '../../run/statistics/numbers.ts';
import type { SeenOrder } from '../observers/order-status.ts';
import { hasEnded, nameOf, sentence } from '../verdict/outside-check.ts';
import { expectedLoss } from '../verdict/sale-verdict.ts';
import { aboutBuyers, type Earlier, type Findings, idsOf, type Service } from './check.ts';
import { type Buyer, storyOf } from './sale.ts';
import { followTopic, searchFor } from './topic-records.ts';

/** A status in any spelling, such as `OrderConfirmed`. The name of a field in JSON, such as `confirmedAt`, is no status. */
const STATUS = /(?<!un)(confirmed|rejected|declined|cancell?ed)(?!\w*\\*"\s*:)/gi;
const CARD = /pm_\w+/g;

/** Services name the endings without a ticket differently, so the test tells only these two apart. */
type Outcome = 'ticket' | 'no ticket';

interface Announcement {
  readonly place: string;
  /** In small letters. */
  readonly statuses: readonly string[];
  readonly buyers: readonly string[];
}

export function statusesIn(text: string): string[] {
  return (text.replaceAll(CARD, '').match(STATUS) ?? []).map((word) => word.toLowerCase());
}

const outcomeOf = (status: string): Outcome => (status.toLowerCase() === 'confirmed' ? 'ticket' : 'no ticket');

/** Whether the buyer has had this outcome at some time. */
function hasHad({ orders, purchases }: Buyer, outcome: Outcome): boolean {
  if (purchases.some(({ response }) => response === 'none') || orders.some(({ status }) => status === 'UNKNOWN'))
    return true;
  if (outcome === 'ticket') return orders.some(({ status, wasConfirmed }) => wasConfirmed ?? status === 'CANCELLED');
  const isRefused = purchases.some(({ response }) => response !== 'accepted');
  return isRefused || orders.some((order) => hasEnded(order) && order.status !== 'CONFIRMED');
}

export class Results {
  readonly #service: Service;
  readonly #read: ReturnType<typeof followTopic> | null;
  readonly #announcements: Announcement[] = [];
  #count = 0;

  constructor(service: Service) {
    const { log, resultsTopic } = service;
    this.#service = service;
    this.#read = log && resultsTopic !== undefined ? followTopic(log, resultsTopic) : null;
  }

  /** Reads the new records, and returns all that name a buyer. */
  async read(): Promise<readonly Announcement[]> {
    const records = (await this.#read?.()) ?? [];
    const buyersIn = searchFor(records.length > 0 ? this.#service.sale.buyers : []);
    this.#count += records.length;
    for (const { place, text } of records) {
      const buyers = Array.from(buyersIn(text), ({ name }) => name);
      if (buyers.length > 0) this.#announcements.push({ place, statuses: statusesIn(text), buyers });
    }
    return this.#announcements;
  }

  readonly watch = async ({ lost }: Earlier): Promise<Findings> => {
    const { sale, resultsTopic: topic, settings } = this.#service;
    if (this.#read === null)
      return { unchecked: ['the outbox, and what the service publishes. That needs "results-topic"'] };
    await this.read();
    const decided = sale.allOrders.filter((order) => hasEnded(order) && !lost.has(order.orderId));
    if (this.#announcements.length === 0 && this.#count >= Math.max(1, decided.length))
      return {
        unchecked: [
          `which orders ${topic} has. Its records were only counted, because none contains a key, a buyer or a long id`,
        ],
      };
    // A record may be newer than the last reading of its order.
    await sale.refresh(this.#unfounded(lost).flatMap(({ buyer }) => buyer.orders));
    const unfounded = this.#unfounded(lost);
    const byBuyer = Map.groupBy(
      this.#announcements.flatMap(({ buyers, statuses }) => buyers.map((name) => ({ name, statuses }))),
      ({ name }) => name,
    );
    const isAnnounced = ({ userId, status }: SeenOrder): boolean =>
      byBuyer.get(userId)?.some(({ statuses }) => statuses.map(outcomeOf).includes(outcomeOf(status))) ?? false;
    const { vague = [], missing = [] } = Object.groupBy(
      decided.filter((order) => !isAnnounced(order)),
      ({ userId }) => (byBuyer.get(userId)?.some(({ statuses }) => statuses.length === 0) ? 'vague' : 'missing'),
    );
    const clauseOf = (order: SeenOrder): string =>
      `${nameOf(order)} is ${order.status.toLowerCase()}, but no record in ${topic} says so`;
    // Where the brokers may lose a record, a missing result is a part of that loss.
    const mayLose = expectedLoss(settings) !== 'none';
    const cases = unfounded.map(
      ({ buyer, record }) => `${storyOf(buyer)}, but ${record.place} says "${record.statuses.join('" and "')}"`,
    );
    return {
      lost: new Map(mayLose ? missing.map((order) => [order.orderId, clauseOf(order)]) : []),
      violations: [
        ...sentence(mayLose ? [] : missing, `had a decision that was not published to ${topic}`, clauseOf),
        ...aboutBuyers(cases, `had a record in ${topic} that announces what the service has not stored`),
      ],
      unchecked: [
        vague.length > 0 &&
          `what ${topic} announces for ${plural(vague.length, 'order')}, whose records contain no status`,
      ],
      open: [...idsOf(missing), ...unfounded.map(({ buyer }) => buyer.name)],
    };
  };

  /** One for each buyer. A record may name several buyers or statuses, so one pair that fits is enough. */
  #unfounded(lost: Earlier['lost']): { readonly buyer: Buyer; readonly record: Announcement }[] {
    const byName = new Map(this.#service.sale.buyers.map((buyer) => [buyer.name, buyer]));
    const found = new Map<Buyer, Announcement>();
    for (const record of this.#announcements) {
      const buyers = record.buyers.flatMap((name) => byName.get(name) ?? []);
      const fits = (buyer: Buyer): boolean =>
        buyer.orders.some(({ orderId }) => lost.has(orderId)) ||
        record.statuses.some((status) => hasHad(buyer, outcomeOf(status)));
      if (buyers[0] && record.statuses.length > 0 && !buyers.some(fits)) found.getOrInsert(buyers[0], record);
    }
    return Array.from(found, ([buyer, record]) => ({ buyer, record }));
  }
}
