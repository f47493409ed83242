/**
 * The addresses of a local shop in browsers. They differ from those on which the services listen if ports are forwarded,
 * as by `ssh -L` or a remote editor. The services keep reaching each other directly.
 */
import { bareValue, inputAt, parseBaseUrl } from '@seatlog/runtime';

/** By service: the variable with its address in browsers. */
export const BROWSER_URL_VARIABLES = {
  'booking-api': 'SHOP_URL',
  console: 'CONSOLE_URL',
  'seat-projector': 'MAP_URL',
  'payment-simulator': 'PAYMENT_SIMULATOR_PUBLIC_URL',
} as const;

export type BrowserUrls = Readonly<Partial<Record<keyof typeof BROWSER_URL_VARIABLES, string>>>;

/** Returns those that are set. */
export function readBrowserUrls(environment: NodeJS.ProcessEnv = process.env): BrowserUrls {
  const entries = Object.entries(BROWSER_URL_VARIABLES).flatMap(([service, name]) => {
    const text = environment[name] ?? '';
    return bareValue(text) === '' ? [] : [[service, inputAt(name, () => parseBaseUrl(text))] as const];
  });
  return Object.fromEntries(entries);
}
