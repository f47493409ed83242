import type { Place } from '@seatlog/contracts';
import { afterEach, expect, it, vi } from 'vitest';
import type { BookingApi } from './booking-api.ts';
import { waitForTurn } from './wait-for-turn.ts';

const front = {
  state: 'waiting',
  number: 110,
  queue: {
    phase: 'admitting',
    places: 9000,
    admitted: 100,
    outlook: { likelyTurns: 8000, turnsPerSecond: 20 },
    poll: { minMs: 4000, maxMs: 10_000, msPerPlace: 5, checkInMs: 15_000 },
  },
} as Place;

afterEach(() => vi.useRealTimers());

/** The third request for the place brings the turn. Returns what the buyer did until then. */
async function stepsWith({ heldMs, givesUp = false }: { heldMs: number; givesUp?: boolean }): Promise<string[]> {
  vi.useFakeTimers();
  const steps: string[] = [];
  let requests = 0;
  const api = {
    async place(_method: string, _session: string, _event: string, { prefer }: Record<string, string>) {
      steps.push(`place ${prefer}`);
      vi.advanceTimersByTime(heldMs);
      return { status: 200, body: ++requests < 3 ? front : { ...front, state: 'admitted' } };
    },
    async queueStatus() {
      steps.push('status');
      return { status: 200, body: front.queue };
    },
  } as unknown as BookingApi;
  const pause = async (ms: number) => {
    if (ms > 0) steps.push(`pause ${ms}`);
    return !givesUp;
  };
  await waitForTurn({ api, eventId: 'arena', session: '', pause, hasOwnConnection: true }, front);
  return steps;
}

it('Q10: waits for a near turn in a request, instead of a pause', async () => {
  expect(await stepsWith({ heldMs: 4000 })).toEqual(['place wait=4', 'place wait=4', 'place wait=4']);
});

it('leaves the queue if the buyer has given up during a wait', async () => {
  expect(await stepsWith({ heldMs: 4000, givesUp: true })).toEqual(['place wait=4']);
});

it('Q10: pauses if the API does not hold the request back', async () => {
  const round = ['place wait=4', 'pause 4000', 'status'];
  expect(await stepsWith({ heldMs: 5 })).toEqual([...round, ...round, 'place wait=4']);
});
