/** Amounts are integers in the minor unit of ISO 4217: cents for EUR, whole yen for JPY. */
import { z } from 'zod';
import { MAX_SEATS_PER_ORDER } from '../limits.ts';

/** Largest `integer` of PostgreSQL. */
export const MAX_AMOUNT = 2_147_483_647;

export const amountSchema = z.int().min(0).max(MAX_AMOUNT);
export const currencySchema = z.string().regex(/^[A-Z]{3}$/, 'must be an ISO 4217 code');

export const moneySchema = z.object({ amount: amountSchema, currency: currencySchema });

/** Sum of the seats of an order. */
export const totalSchema = moneySchema.extend({
  amount: z
    .int()
    .min(0)
    .max(MAX_SEATS_PER_ORDER * MAX_AMOUNT),
});

export type Money = z.infer<typeof moneySchema>;

/** Decimals of the minor unit. Those of `Intl` are for display, and differ for currencies such as RSD. */
export function decimalsOf(currency: string): number {
  if (/BIF|CLP|DJF|GNF|ISK|JPY|KMF|KRW|PYG|RWF|UGX|VND|VUV|XAF|XOF|XPF/.test(currency)) return 0;
  return /BHD|IQD|JOD|KWD|LYD|OMR|TND/.test(currency) ? 3 : 2;
}

/** Stripe's smallest charges in common currencies. */
const MIN_CHARGES: Readonly<Record<string, number>> = {
  AUD: 50,
  CAD: 50,
  CHF: 50,
  CZK: 1500,
  DKK: 250,
  EUR: 50,
  GBP: 30,
  HUF: 17_500,
  JPY: 50,
  NOK: 300,
  PLN: 200,
  SEK: 300,
  USD: 50,
};

/** The smallest total that the payment provider accepts. It is 1 for a currency whose minimum is not known. */
export function minChargeOf(currency: string): number {
  return MIN_CHARGES[currency] ?? 1;
}

/** By currency. Creating a format takes far longer than using it. */
const formats = new Map<string, Intl.NumberFormat>();

/** Such as `€22.50`. */
export function formatMoney({ amount, currency }: Money): string {
  const minimumFractionDigits = decimalsOf(currency);
  const format =
    formats.get(currency) ?? new Intl.NumberFormat('en-GB', { style: 'currency', currency, minimumFractionDigits });
  formats.set(currency, format);
  return format.format(amount / 10 ** minimumFractionDigits);
}

/** Returns minor units as an event file has them, such as `22.50`. */
export function formatPrice(amount: number, currency: string): string {
  const decimals = decimalsOf(currency);
  return (amount / 10 ** decimals).toFixed(decimals);
}
