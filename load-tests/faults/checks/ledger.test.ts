import { checkHistory, HistoryRecorder } from '@seatlog/history';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { historyVerdict } from './history-verdict.ts';
import { Ledger } from './ledger.ts';
import type { Verdict } from '../../run/verdict.ts';

const NONE = { lost: 'none', duplicated: 'none', reordered: 'none' } as const;

/** `sends` has one letter per record: acknowledged, refused or unknown. */
function ledgerOf(sends: string, log: readonly number[], producers = 1): Ledger {
  const ledger = new Ledger(sends.length);
  for (const [number, outcome] of sends.split('').entries()) {
    ledger.onSent();
    if (outcome === 'a') ledger.onAcked(number);
    if (outcome === 'r') ledger.onRefused(number);
  }
  for (const [offset, number] of log.entries())
    ledger.onRead({ number, producer: number % producers, partition: 0, offset });
  return ledger;
}

const found = (verdict: Verdict) =>
  Object.fromEntries(Object.entries(verdict).map(([name, outcome]) => [name, outcome.found]));

describe('the ledger', () => {
  it.each([
    ['aar', [0, 1], {}],
    ['aaa', [0], { lost: 2 }],
    ['aaa', [0, 1, 0, 0, 2], { duplicated: 1 }],
    ['aaa', [2, 0, 1], { reordered: 2 }],
    ['auu', [0, 2], { undecided: 2 }],
  ])('counts the sends %s and the log %j as %j', (sends, log, expected) => {
    expect(found(ledgerOf(sends, log).verdict(NONE, null))).toEqual({
      lost: 0,
      duplicated: 0,
      reordered: 0,
      undecided: 0,
      ...expected,
    });
  });

  it('expects no order between producers', () => {
    expect(ledgerOf('aaaa', [1, 3, 0, 2], 2).verdict(NONE, null).reordered?.found).toBe(0);
  });

  it('reports records that were refused or never sent', () => {
    expect(ledgerOf('ar', [0, 1, 2]).violations).toEqual([
      'record 1 at offset 1 of partition 0 was refused',
      'record 2 at offset 2 of partition 0 was never sent',
    ]);
  });

  it('reports an unknown result and not 0 if the reader fails', () => {
    expect(found(ledgerOf('aa', [0, 1]).verdict(NONE, 'no leader'))).toMatchObject({
      lost: null,
      duplicated: null,
      reordered: null,
    });
  });

  it('agrees with the history checker', async () => {
    const sent = 6;
    // The history counts a reordering once, and the ledger counts each record that it affects.
    const comparable = (verdict: Verdict) => ({ ...found(verdict), reordered: verdict.reordered?.found !== 0 });
    await fc.assert(
      fc.property(fc.array(fc.nat(sent - 1)), (log) => {
        const recorder = new HistoryRecorder();
        for (let value = 0; value < sent; value += 1) {
          recorder
            .begin('producer', [{ type: 'send', partition: 'p', value, offset: null }])
            .succeeded(log.includes(value) ? [log.indexOf(value)] : []);
        }
        recorder.polled('reader', 'p', [...log.entries()]);
        const { verdict } = historyVerdict(checkHistory(recorder.history), { sent, acked: sent, unknown: 0 }, true);
        expect(comparable(ledgerOf('a'.repeat(sent), log).verdict(NONE, null))).toEqual(comparable(verdict));
      }),
    );
  });
});
