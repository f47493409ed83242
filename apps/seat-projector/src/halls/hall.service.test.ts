import { SoldSeats } from '@seatlog/booking';
import { useVirtualTime } from '@seatlog/local-stack/testing';
import { plainSeat } from '@seatlog/seating-plans';
import { PackedHall } from '@seatlog/seating-plans/definitions';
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
const seats = Array.from({ length: SEATS }, (_, index) =>
  plainSeat('', { section: 'A', row: '1', number: index + 1, price: 1 }),
);
const hall = { categories: [], areas: [], stage: null, sections, seats };
const events = EVENT_IDS.map((eventId) => ({ eventId, revision: 1, sections, ...times }));
const catalogue = {
  readCatalogueDigest: async () => '',
  readEvents: async () => events,
  readPackedHalls: async () => events.map((event) => ({ event, hall: PackedHall.of(event.eventId, hall) })),
};

function startHalls(): HallService {
  const logger = createLogger({ service: 'test', level: 'silent' });
  const halls = new HallService(catalogue as never, new HealthRegistry(), { CATALOGUE_REFRESH_MS: 60_000 }, logger);
  halls.onApplicationBootstrap();
  onTestFinished(() => halls.beforeApplicationShutdown());
  return halls;
}

it('E24: counts the seats of every hall, but unpacks a hall only for a visitor, and drops its view after the last one', async () => {
  using unpack = vi.spyOn(PackedHall.prototype, 'unpack');
  const halls = startHalls();
  await pass(1000);
  const sold = new SoldSeats();
  sold.create({ reservationId: 'r', seatId: 'club:A-1-2' });
  halls.startBuilding(sold);
  halls.finishBuilding();
  halls.updateHolds({ type: 'snapshot', eventId: 'club', heldUntil: new Map([['club:A-1-3', Date.now() + 600_000]]) });
  await pass(1000);
  expect(halls.summaries[1]?.counts).toEqual({ free: SEATS - 2, held: 1, sold: 1 });
  expect(unpack).not.toHaveBeenCalled();

  vi.spyOn(await halls.stream('gala'), 'clientCount', 'get').mockReturnValue(1);
  expect((await halls.snapshot('club')).plain).toContain('"states":".sh.');
  await pass(700_000);
  expect(EVENT_IDS.filter((eventId) => halls.isWatched(eventId))).toEqual(['gala']);
  expect((await halls.snapshot('club')).plain).toContain('"states":".s..');
});

it.each([
  { viewers: 10, changesPerSecond: 10 },
  { viewers: 500, changesPerSecond: 1 },
  { viewers: 5000, changesPerSecond: 0.1 },
])(
  'each of $viewers viewers of two halls gets $changesPerSecond messages per second, and the last change',
  async ({ viewers, changesPerSecond }) => {
    const halls = startHalls();
    const streams = await vi.waitFor(() => Promise.all(EVENT_IDS.map((id) => halls.stream(id))), { timeout: 60_000 });
    for (const stream of streams) vi.spyOn(stream, 'clientCount', 'get').mockReturnValue(viewers / streams.length);
    const sold = new SoldSeats();
    halls.startBuilding(sold);
    halls.updateHolds({ type: 'unavailable', error: new Error('no Redis') as never });
    halls.finishBuilding();
    const publishers = streams.map((stream) => vi.spyOn(stream, 'publish'));

    for (let seat = 1; seat <= SEATS; seat += 1) {
      for (const seatId of EVENT_IDS.map((id) => `${id}:A-1-${seat}`)) {
        sold.create({ reservationId: seatId, seatId });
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
