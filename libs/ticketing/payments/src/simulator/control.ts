/** Reads and changes the settings of a running simulated provider, and reads its books. */
import { DEFAULT_SIMULATOR_SECRET } from '../payment-fields.ts';
import type { BookedPayment } from './books.ts';
import type { SimulatorSettings } from './settings.ts';

const TIMEOUT_MS = 10_000;

export interface SimulatorState {
  readonly settings: SimulatorSettings;
  /** Requests to the API since the start of the process. */
  readonly requests: Readonly<Record<RequestOutcome, number>>;
  readonly undeliveredWebhooks: number;
}

export type RequestOutcome = 'served' | 'rateLimited' | 'failed' | 'lost';

export function readSimulator(url: string, secret = DEFAULT_SIMULATOR_SECRET): Promise<SimulatorState> {
  return request(`${url}/simulator`, secret, {});
}

/** The change lasts until the process ends. */
export function configureSimulator(
  url: string,
  settings: Partial<SimulatorSettings>,
  secret = DEFAULT_SIMULATOR_SECRET,
): Promise<SimulatorState> {
  return request(`${url}/simulator`, secret, { method: 'PATCH', body: JSON.stringify(settings) });
}

/** Returns all payments, oldest first. */
export async function readBooks(url: string, secret = DEFAULT_SIMULATOR_SECRET): Promise<BookedPayment[]> {
  const payments: BookedPayment[] = [];
  for (let query = ''; ; query = `?starting_after=${payments.at(-1)?.reference}`) {
    const page = await request<BookedPayment[]>(`${url}/simulator/payments${query}`, secret, {});
    if (page.length === 0) return payments.reverse();
    payments.push(...page);
  }
}

async function request<Body>(url: string, secret: string, init: RequestInit): Promise<Body> {
  const headers = { authorization: `Bearer ${secret}` };
  const response = await fetch(url, { ...init, headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (response.ok) return (await response.json()) as Body;
  throw new Error(`The simulated payment provider responded with ${response.status}: ${await response.text()}`);
}
