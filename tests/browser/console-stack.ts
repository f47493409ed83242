/** The real system as the demo starts it, with a console in lab mode and a stage, but with idle ghost buyers. */
import { join } from 'node:path';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll } from 'vitest';
import { GhostBuyers, Stage } from '@seatlog/demo';
import { readDemoEvents } from '@seatlog/event-files';
import { supervise } from '@seatlog/local-stack';
import type { TicketingOptions } from '@seatlog/ticketing-stack';
import { SaleStack } from '../sale/faults/sale-stack.ts';
import { openPage, useBrowser } from './browser.ts';

export interface ConsoleStack {
  readonly stack: SaleStack;
  /** Origin of the console. */
  readonly url: string;
  /** Opens the page with the operator's secret, unless the path has a fragment. */
  open(path: string, options?: BrowserContextOptions): Promise<Page>;
}

/** Starts one system and one browser for all tests of a `describe`. Processes that exit are restarted. */
export function useConsoleStack(options: Partial<TicketingOptions> = {}): ConsoleStack {
  const resources = new AsyncDisposableStack();
  const stopping = new AbortController();
  let stack: SaleStack;
  useBrowser();
  beforeAll(async () => {
    const stage = resources.use(await Stage.open());
    const ownEvents = readDemoEvents().filter(({ details }) => details.eventId === 'spring-gala');
    stack = resources.use(
      await SaleStack.start({ seatMap: true, durable: false, ownEvents, ...stage.stackOptions, ...options }),
    );
    const { dataDirectory, endpoints } = stack;
    const ticketFile = join(dataDirectory, 'ghost-tickets.json');
    const ghostBuyers = new GhostBuyers({ bookingApiUrl: endpoints.bookingApiUrl, eventId: 'spring-gala', ticketFile });
    ghostBuyers.configure({ perMinute: 0 });
    resources.defer(() => ghostBuyers.stop());
    stage.attach({ dataDirectory, ghostBuyers, processes: supervise(stack, stopping.signal, () => {}) });
  });
  afterAll(() => {
    stopping.abort();
    return resources.disposeAsync();
  });
  return {
    get stack() {
      return stack;
    },
    get url() {
      return stack.endpoints.apps['console'] ?? '';
    },
    open(path, pageOptions) {
      const fragment = path.includes('#') ? '' : `#secret=${stack.endpoints.operatorSecret}`;
      return openPage(`${this.url}${path}${fragment}`, pageOptions);
    },
  };
}
