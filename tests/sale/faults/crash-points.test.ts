/**
 * Kills processes at defined points of a running sale. Each round prints the variables that repeat it:
 *
 *     CRASH_SEED=3 CRASH_VICTIM=broker CRASH_POINT='while draining' npx vitest run tests/sale/faults/crash-points.test.ts
 *
 * `CRASH_ROUNDS=100` runs 100 random rounds. To use two processes, give each `CRASH_ROUNDS=50` and another `CRASH_SEED`.
 */
import { randomInt } from 'node:crypto';
import { waitUntilIdle } from '@seatlog/audit';
import { backUp } from '@seatlog/booking-database/testing';
import { until } from '@seatlog/local-stack';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { reportLogTails } from '../../log-tails.ts';
import { longUnless } from '../../long-run.ts';
import { runCrashRound } from './crash-round.ts';
import { type CrashRound, replayVariables, roundsFor, fixedRounds, sampleOfRounds } from './crash-rounds.ts';
import { saleSize } from './running-sale.ts';
import { besidesRejectedLosses, SaleStack } from './sale-stack.ts';
import { Shop } from './shop.ts';
import { kill, restartVictim, victimPlan, viewers } from './victims.ts';

const { CRASH_ROUNDS, CRASH_SEED, CRASH_VICTIM, CRASH_POINT } = process.env;
const rounds = roundsFor({ CRASH_ROUNDS, CRASH_SEED, CRASH_VICTIM, CRASH_POINT }, () => randomInt(1, 2 ** 31));
const read = async <Body>(url: string) => (await (await fetch(url)).json()) as Body;

/** The buyers may have finished by then. On a busy machine, the captures give way to them (F72). */
const LATE_POINT = /draining|refund|capture/;
const TEST_OPTIONS = { timeout: 480_000 };

/**
 * Failures that buyers may see if seat locks are lost. Two buyers get the same seat, and the second is rejected later.
 * Or an idempotency key is lost, and a retry becomes a new attempt.
 */
const ALLOWED_FAILURES =
  / accepted, \d+ rejected as taken$| is REJECTED, expected \w+$|returned different reservations$|with other seats returned .*"accepted"/;

/** Every audit reads all earlier sales of its stack. */
const ROUNDS_PER_STACK = 25;
const isInSample = (round: CrashRound): boolean => rounds !== fixedRounds || sampleOfRounds.includes(round);
const stacks = Map.groupBy(rounds.entries(), ([index, round]) =>
  isInSample(round) ? Math.floor(index / ROUNDS_PER_STACK) : 'long',
);

const UNRELIABLE_PROVIDER = {
  lostResponseShare: 0.03,
  doubledWebhookShare: 0.3,
  lateWebhookShare: 0.3,
  missingWebhookShare: 0.3,
  webhookDelayMs: 2000,
  webhooksForRequests: true,
  refundDelayMs: 200,
  // A buyer waits for the search if Redis has lost the end of an attempt with another card.
  searchLagMs: 3000,
};

for (const [key, ofStack] of stacks) {
  describe('a running sale', longUnless(key !== 'long'), () => {
    testRounds(ofStack);
  });
}

