import { useVirtualTime } from '@seatlog/local-stack/testing';
import { expect, it } from 'vitest';
import { RecentPayments } from './recent-payments.ts';

const { pass, after } = useVirtualTime();

/** The provider takes a second to list the payments that it had at the start of a read. */
function providerWith(attempts: string[]) {
  const reads: number[] = [];
  const seen: string[] = [];
  const recent = new RecentPayments(async function* (since) {
    reads.push(since);
    for (const attempt of await after(1000, [...attempts])()) {
      if (attempt === 'error') throw new Error('down');
      seen.push(attempt);
      yield { id: `pi_${attempt}`, metadata: { seatlog_attempt: attempt } };
    }
  });
  return { recent, reads, seen };
}

it('P17: reads the list once for all attempts that wait, from the earliest of their times', async () => {
  const { recent, reads } = providerWith(['a', 'other', 'b']);
  const found = Promise.all([recent.referenceOf('a', 7), recent.referenceOf('b', 5), recent.referenceOf('c', 9)]);
  await pass(1000);
  expect([await found, reads]).toEqual([['pi_a', 'pi_b', undefined], [5]]);
});

it('P17: stops reading when it has all payments', async () => {
  const { recent, seen } = providerWith(['a', 'older']);
  await Promise.all([recent.referenceOf('a', 0), pass(1000)]);
  expect(seen).toEqual(['a']);
});

it('P17: gives no attempt the result of a read that began before it asked, and pauses between reads', async () => {
  const attempts: string[] = [];
  const { recent, reads } = providerWith(attempts);
  const first = recent.referenceOf('a', 0);
  await pass(500);
  attempts.push('b');
  const second = recent.referenceOf('b', 0);
  await pass(10_000);
  expect([await first, reads.length]).toEqual([undefined, 1]);
  await pass(1500);
  expect([await second, reads.length]).toEqual(['pi_b', 2]);
});

it('P17: does not take a failed read for a missing payment, and reads again', async () => {
  const attempts = ['error'];
  const { recent } = providerWith(attempts);
  await Promise.all([expect(recent.referenceOf('a', 0)).rejects.toThrow('down'), pass(1000)]);
  attempts[0] = 'a';
  expect((await Promise.all([recent.referenceOf('a', 0), pass(11_000)]))[0]).toBe('pi_a');
});
