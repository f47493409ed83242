import { ErrorCode } from '@seatlog/kafka-protocol';
import { type WriteOutcome, randomUuid } from '@seatlog/metadata-quorum';
import { describe, expect, test } from 'vitest';
import { CONTROLLER, ControllerHarness, HEARTBEAT_MS, SESSION_MS } from './testing/controller-harness.ts';

const it = test.extend('harness', () => new ControllerHarness());

describe('R14: fencing', () => {
  it('removes a broker from leaderships and ISRs when its session times out', ({ harness }) => {
    harness.start(1, 2, 3);
    harness.createTopic('t', 3);
    const { leader } = harness.partition('t');
    const others = [1, 2, 3].filter((id) => id !== leader);
    harness.advance(SESSION_MS - 500, ...others);
    expect(harness.isFenced(leader)).toBe(false);
    harness.advance(1000, ...others);
    expect(harness.isFenced(leader)).toBe(true);
    const after = harness.partition('t');
    expect(after.isr).not.toContain(leader);
    expect(others).toContain(after.leader);
    expect(after.leaderEpoch).toBe(1);
  });

  it('uses only the monotonic clock', ({ harness }) => {
    harness.start(1);
    harness.clock.jump(3_600_000);
    harness.advance(2000, 1);
    expect(harness.isFenced(1)).toBe(false);
  });

  it('F27: does not fence brokers whose heartbeats waited while the controller was stalled', ({ harness }) => {
    harness.start(1);
    // One long stall: the overdue session check runs late.
    const stalled = harness.clock;
    const advance = stalled.monotonic.bind(stalled);
    stalled.monotonic = () => advance() + 30_000;
    harness.clock.advance(500);
    expect(harness.isFenced(1)).toBe(false);
    harness.clock.advance(SESSION_MS);
    expect(harness.isFenced(1)).toBe(true);
  });

  it('opens a fresh session for each unfenced broker when another controller takes over', ({ harness }) => {
    harness.start(1, 2);
    harness.advance(SESSION_MS - 1000);
    harness.quorum.lead(101);
    harness.clock.advance(60_000);
    expect([harness.isFenced(1), harness.isFenced(2)]).toEqual([false, false]);
    harness.quorum.lead(CONTROLLER);
    harness.advance(SESSION_MS - 500, 2);
    expect([harness.isFenced(1), harness.isFenced(2)]).toEqual([false, false]);
    harness.advance(1000, 2);
    expect([harness.isFenced(1), harness.isFenced(2)]).toEqual([true, false]);
  });

  it('F20: does not open a fresh session for a broker that was the controller and died', ({ harness }) => {
    harness.start(1, 2);
    harness.quorum.lead(1);
    harness.clock.advance(60_000);
    harness.loseLeader(1);
    harness.clock.advance(2500);
    harness.quorum.lead(CONTROLLER);
    harness.advance(SESSION_MS - 3000, 2);
    expect([harness.isFenced(1), harness.isFenced(2)]).toEqual([false, false]);
    harness.advance(500, 2);
    expect([harness.isFenced(1), harness.isFenced(2)]).toEqual([true, false]);
  });

  it('leaves a resigned controller that is alive enough time for a heartbeat', ({ harness }) => {
    harness.start(1);
    harness.quorum.lead(1);
    harness.loseLeader(1);
    harness.clock.advance(60_000);
    harness.quorum.lead(CONTROLLER);
    harness.clock.advance(HEARTBEAT_MS - 1);
    expect(harness.isFenced(1)).toBe(false);
    harness.clock.advance(1);
    expect(harness.isFenced(1)).toBe(true);
  });

  it('F20: fences a broker when its session expires, not at the next periodic check', ({ harness }) => {
    harness.start(1);
    harness.clock.advance(333);
    harness.beat(1);
    harness.clock.advance(SESSION_MS - 1);
    expect(harness.isFenced(1)).toBe(false);
    harness.clock.advance(1);
    expect(harness.isFenced(1)).toBe(true);
  });

  it('F21: unfences a zombie that returns, and it is no longer a leader', ({ harness }) => {
    harness.start(1, 2);
    harness.createTopic('t', 2);
    const zombie = harness.partition('t').leader;
    const other = zombie === 1 ? 2 : 1;
    harness.advance(SESSION_MS + 1000, other);
    expect(harness.isFenced(zombie)).toBe(true);
    // Its metadata is from before it was paused, and contains its own registration.
    const response = harness.beat(zombie, { offset: harness.epochs.get(zombie) ?? -1 });
    expect(response).toMatchObject({ errorCode: 0, isFenced: false, isCaughtUp: true });
    expect(harness.partition('t')).toMatchObject({ leader: other, isr: [other] });
  });
});