function testRounds(ofStack: readonly (readonly [index: number, round: CrashRound])[]): void {
  const hasViewers = ofStack.some(([, { victim }]) => viewers.includes(victim) || victim === 'broker-emptied');
  let stack: SaleStack;

  async function shown(eventId: string) {
    const { apps } = stack.endpoints;
    const { states } = await read<{ states: string }>(`${apps['seat-projector']}/halls/${eventId}/snapshot`);
    const minutes = await read<{ orders: number }[]>(`${apps['event-statistics']}/statistics/${eventId}`);
    return { sold: states.split('s').length - 1, orders: minutes.reduce((sum, { orders }) => sum + orders, 0) };
  }

  beforeAll(async () => {
    stack = await SaleStack.start({
      ...(hasViewers && { seatMap: true, console: {}, ports: { eventStatistics: null } }),
      paymentSimulator: UNRELIABLE_PROVIDER,
      // A static member gets its partitions back without waiting for the session of the killed process to end.
      appEnvironment: { GROUP_INSTANCE_ID: 'only' },
    });
  });
  afterAll(() => stack?.[Symbol.asyncDispose]());
  beforeEach(() => reportLogTails(() => stack.processes.values()));

  for (const [index, round] of ofStack) {
    const { victim, point } = round;
    const { label, rule, signal, locksMayBeLost } = victimPlan(victim);
    it(`${rule}: continues when ${label} is killed ${point} (round ${index + 1})`, TEST_OPTIONS, async () => {
      console.log(`round ${index + 1} of ${rounds.length}: ${replayVariables(round)}`);
      const report = await runCrashRound(stack, round);
      const { violations, failures, exit, eventId, ...figures } = report;
      console.log(`  ${report.times.at(-1)} s ${JSON.stringify(figures)}`);
      for (const failure of failures) console.log(`  ${failure}`);
      for (const { rule: violated, message } of violations) console.log(`  ${violated}: ${message}`);

      if (signal === 'SIGKILL') expect(exit.signal).toBe('SIGKILL');
      expect(report.unexpectedExits).toEqual([]);
      expect(victim === 'broker-emptied' ? besidesRejectedLosses(violations) : violations).toEqual([]);
      expect(violations.length).toBeLessThanOrEqual(report.incomplete);
      expect(report.refunded).toBe(report.cancelled + report.rejected + report.paidTwice);
      expect(report.cancelled).toBeGreaterThanOrEqual(saleSize.cancellations);
      expect(report.accepted).toBeGreaterThan(saleSize.buyers);
      if (!LATE_POINT.test(point)) expect(report.accepted).toBeGreaterThan(report.acceptedBefore);
      expect(report.lateRejections).toBe(report.rejected - (victim === 'broker-emptied' ? report.incomplete : 0));
      expect(failures.filter((one) => !(locksMayBeLost && ALLOWED_FAILURES.test(one)))).toEqual([]);
      if (!locksMayBeLost) expect(report).toMatchObject({ rejected: 0, paidTwice: 0 });
      if (!hasViewers) return;
      const orders = await stack.queryNumber('SELECT count(DISTINCT order_id) FROM reservations WHERE event_id = $1', [
        eventId,
      ]);
      // A lost key that is used for other seats makes a second order with the same id, which the database rejects.
      const reusedKeys = failures.filter((one) => one.includes('with other seats returned')).length;
      const expected = { sold: report.confirmed, orders: orders + reusedKeys };
      await expect.poll(() => shown(eventId), { timeout: 120_000 }).toEqual(expected);
    });
  }

  it('P13: ends with money that adds up at the provider, and no open authorization', TEST_OPTIONS, async () => {
    const { violations, money } = await stack.auditAfterReconciliation();
    const hasLostLog = ofStack.some(([, { victim }]) => victim === 'broker-emptied');
    expect(hasLostLog ? besidesRejectedLosses(violations) : violations).toEqual([]);
    expect(money).toHaveLength(ofStack.length);
    for (const { captured, refunded, sold } of money) expect([captured - refunded, refunded > 0]).toEqual([sold, true]);
  });

  if (!ofStack.some(([, { victim }]) => victim === 'postgres-restored')) return;
  // The last test of its stack, because it leaves the damage behind.
  it(
    'T15, negative control: sells a paid seat again if the position is not stored with the orders',
    TEST_OPTIONS,
    async () => {
      const shop = await Shop.open(stack);
      // The positions and the time of the relay then stay where they are, as those at the brokers do.
      const restore = await backUp(stack.endpoints.databaseUrl, ['log_positions', 'recovery']);
      expect(await shop.waitForOutcome(await shop.buy('first', [1]))).toBe('CONFIRMED');
      await waitUntilIdle(stack.endpoints);
      await restore();
      // Redis is the second safeguard: it keeps a sold seat off sale that the database does not know (T19).
      await kill(stack, 'redis-emptied');
      await restartVictim(stack, 'redis-emptied');
      let attempt = 0;
      const second = await until('the seat on sale again', async () => {
        const result = await shop.reserve('second', [1], `key-${(attempt += 1)}`);
        return result.type === 'accepted' && result.order;
      });
      expect(await shop.waitForOutcome(second)).toBe('CONFIRMED');
      const { violations } = await stack.auditWhenIdle(shop.journal);
      expect(violations.map(({ rule }) => rule)).toEqual(expect.arrayContaining(['accepted-lost', 'money-differs']));
    },
  );
}
