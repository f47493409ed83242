/** Leaves two queues open, on a release whose operator can set the pace. */
import { until } from '@seatlog/local-stack';
import type { StackEndpoints } from '@seatlog/ticketing-stack';
import type { OpenQueue } from './archive.ts';
import { admission, newSession, send } from './shop-requests.ts';

const QUEUES = [
  { eventId: 'string-quartets', setting: { pace: 1 }, phase: 'admitting' },
  { eventId: 'the-magic-flute', setting: { isPaused: true }, phase: 'paused' },
] as const;
const VISITORS = 5;

/** A setting keeps each queue open until the release stops. */
export async function leaveOpenQueues(endpoints: StackEndpoints): Promise<readonly OpenQueue[]> {
  const queues: OpenQueue[] = [];
  for (const { eventId, setting, phase } of QUEUES) {
    const room = `${endpoints.bookingApiUrl}/waiting-room/${eventId}`;
    const { status, body } = await admission(endpoints, eventId, setting);
    if (status !== 200) throw new Error(`The setting of ${eventId} got ${status}: ${JSON.stringify(body)}`);
    const visitors: OpenQueue['visitors'][number][] = [];
    await until(`the queue of ${eventId} is ${phase}`, async () => {
      const session = await newSession(endpoints.bookingApiUrl);
      const { number, queue } = (await send(`${room}/place`, 'PUT', { headers: session })).body;
      if (typeof number !== 'number') return false;
      visitors.push({ session, number });
      return visitors.length >= VISITORS && (queue as { phase: string }).phase === phase;
    });
    queues.push({ eventId, setting, visitors });
  }
  return queues;
}
