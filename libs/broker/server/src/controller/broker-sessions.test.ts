import { describe, expect, test } from 'vitest';
import { BrokerSessions } from './broker-sessions.ts';

const TIMEOUT_MS = 9000;

function ids(expired: readonly { readonly brokerId: number }[]): readonly number[] {
  return expired.map(({ brokerId }) => brokerId);
}

const it = test.extend('sessions', () => new BrokerSessions(TIMEOUT_MS));

describe('R14: a broker session', () => {
  it('expires after the session timeout without a heartbeat, and not before', ({ sessions }) => {
    sessions.open(1, 10, 0);
    sessions.open(2, 11, 0);
    sessions.touch(2, 11, 20, 5000);
    expect(ids(sessions.expired(8999))).toEqual([]);
    expect(ids(sessions.expired(9000))).toEqual([1]);
    expect(ids(sessions.expired(13_999))).toEqual([1]);
    expect(ids(sessions.expired(14_000))).toEqual([1, 2]);
  });

  it('belongs to one incarnation: an earlier epoch is not alive and cannot close it', ({ sessions }) => {
    sessions.open(1, 10, 0);
    sessions.open(1, 30, 100);
    sessions.close(1, 10);
    expect([sessions.isAlive(1, 10, 200), sessions.isAlive(1, 30, 200)]).toEqual([false, true]);
    sessions.close(1, 30);
    expect(sessions.isAlive(1, 30, 200)).toBe(false);
  });

  it('F27: does not expire while the controller is stalled', ({ sessions }) => {
    sessions.open(1, 10, 0);
    sessions.extend(20_000);
    expect(ids(sessions.expired(28_999))).toEqual([]);
    expect(ids(sessions.expired(29_000))).toEqual([1]);
  });
});

describe('the metadata offsets of brokers', () => {
  it('come from their heartbeats and never decrease (F23)', ({ sessions }) => {
    sessions.open(1, 10, 0);
    expect(sessions.haveReached([1], 0)).toBe(false);
    sessions.touch(1, 10, 40, 1);
    sessions.touch(1, 10, 30, 2);
    expect([sessions.haveReached([1], 40), sessions.haveReached([1], 41)]).toEqual([true, false]);
  });

  it('are unknown for a broker without a session, which delays the others', ({ sessions }) => {
    sessions.touch(1, 10, 40, 1);
    expect([sessions.haveReached([], 40), sessions.haveReached([1, 2], 40)]).toEqual([true, false]);
  });

  it('the offset of a shutdown is the one of its first request', ({ sessions }) => {
    sessions.open(1, 10, 0);
    expect([sessions.controlledShutdownOffset(1, 50), sessions.controlledShutdownOffset(1, 60)]).toEqual([50, 50]);
  });
});
