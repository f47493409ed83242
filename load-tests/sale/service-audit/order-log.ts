/** The topic of the orders has a record of each accepted order. */
import { plural } from '../../run/statistics/numbers.ts';
import { nameOf, sentence } from '../verdict/outside-check.ts';
import { type Findings, idsOf, type Service } from './check.ts';
import { followTopic, searchFor } from './topic-records.ts';

export class OrderLog {
  readonly #service: Service;
  readonly #read: ReturnType<typeof followTopic> | null;
  readonly #seenBuyers = new Set<string>();
  #count = 0;

  constructor(service: Service) {
    const { log, topic } = service;
    this.#service = service;
    this.#read = log && topic !== undefined ? followTopic(log, topic) : null;
  }

  /** False if the test cannot read the records, or can only count them. */
  get namesOrders(): boolean {
    return this.#read !== null && (this.#count === 0 || this.#seenBuyers.size > 0);
  }

  readonly watch = async (): Promise<Findings> => {
    const { sale, topic, log } = this.#service;
    const needs = log === null ? ', and BROKERS for a target' : '';
    if (this.#read === null)
      return { unchecked: [`whether the log has each accepted order. That needs "topic"${needs}`] };
    const records = await this.#read();
    const buyersIn = searchFor(records.length > 0 ? sale.buyers : []);
    this.#count += records.length;
    for (const { text } of records) for (const { name } of buyersIn(text)) this.#seenBuyers.add(name);
    if (!this.namesOrders) return this.#byCount();
    const isMissing = ({ userId }: { readonly userId: string }): boolean => !this.#seenBuyers.has(userId);
    const lost = sale.orders.filter(isMissing);
    return {
      lost: new Map(lost.map((order) => [order.orderId, `${nameOf(order)} has no record in ${topic}`])),
      violations: sentence(sale.ownOrders.filter(isMissing), `came after the sale, and got no record in ${topic}`),
      open: idsOf(sale.allOrders.filter(isMissing)),
    };
  };

  #byCount(): Findings {
    const { sale, topic } = this.#service;
    const { length } = sale.allOrders;
    const isShort = this.#count < length;
    return {
      violations: isShort
        ? [`${topic} has ${plural(this.#count, 'record')} for ${plural(length, 'accepted order')}.`]
        : [],
      unchecked: [
        `which orders ${topic} has. Its records were only counted, because none contains a key, a buyer or a long id`,
      ],
      open: isShort ? [`${length - this.#count} records`] : [],
    };
  }
}
