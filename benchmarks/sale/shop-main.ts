/** Runs the shop of a checkout with that checkout's own code, which may be a release. */
import { createRequire } from 'node:module';
import path from 'node:path';
import { serveObject } from '@seatlog/load-tests/instruments';
import type { Stack, startTicketing, TicketingOptions } from '@seatlog/ticketing-stack';

let stack: Stack | undefined;

const pids = (): Map<string, number> => new Map(stack?.processes.entries().map(([name, { pid }]) => [name, pid]));

const methods = {
  async start(checkout: string, options: TicketingOptions) {
    const entry = createRequire(path.join(checkout, 'package.json')).resolve('@seatlog/ticketing-stack');
    const module = (await import(entry)) as { startTicketing: typeof startTicketing };
    stack = await module.startTicketing(options);
    return { endpoints: stack.endpoints, pids: pids() };
  },
  async restart(names: readonly string[]) {
    await Promise.all(names.map(async (name) => stack?.processes.get(name)?.restart()));
    return pids();
  },
  stop: () => stack?.stop(),
};

export type ShopMethods = typeof methods;

serveObject(() => methods);
