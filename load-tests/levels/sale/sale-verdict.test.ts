import { describe, expect, it } from 'vitest';
import { defaultSettings, type Settings } from '../../engine/plan/settings.ts';
import { factsOf } from '@seatlog/audit/testing';
import { saleVerdict } from './sale-verdict.ts';

const sound = factsOf({
  seatCount: 2,
  actions: [{ type: 'buy', buyer: 1, seats: [1, 2], ignoresLocks: false, repeated: false }],
  turns: [0],
});
const withoutEvents = { ...sound, log: { ...sound.log, reservationEvents: [] } };

describe('the verdict of a sale', () => {
  it('counts an order once that is missing in both the log and the database', () => {
    const facts = { ...withoutEvents, locks: [], database: { ...sound.database, orders: [], reservations: [] } };
    expect(saleVerdict(facts, defaultSettings).verdict.lost).toMatchObject({ found: 1, examined: 1, expected: 'none' });
  });

  it('reports the other rules of the audit as violations', () => {
    expect(saleVerdict(sound, defaultSettings).violations).toEqual([]);
    expect(saleVerdict({ ...sound, locks: [] }, defaultSettings).violations).toEqual([
      expect.stringMatching(/^redis-differs: .*, and 1 more$/),
    ]);
  });

  it('expects no events with mode=sync', () => {
    expect(saleVerdict(withoutEvents, { ...defaultSettings, mode: 'sync' })).toMatchObject({
      verdict: { lost: { found: 0 } },
      violations: [],
    });
    expect(saleVerdict(withoutEvents, defaultSettings).verdict.lost?.found).toBe(1);
  });

  it.each<[Settings['acks'], string, string]>([
    ['all', 'kill-leader', 'none'],
    ['1', 'kill-worker', 'none'],
    ['1', 'slow-followers+kill-leader', 'possible'],
    ['0', 'kill:broker-1', 'possible'],
  ])('with acks=%s and %s expects as loss: %s', (acks, fault, expected) => {
    expect(saleVerdict(sound, { ...defaultSettings, acks, fault }).verdict.lost?.expected).toBe(expected);
  });
});
