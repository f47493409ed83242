import { describe, expect, it } from 'vitest';
import { createVenue } from '../venue.ts';
import { defaultMix, type Mix, parseMix, profiles } from './profiles.ts';
import { POPULAR_SEATS, SeatRequests } from './seat-requests.ts';

const venue = createVenue('gala', 1_000).seatIds;
const RATE = 10;
const seatRequests = (count: number, seatIds: readonly string[], mix: Mix, seed: number, profile = profiles.constant) =>
  new SeatRequests(seatIds, { ...mix, ...profile }, seed).take(count, RATE);
const seatsOf = (requests: ReturnType<typeof seatRequests>): readonly string[] =>
  requests.flatMap(({ seatIds }) => seatIds);

describe('seat requests', () => {
  it('are the same for the same seed, and different for another', () => {
    const first = seatRequests(100, venue, defaultMix, 7);
    expect(seatRequests(100, venue, defaultMix, 7)).toEqual(first);
    expect(seatRequests(100, venue, defaultMix, 8)).not.toEqual(first);
  });

  it('have different seats while there are any left', () => {
    const wanted = seatsOf(seatRequests(600, venue, defaultMix, 7));
    expect(new Set(wanted).size).toBe(wanted.length);
  });

  it('try each seat alone once all have been requested', () => {
    const requests = seatRequests(1_500, venue, parseMix('pairs=1'), 7);
    expect(seatsOf(requests.slice(0, 500)).toSorted()).toEqual(venue.toSorted());
    expect(seatsOf(requests.slice(500)).toSorted()).toEqual(venue.toSorted());
  });

  it('compete for popular seats, which no other buyer gets', () => {
    const requests = seatRequests(400, venue, parseMix('popular=0.5,pairs=0'), 7);
    const counts = [...Map.groupBy(seatsOf(requests), (seatId) => seatId).values()].map((list) => list.length);
    expect(counts.filter((count) => count > 1)).toHaveLength(POPULAR_SEATS);
    expect(counts.filter((count) => count === 1).length).toBeGreaterThan(150);
  });

  it.each([
    ['cancel-and-rebuy', 0.5],
    ['abandoned-holds', 3],
  ] as const)('of %s return to a seat after %s s', (name, seconds) => {
    const requests = seatRequests(200, venue, defaultMix, 7, profiles[name]);
    const isRepeated = requests
      .slice(0, 100)
      .map(({ seatIds }, index) => requests[index + seconds * RATE]?.seatIds === seatIds);
    expect(isRepeated).toEqual(requests.slice(0, 100).map(({ type }) => type !== 'buy'));
    expect(isRepeated).toContain(true);
  });

  it('of zipf prefer the first seats', () => {
    const wanted = seatsOf(seatRequests(1000, venue, parseMix('pairs=0'), 7, profiles.zipf));
    expect(wanted.filter((seatId) => venue.indexOf(seatId) < 10).length).toBeGreaterThan(300);
  });

  it('have approximately the configured share of declined cards', () => {
    const requests = seatRequests(1_000, venue, parseMix('declined=0.2'), 7);
    const declined = requests.filter(({ card }) => card === 'declined').length;
    expect(declined).toBeGreaterThan(150);
    expect(declined).toBeLessThan(250);
  });
});

describe('a mix', () => {
  it.each([
    ['pairs', '--mix pairs: a share must be a number from 0 to 1'],
    ['pairs=1.5', '--mix pairs=1.5: a share must be a number from 0 to 1'],
    ['vip=0.1', '--mix vip=0.1: unknown share. Available shares: pairs, popular, declined, best, leaving'],
  ])('%s is rejected', (text, message) => {
    expect(() => parseMix(text)).toThrow(message);
  });
});
