/** Reads and changes the settings of a running simulated provider. */
import { DEFAULT_SIMULATOR_SECRET } from '../payment-fields.ts';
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
  return request(url, secret, {});
}

/** The change lasts until the process ends. */
export function configureSimulator(
  url: string,
  settings: Partial<SimulatorSettings>,
  secret = DEFAULT_SIMULATOR_SECRET,
): Promise<SimulatorState> {
  return request(url, secret, { method: 'PATCH', body: JSON.stringify(settings) });
}

async function request(url: string, secret: string, init: RequestInit): Promise<SimulatorState> {
  const headers = { authorization: `Bearer ${secret}` };
  const response = await fetch(`${url}/simulator`, { ...init, headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (response.ok) return (await response.json()) as SimulatorState;
  throw new Error(`The simulated payment provider responded with ${response.status}: ${await response.text()}`);
}
