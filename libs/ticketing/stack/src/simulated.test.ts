import { expect, it } from 'vitest';
import { NetworkFaults, nodeEndpoint } from '@seatlog/local-stack';
import { parseReplicaDistance, parseWorkPerSeat } from './simulated.ts';

it('reads simulated waiting as people type it, and names its limits', () => {
  expect(['50', '50 ms', '2s'].map(parseWorkPerSeat)).toEqual([50, 50, 2000]);
  expect(['one-rack', 'two zones', 'Two-Regions', '12ms'].map(parseReplicaDistance)).toEqual([0, 1, 30, 12]);
  expect(() => parseWorkPerSeat('6s')).toThrow(/5,?000/);
  for (const text of ['0.04', '0.0001ms']) expect(() => parseWorkPerSeat(text)).toThrow('not a whole number of ms');
  expect(() => parseReplicaDistance('far')).toThrow(/two-regions/);
});

it('delays only the links between two nodes, also after faults have healed', () => {
  const faults = new NetworkFaults();
  const [one, two] = [nodeEndpoint(1), nodeEndpoint(2)];
  faults.distanceMs = 30;
  faults.delay(one, two, 5);
  expect([faults.delayOf(one, two), faults.delayOf('booking-api', two), faults.delayOf(one, one)]).toEqual([35, 0, 0]);
  faults.heal();
  expect(faults.delayOf(one, two)).toBe(30);
});
