// @module-tag long
/** The table of outages. The rows run at the same time, because they mostly wait. */
import { beforeAll, describe, it } from 'vitest';
import { logTailOf } from '../../log-tails.ts';
import { FAULTS, OutageShop, PARTS } from './outage-shop.ts';

/** The long one outlasts the shortened timeouts and leases, and the session of a consumer. */
const DURATIONS_MS = [1000, 12_000];
const cells = FAULTS.flatMap((fault) => DURATIONS_MS.map((durationMs) => ({ fault, durationMs })));

describe.concurrent.for(PARTS)('%s', (part) => {
  let shop: OutageShop;
  beforeAll(async () => {
    shop = await OutageShop.start('shortened');
    return () => shop[Symbol.asyncDispose]();
  });

  it.for(cells)(
    'F74, E10, P17: each buyer gets a ticket after it was $fault for $durationMs ms',
    { concurrent: false },
    async (cell, { expect, onTestFailed }) => {
      onTestFailed(() => console.error([...shop.stack.processes.values()].map(logTailOf).join('\n')));
      expect((await shop.endure({ parts: [part], ...cell })).failures).toEqual([]);
    },
  );
});
