import { checkExternalServices } from './external-services.ts';
import type { ServiceEndpoints, Stack, StackOptions } from './stack-types.ts';
import { startStack } from './start-stack.ts';

export interface Servers extends Pick<Stack, 'processes' | 'cluster' | typeof Symbol.asyncDispose> {
  readonly endpoints: ServiceEndpoints;
}

/** Starts PostgreSQL, Redis and the brokers as the shop has them, but without its tables, topics and apps. */
export async function startServers(options: Omit<StackOptions, 'steps'>): Promise<Servers> {
  await checkExternalServices(options.external ?? {});
  return startStack(options);
}