describe('registrations', () => {
  it('start fenced; a broker is unfenced when it has caught up with its registration and requests it', ({
    harness,
  }) => {
    const { brokerEpoch } = harness.register(1);
    expect(harness.isFenced(1)).toBe(true);
    expect(harness.beat(1, { offset: brokerEpoch - 1 })).toMatchObject({ isFenced: true, isCaughtUp: false });
    expect(harness.beat(1, { wantFence: true })).toMatchObject({ isFenced: true, isCaughtUp: true });
    expect(harness.beat(1, { offset: brokerEpoch })).toMatchObject({ isFenced: false, isCaughtUp: true });
    expect(harness.isFenced(1)).toBe(false);
    expect(harness.beat(1, { wantFence: true })).toMatchObject({ isFenced: true });
  });

  it('F23: are idempotent within one incarnation', ({ harness }) => {
    const incarnation = randomUuid(harness.random);
    const first = harness.register(1, incarnation);
    harness.beat(1);
    expect(harness.register(1, incarnation)).toEqual(first);
    expect(harness.isFenced(1)).toBe(false);
  });

  it('F23: fail while another process with the same id is alive, and succeed when its session has expired', ({
    harness,
  }) => {
    harness.start(1, 2);
    const epoch = harness.epochs.get(1);
    expect(harness.register(1).errorCode).toBe(ErrorCode.DUPLICATE_BROKER_REGISTRATION);
    expect(harness.quorum.image.brokers.get(1)?.epoch).toBe(epoch);
    harness.advance(SESSION_MS + 500, 2);
    expect(harness.register(1).errorCode).toBe(ErrorCode.NONE);
  });

  it('succeed immediately for a broker in the controller’s own process, because its log directory is locked', () => {
    const harness = new ControllerHarness(1);
    harness.start(1);
    expect(harness.register(1).errorCode).toBe(ErrorCode.NONE);
  });

  it('F23: heartbeats of an earlier incarnation get STALE_BROKER_EPOCH and renew no session', ({ harness }) => {
    harness.start(1);
    const first = harness.epochs.get(1) ?? -1;
    harness.advance(SESSION_MS + 500);
    harness.start(1);
    expect(harness.beat(1, { epoch: first }).errorCode).toBe(ErrorCode.STALE_BROKER_EPOCH);
    harness.clock.advance(SESSION_MS - 500);
    harness.beat(1, { epoch: first });
    harness.clock.advance(1000);
    expect(harness.isFenced(1)).toBe(true);
  });

  it('F23: a heartbeat that a later one has overtaken changes nothing', ({ harness }) => {
    const { brokerEpoch } = harness.register(1);
    harness.beat(1);
    harness.beat(1);
    expect(harness.beat(1, { wantFence: true, offset: brokerEpoch })).toMatchObject({ isFenced: false });
    expect(harness.isFenced(1)).toBe(false);
    expect(harness.beat(1, { wantFence: true })).toMatchObject({ isFenced: true });
  });

  it('are required for heartbeats: BROKER_ID_NOT_REGISTERED', () => {
    expect(new ControllerHarness().beat(7, { epoch: 3 }).errorCode).toBe(ErrorCode.BROKER_ID_NOT_REGISTERED);
  });

  it('F24: remove a broker from its ISRs after an unclean shutdown', ({ harness }) => {
    harness.start(1, 2);
    harness.createTopic('t', 2);
    const epoch = harness.epochs.get(1) ?? -1;
    harness.advance(SESSION_MS + 500, 2);
    harness.register(1, randomUuid(harness.random), epoch - 1);
    harness.beat(1);
    expect(harness.partition('t')).toMatchObject({ leader: 2, isr: [2], elr: [] });
  });
});

