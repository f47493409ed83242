import { createStripeGateway } from '../create-payment-gateway.ts';
import { DEFAULT_SIMULATOR_SECRET } from '../payment-fields.ts';
import type { PaymentGateway } from '../payment-gateway.ts';
import type { SimulatorState } from './control.ts';
import { serveSimulator, type SimulatorServerOptions } from './server.ts';
import type { SimulatorSettings } from './settings.ts';

export interface LocalSimulator extends AsyncDisposable {
  /** The value for `PAYMENT_SIMULATOR_URL`. */
  readonly url: string;
  /** The Stripe adapter, connected to this provider. */
  readonly gateway: PaymentGateway;
  state(): SimulatorState;
  configure(settings: Partial<SimulatorSettings>): void;
  close(): Promise<void>;
}

/** Runs the simulated provider in this process, for tests. By default it is on a free port and stores no file. */
export async function startSimulator(options: Partial<SimulatorServerOptions> = {}): Promise<LocalSimulator> {
  const { secret = DEFAULT_SIMULATOR_SECRET } = options;
  const server = await serveSimulator({ file: ':memory:', host: '127.0.0.1', port: 0, ...options, secret });
  const { url, simulator } = server;
  return {
    url,
    gateway: await createStripeGateway({ url, apiKey: secret, webhookSecret: secret }),
    state: () => simulator.state,
    configure: (settings) => simulator.configure(settings),
    close: () => server.close(),
    [Symbol.asyncDispose]: () => server.close(),
  };
}

/** Responds to the challenge page like a buyer. Returns the URL to which the browser would go, if there is one. */
export async function answerChallenge(challengeUrl: string, outcome: 'pass' | 'fail'): Promise<string | null> {
  const body = new URLSearchParams({ outcome });
  const response = await fetch(challengeUrl, { method: 'POST', body, redirect: 'manual' });
  await response.body?.cancel();
  if (response.status >= 400) throw new Error(`The challenge page responded with ${response.status}`);
  return response.headers.get('location');
}
