import { decimalsOf } from '@seatlog/booking';

/** Returns minor units as an event file has them, such as `22.50`. */
export function formatPrice(amount: number, currency: string): string {
  const decimals = decimalsOf(currency);
  return (amount / 10 ** decimals).toFixed(decimals);
}