describe('R14: a controlled shutdown', () => {
  it('moves leaderships and leaves ISRs immediately; the broker may stop once every live broker has that metadata', ({
    harness,
  }) => {
    harness.start(1, 2, 3);
    harness.createTopic('t', 3);
    const stopping = harness.partition('t').leader;
    const others = [1, 2, 3].filter((id) => id !== stopping);
    const known = harness.quorum.image.lastOffset;
    expect(harness.beat(stopping, { wantShutDown: true })).toMatchObject({ shouldShutDown: false });
    expect(harness.partition('t').isr).not.toContain(stopping);
    expect(others).toContain(harness.partition('t').leader);
    for (const id of others) harness.beat(id, { offset: known });
    expect(harness.beat(stopping, { wantShutDown: true })).toMatchObject({ shouldShutDown: false });
    for (const id of others) harness.beat(id);
    expect(harness.beat(stopping, { wantShutDown: true })).toMatchObject({ shouldShutDown: true });
    expect(harness.isFenced(stopping)).toBe(true);
  });

  it('completes immediately for a broker that leads nothing, and removes it from every ISR', ({ harness }) => {
    harness.start(1, 2);
    harness.createTopic('t', 2);
    const follower = harness.partition('t').leader === 1 ? 2 : 1;
    expect(harness.beat(follower, { wantShutDown: true })).toMatchObject({ shouldShutDown: true });
    expect(harness.partition('t').isr).not.toContain(follower);
  });

  it('F23: is idempotent', ({ harness }) => {
    harness.start(1, 2);
    harness.createTopic('t', 2);
    const stopping = harness.partition('t').leader;
    for (const _time of [1, 2, 3]) harness.beat(stopping, { wantShutDown: true });
    expect(harness.partition('t')).toMatchObject({ leaderEpoch: 1, partitionEpoch: 1 });
  });

  it('also completes for a fenced broker and for the only broker', ({ harness }) => {
    harness.register(1);
    expect(harness.beat(1, { wantShutDown: true }).shouldShutDown).toBe(true);
    harness.start(2);
    harness.createTopic('t', 1);
    expect(harness.beat(2, { wantShutDown: true }).shouldShutDown).toBe(false);
    expect(harness.beat(2, { wantShutDown: true }).shouldShutDown).toBe(true);
  });

  it('F26: continues under the next controller', ({ harness }) => {
    harness.start(1, 2);
    harness.createTopic('t', 2);
    const stopping = harness.partition('t').leader;
    harness.beat(stopping, { wantShutDown: true });
    harness.quorum.lead(101);
    harness.quorum.lead(CONTROLLER);
    expect(harness.beat(stopping, { wantShutDown: true }).shouldShutDown).toBe(false);
    harness.beat(stopping === 1 ? 2 : 1);
    expect(harness.beat(stopping, { wantShutDown: true }).shouldShutDown).toBe(true);
  });
});

describe('leaders', () => {
  it('move back to preferred replicas that are in sync again, at the end of the interval', ({ harness }) => {
    harness.start(1, 2);
    harness.createTopic('t', 2);
    const { replicas, leader } = harness.partition('t');
    const other = replicas.find((id) => id !== leader) ?? -1;
    expect(leader).toBe(replicas[0]);
    harness.advance(SESSION_MS + 1000, other);
    harness.start(leader);
    harness.propose('t', replicas);
    expect(harness.partition('t').leader).toBe(other);
    harness.advance(280_000, 1, 2);
    expect(harness.partition('t').leader).toBe(other);
    harness.advance(20_000, 1, 2);
    expect(harness.partition('t').leader).toBe(leader);
  });
});

it('responds with NOT_CONTROLLER outside a term, and fences no broker', ({ harness }) => {
  harness.start(1);
  harness.quorum.lead(101);
  const outcomes: WriteOutcome<unknown>[] = [];
  harness.service.heartbeat(
    {
      brokerId: 1,
      brokerEpoch: 1,
      currentMetadataOffset: 1,
      wantFence: false,
      wantShutDown: false,
      isConnected: () => true,
    },
    (outcome) => outcomes.push(outcome),
  );
  expect(outcomes).toMatchObject([{ type: 'failed', errorCode: ErrorCode.NOT_CONTROLLER }]);
  expect(harness.clock.pending).toBe(0);
});
