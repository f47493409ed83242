/** Audits a sale with nothing but what its driver has reported. Pure. */
import { type Expectation, MAX_EXAMPLES, type Outcome } from '../../../engine/verdict.ts';
import type { DrivenOrder } from '../buyers/status-watcher.ts';
import type { Checked } from './sale-verdict.ts';

export interface AuditedSale {
  readonly orders: readonly DrivenOrder[];
  /** For how long no order was decided before their last status was read. */
  readonly quietMs: number;
  /** The records that the group has not committed. Null if the test cannot see them. */
  readonly unreadRecords: number | null;
  readonly expectedLoss: Expectation;
}

const nameOf = ({ id, seat }: DrivenOrder): string => `order ${id} for seat ${seat}`;
const wasConfirmed = ({ decision, last }: DrivenOrder): boolean => [decision?.status, last].includes('CONFIRMED');

/** An order that stays pending is lost, unless the log has records that the group has yet to read. */
export function auditDriven({ orders, quietMs, unreadRecords, expectedLoss }: AuditedSale): Checked {
  const pending = orders.filter(({ decision, last }) => decision === undefined && last === 'PENDING');
  const [waiting, vanished] = unreadRecords ? [pending, []] : [[], pending];
  const revoked = orders.filter(
    ({ decision, last }) => decision?.status === 'CONFIRMED' && (last === 'PENDING' || last === 'REJECTED'),
  );
  const unknown = orders.filter(({ last }) => typeof last !== 'string');
  const [problem = 'status() did not return'] = unknown.flatMap(({ last }) =>
    typeof last === 'object' ? last.problem : [],
  );
  const quiet = `no order had been decided for ${quietMs / 1000} s`;
  const seen = `${quiet}${unreadRecords === 0 ? ', and the group had committed every record' : ''}`;
  const revokedText = (order: DrivenOrder): string =>
    `${nameOf(order)} was confirmed, and ${order.last === 'PENDING' ? 'pending' : 'rejected'} at the end`;
  const lost = [...vanished, ...revoked].filter(({ isOfRepeat }) => !isOfRepeat);
  const lostText = (order: DrivenOrder): string =>
    order.decision ? revokedText(order) : `${nameOf(order)} was still pending when ${seen}`;
  const oversold = [...Map.groupBy(orders.filter(wasConfirmed), ({ seat }) => seat)].flatMap(([seat, own]) => {
    const buyers = new Set(own.map(({ userId }) => userId)).size;
    return buyers > 1
      ? `seat ${seat} was confirmed for ${buyers} buyers, in the orders ${own
          .slice(0, 3)
          .map(({ id }) => id)
          .join(', ')}`
      : [];
  });
  const outcome = (examples: readonly string[], expected: Expectation): Outcome => ({
    found: examples.length,
    examined: orders.length,
    expected,
    examples: examples.slice(0, MAX_EXAMPLES),
  });
  const sentence = (found: readonly DrivenOrder[], what: string, example = nameOf): string[] =>
    found[0]
      ? [`${found.length} ${found.length === 1 ? 'order' : 'orders'} ${what}. For example: ${example(found[0])}.`]
      : [];
  const isLossOpen = lost.length === 0 && waiting.length + unknown.length > 0;
  return {
    check: 'outside',
    lostOrderIds: new Set(lost.map(({ userId }) => userId)),
    unfinished: { waiting: null, notConfirmed: waiting.length },
    verdict: {
      lost: {
        ...outcome(lost.map(lostText), expectedLoss === 'none' ? 'none' : 'possible'),
        ...(isLossOpen && { found: null }),
      },
      oversold: outcome(oversold, 'none'),
    },
    violations: [
      ...sentence(revoked, 'did not stay confirmed', revokedText),
      ...sentence(
        waiting,
        `still waited when ${quiet}, and the group had not committed ${unreadRecords} of the records`,
      ),
      ...sentence(unknown, `had no status at the end, because the driver's ${problem}`),
      ...sentence(
        orders.filter(({ isOfRepeat }) => isOfRepeat),
        'came from repeating a request, whose key already had an order with another id',
      ),
    ],
  };
}
