/** Every accepted order gets a decision, a confirmation lasts, and no seat is confirmed for two buyers. */
import type { SeenOrder } from '../observers/order-status.ts';
import { hasEnded, nameOf, outsideVerdict, sentence } from '../verdict/outside-check.ts';
import { type Checked, expectedLoss } from '../verdict/sale-verdict.ts';
import { type Findings, idsOf, type Service } from './check.ts';
import type { Rest } from './wait-for-rest.ts';

/** The trial polls the orders of the sale. The checks wait for their own orders. */
export function undecided({ sale }: Service): Findings {
  return { open: idsOf(sale.orders.filter((order) => !hasEnded(order))) };
}

/** `seesLog` says that the test has found the record of each order that is not lost. */
export function judgeDecisions(
  { sale, settings, topic, group }: Service,
  { lost, quietMs }: Rest,
  { seesLog, hasUnread }: { readonly seesLog: boolean; readonly hasUnread: boolean },
): Checked {
  const mayLose = expectedLoss(settings) !== 'none';
  const quiet = `nothing had moved for ${quietMs / 1000} s`;
  const lossOf = (order: SeenOrder): string | false =>
    lost.get(order.orderId) ??
    (!seesLog &&
      mayLose &&
      order.status === 'PENDING' &&
      !hasUnread &&
      `${nameOf(order)} was still pending when ${quiet}`);
  const isRead = seesLog && group !== undefined && !hasUnread;
  const although = isRead ? `, although the topic ${topic} had the records and the group had committed them` : '';
  return outsideVerdict(sale.orders, [], {
    lossOf,
    expectedLoss: mayLose ? 'possible' : 'none',
    seesLog,
    stillOpen: (open) => sentence(open, `had no decision when ${quiet}${although}`).join(''),
    rivals: sale.ownOrders.filter(({ isOfRepeat }) => !isOfRepeat),
  });
}
