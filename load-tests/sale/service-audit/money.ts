/**
 * Compares the provider's books with what the service has told each buyer. A confirmed order is captured once and in full,
 * and every other buyer ends without a charge and without an open hold. The card says whose payment it is.
 */
import { judgePayment } from '@seatlog/audit';
import { type BookedPayment, testCardOf } from '@seatlog/payments';
import { plural } from '../../run/statistics/numbers.ts';
import { mayHaveUnknownOrder } from '../buyers/purchases.ts';
import { hasEnded } from '../verdict/outside-check.ts';
import { aboutBuyers, type Findings, type Service, type Watch } from './check.ts';
import { type Buyer, storyOf } from './sale.ts';

/** What has happened to the buyers, the worst first. */
const HARMS = {
  twice: 'paid more than once',
  noTicket: 'paid and got no ticket',
  unpaid: 'got a ticket without paying for it',
  amount: 'paid another amount than the price',
  hold: 'ended with an open hold on the card',
  cancelled: 'had an order cancelled, although the capture could not fail',
  declined: 'heard that the card was declined, although the provider did not decline it',
} as const;

type Harm = keyof typeof HARMS;

interface Account {
  readonly buyer: Buyer;
  readonly payments: readonly BookedPayment[];
  readonly harms: readonly Harm[];
}

/** A declined payment keeps its reason when the service cancels it. */
const isRefusedByBank = ({ reason }: BookedPayment): boolean => reason !== null && reason !== 'cancelled';

function harmsOf({ card, orders, purchases }: Buyer, payments: readonly BookedPayment[]): Harm[] {
  const captured = payments.filter(({ capturedAmount }) => capturedAmount > 0);
  if (captured.length > 1) return ['twice'];
  // The other checks report the buyers whose ending is unknown.
  if (!orders.every(hasEnded) || purchases.some(({ response }) => response === 'none')) return [];
  const has = (status: string): boolean => orders.some((order) => order.status === status);
  const [paid] = captured;
  const price = has('CONFIRMED') ? (purchases.at(-1)?.price ?? paid?.amount ?? 0) : 0;
  const holds = payments.filter((payment) => judgePayment(payment, 0).isOpen).length;
  const isDeclined = has('DECLINED') || purchases.some(({ response }) => response === 'declined');
  const isUnpaid = has('CONFIRMED') && (!paid || judgePayment(paid, 0).isBalanced);
  const harms: (Harm | false)[] = [
    isUnpaid
      ? 'unpaid'
      : paid !== undefined && !judgePayment(paid, price).isBalanced && (price > 0 ? 'amount' : 'noTicket'),
    // The hold of an unpaid ticket is the same mistake.
    holds > Number(isUnpaid) && 'hold',
    has('CANCELLED') && testCardOf(card).kind !== 'capture_fails' && 'cancelled',
    isDeclined && !payments.some(isRefusedByBank) && 'declined',
  ];
  return harms.filter((harm) => harm !== false);
}

function clauseOf({ buyer, payments }: Account): string {
  const price = buyer.purchases.at(-1)?.price;
  const entries = payments.map((payment) => {
    const { reference, status, amount, capturedAmount } = payment;
    const { refunded } = judgePayment(payment, 0);
    if (status !== 'captured') return `${reference} (${amount} ${status})`;
    return `${reference} (${capturedAmount} of ${amount} captured${refunded > 0 ? `, ${refunded} refunded` : ''})`;
  });
  const books = entries.join(' and ') || 'no payment with this card';
  return `${storyOf(buyer)}${price ? `, the price is ${price}` : ''}, and the provider has ${books}`;
}

export function watchMoney({ sale, readBooks }: Service): Watch {
  if (readBooks === null)
    return () => withoutBooks(sale.allOrders.filter(({ status }) => status === 'CANCELLED').length);
  return async ({ lost }) => {
    const byCard = Map.groupBy(await readBooks(), ({ cardToken }) => cardToken);
    const harmed = (): Account[] =>
      sale.buyers.flatMap((buyer) => {
        const payments = byCard.get(buyer.card) ?? [];
        const harms = buyer.orders.some(({ orderId }) => lost.has(orderId)) ? [] : harmsOf(buyer, payments);
        return harms.length > 0 ? { buyer, payments, harms } : [];
      });
    // A failed capture cancels an order that the test has seen confirmed.
    await sale.refresh(harmed().flatMap(({ buyer }) => buyer.orders));
    const accounts = harmed();
    const hasRejection = sale.allOrders.some(({ status }) => status === 'REJECTED');
    const hasFailedCapture = sale.buyers.some(
      ({ card, orders }) =>
        testCardOf(card).kind === 'capture_fails' &&
        orders.some(({ status }) => status === 'CONFIRMED' || status === 'CANCELLED'),
    );
    return {
      violations: Object.entries(HARMS).flatMap(([harm, what]) =>
        aboutBuyers(accounts.filter(({ harms }) => harms.includes(harm as Harm)).map(clauseOf), what),
      ),
      unchecked: [
        sale.purchases.some(({ price }) => price === null) &&
          'whether the authorized amount is the price of the seats. That needs price() in the driver',
        !hasRejection &&
          'the payment of a rejected order, in a test that had no rejection. After flush-redis, competitors get past the locks',
        !hasFailedCapture && 'the compensation, in a test in which no capture failed. That needs more buyers',
      ],
      // Nothing can undo a second capture.
      open: accounts.flatMap(({ buyer, harms }) => (harms.includes('twice') ? [] : buyer.name)),
      // A request that died after its authorization leaves a hold which only a periodic sweep can find.
      mayRecover: accounts.some(({ buyer }) => buyer.purchases.some(mayHaveUnknownOrder)),
    };
  };
}

function withoutBooks(cancelled: number): Findings {
  const why = cancelled > 0 ? `, and the reason for ${plural(cancelled, 'cancellation')}` : '';
  return { unchecked: [`the money${why}. That needs "service" and "payments"`] };
}
