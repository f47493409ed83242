import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { paymentFields } from '@seatlog/payments';
import { serveSimulator } from '@seatlog/payments/simulator';
import { errorMessage } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { OperationError } from '../failures.ts';

interface ProviderOptions {
  readonly host: string;
  readonly port: number;
  readonly data?: string;
}

/** Prints the two variables that a study gives to a service with payments. */
export async function runProvider(context: Context, { host, port, data }: ProviderOptions): Promise<void> {
  const { signal } = context.terminal;
  const secret = paymentFields.PAYMENT_SIMULATOR_SECRET.parse(undefined);
  if (data !== undefined) mkdirSync(data, { recursive: true });
  const file = data === undefined ? ':memory:' : join(data, 'payments.sqlite');
  const server = await serveSimulator({ file, host, port, secret }).catch((error: unknown) => {
    throw new OperationError(
      `the provider cannot start: ${errorMessage(error)}`,
      'check --host, and that no other provider has the same --port or --data',
    );
  });
  context.print(`STRIPE_API_BASE=${server.url}\nSTRIPE_SECRET_KEY=${secret}\n`);
  if (!signal.aborted) await once(signal, 'abort');
  await server.close();
}
