import { expect, it } from 'vitest';
import { UnreadAges } from './unread-ages.ts';

it('T34: measures the wait of the oldest unread record without its timestamp', () => {
  const ages = new UnreadAges();
  const waitAt = (seconds: number, offset: number, end: number): number =>
    ages.add(
      [
        { partition: 0, offset, end },
        { partition: 1, offset: seconds, end: seconds + 1 },
      ],
      1000 * seconds,
    ) / 1000;
  expect([waitAt(0, 0, 5), waitAt(10, 4, 9), waitAt(30, 5, 9), waitAt(40, 9, 12)]).toEqual([0, 10, 20, 0]);
  // The brokers have lost the log.
  expect(waitAt(50, 0, 1)).toBe(0);
});
