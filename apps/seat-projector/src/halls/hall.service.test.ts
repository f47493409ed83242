import { useVirtualTime } from '@seatlog/local-stack/testing';
import { plainSeat } from '@seatlog/seating-plans';
import { createLogger, HealthRegistry } from '@seatlog/service';
import { expect, it, onTestFinished, vi } from 'vitest';
import { HallService } from './hall.service.ts';

const { pass } = useVirtualTime();

const SEATS = 200;
const SECONDS = 20;
const EVENT_IDS = ['gala', 'club'];
const sections = [{ name: 'A', title: 'Stalls', aisles: [], hasGaps: false }];
const times = {
  startsAt: new Date(3),
  endsAt: null,
  saleStartsAt: null,
  saleEndsAt: new Date(2),
  refundableUntil: new Date(1),
};
const catalogue = {
  readEvents: async () => EVENT_IDS.map((eventId) => ({ eventId, revision: 1, sections, ...times })),
  readHall: async (eventId: string) => ({
    ...{ categories: [], areas: [], stage: null, sections },
    seats: Array.from({ length: SEATS }, (_, index) =>
      plainSeat(eventId, { section: 'A', row: '1', number: index + 1, price: 1 }),
    ),
  }),
};

it.each([
  { viewers: 10, changesPerSecond: 10 },
  { viewers: 500, changesPerSecond: 1 },
  { viewers: 5000, changesPerSecond: 0.1 },
])(
  'each of $viewers viewers of two halls gets $changesPerSecond messages per second, and the last change',
  async ({ viewers, changesPerSecond }) => {
    const logger = createLogger({ service: 'test', level: 'silent' });
    const halls = new HallService(catalogue as never, new HealthRegistry(), { CATALOGUE_REFRESH_MS: 60_000 }, logger);
    halls.onApplicationBootstrap();
    onTestFinished(() => halls.beforeApplicationShutdown());
    const streams = await vi.waitFor(() => Promise.all(EVENT_IDS.map((id) => halls.stream(id))), { timeout: 60_000 });
    for (const stream of streams) vi.spyOn(stream, 'clientCount', 'get').mockReturnValue(viewers / streams.length);
    const sold = new Set<string>();
    halls.startBuilding(sold);
    halls.updateHolds({ type: 'unavailable', error: new Error('no Redis') as never });
    halls.finishBuilding();
    const publishers = streams.map((stream) => vi.spyOn(stream, 'publish'));

    for (let seat = 1; seat <= SEATS; seat += 1) {
      for (const seatId of EVENT_IDS.map((id) => `${id}:A-1-${seat}`)) {
        sold.add(seatId);
        halls.update(seatId);
      }
      await pass((1000 * SECONDS) / SEATS);
    }
    await pass(1000 / changesPerSecond);

    for (const { mock } of publishers) {
      expect(Math.abs(mock.calls.length - SECONDS * changesPerSecond)).toBeLessThanOrEqual(1);
      expect(mock.lastCall).toMatchObject([{ type: 'change', data: { counts: { sold: SEATS } } }]);
    }
  },
);
