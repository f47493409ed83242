import type { ReservationEvent } from '@seatlog/booking';
import { created, databaseFixture, NOW, orderOf } from '@seatlog/booking-database/testing';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { createLogger, Registry } from '@seatlog/service';
import { expect, it } from 'vitest';
import { DecisionReporter } from './decision-reporter.ts';
import { ReservationMetrics } from './reservation-metrics.ts';

const stored = fixtureOfSuite(databaseFixture);

function startReporter() {
  const lines: object[] = [];
  const logger = createLogger({ service: 'test', destination: { write: (line) => void lines.push(JSON.parse(line)) } });
  const metrics = new ReservationMetrics(new Registry(), {} as never);
  const reporter = new DecisionReporter(metrics, logger);
  const apply = async (afterMs: number, events: readonly ReservationEvent[]) => {
    const records = events.map((value, offset) => ({ value, partition: 0, offset, headers: [] }));
    reporter.report(records as never, await stored.apply(...events), NOW + afterMs);
  };
  const sumAndCount = async () => (await metrics.confirmationSeconds.get()).values.slice(-2).map(({ value }) => value);
  return { lines, apply, sumAndCount };
}

it('measures each order once, until its last seat is confirmed, and logs only a slow one', async () => {
  const { lines, apply, sumAndCount } = startReporter();
  const slow = orderOf('ann', 1, 1, 2);
  await apply(1000, [created(slow)[0]!, ...created(orderOf('ben', 1, 3, 4))]);
  await apply(30_000, [created(slow)[1]!]);
  await apply(40_000, created(slow));
  expect(await sumAndCount()).toEqual([31, 2]);
  expect(lines).toMatchObject([{ msg: 'slow order confirmed', orderId: slow.orderId, waitMs: 30_000 }]);
});

it('limits the lines about slow orders without hiding a rejection, and counts those that it leaves out', async () => {
  const { lines, apply } = startReporter();
  const crowd = Array.from({ length: 130 }, (_, index) => orderOf(`fan-${index}`, 1, 10 + index));
  const rejected = orderOf('late', 2, 10);
  await apply(6000, [...crowd, rejected].flatMap(created));
  await apply(16_000, created(orderOf('last', 1, 200)));
  expect(lines.slice(99)).toMatchObject([
    { msg: 'slow order confirmed' },
    { msg: 'order rejected', orderId: rejected.orderId, decision: { reason: 'SEAT_SOLD' } },
    { msg: 'slow order confirmed', omitted: 30 },
  ]);
});
