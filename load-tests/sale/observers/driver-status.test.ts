import { expect, it } from 'vitest';
import { DriverStatus } from './driver-status.ts';
import type { SeenOrder } from './order-status.ts';

const order = { orderId: 'a', seatIds: ['1'], status: 'PENDING' } as unknown as SeenOrder;

/** Asks once per second, and always gets a `Retry-After` of 20 s. */
async function poll(seconds: number) {
  let [now, requests] = [0, 0];
  const cause = { reason: 'DRIVER_ERROR', explanation: '' };
  const call = async () => (
    requests++, { type: 'failed', cause, problem: '429', hasResponse: true, retryAfterMs: 20_000 } as const
  );
  const status = new DriverStatus(call, { monotonic: () => now });
  for (; now < 1000 * seconds; now += 1000) await status.read(order);
  return { requests, countedSeconds: status.monotonic() / 1000 };
}

it('L28 sends no request for a status before Retry-After, and does not count that time', async () => {
  expect(await poll(50)).toEqual({ requests: 3, countedSeconds: 0 });
});

it('L28 counts the time again if the service only ever asks for a wait', async () => {
  expect(await poll(150)).toEqual({ requests: 8, countedSeconds: 30 });
});
