/** Runs the shop of a checkout with that checkout's own code, which may be a release. */
import { createRequire } from 'node:module';
import path from 'node:path';
import { serveObject } from '@seatlog/load-tests/instruments';
import type { programFile } from '@seatlog/local-stack';
import type { Stack, startTicketing, TicketingOptions } from '@seatlog/ticketing-stack';

let stack: Stack | undefined;

const pids = (): Map<string, number> => new Map(stack?.processes.entries().map(([name, { pid }]) => [name, pid]));

const load = (checkout: string, name: string): Promise<unknown> =>
  import(createRequire(path.join(checkout, 'package.json')).resolve(name));

const methods = {
  async start(checkout: string, options: TicketingOptions) {
    const module = (await load(checkout, '@seatlog/ticketing-stack')) as { startTicketing: typeof startTicketing };
    stack = await module.startTicketing(options);
    return { endpoints: stack.endpoints, pids: pids() };
  },
  async commandFile(checkout: string) {
    const module = (await load(checkout, '@seatlog/local-stack')) as { programFile: typeof programFile };
    return module.programFile('seatlog');
  },
  async restart(names: readonly string[]) {
    await Promise.all(names.map(async (name) => stack?.processes.get(name)?.restart()));
    return pids();
  },
  stop: () => stack?.stop(),
};

export type ShopMethods = typeof methods;

serveObject(() => methods);
