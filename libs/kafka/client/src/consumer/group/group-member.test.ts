import { ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { KafkaClientError } from '../../errors.ts';
import type { JoinResponse, MemberEffect } from './group-events.ts';
import { GroupMember } from './group-member.ts';
import type { TopicPartition } from '../types.ts';

const partitionsOf = (...partitions: number[]): TopicPartition[] =>
  partitions.map((partition) => ({ topic: 't', partition }));
const joinResponse = (more: Partial<JoinResponse> = {}): JoinResponse => ({
  errorCode: 0,
  generationId: 1,
  protocolName: 'range',
  leader: 'other',
  memberId: 'me',
  skipAssignment: false,
  members: [],
  ...more,
});
const lost = new KafkaClientError('CONNECTION_CLOSED', 'closed', { retriable: true, hint: '' });

/** Formats effects for comparison. */
function formatEffects(effects: readonly MemberEffect[]): string[] {
  const list = (partitions: readonly TopicPartition[]): string =>
    partitions.map(({ partition }) => partition).join(',');
  return effects.map((effect) => {
    switch (effect.type) {
      case 'join':
        return `join as "${effect.memberId}" holding [${list(effect.owned)}]`;
      case 'revoke':
        return `${effect.isLost ? 'lose' : 'revoke'} [${list(effect.partitions)}]`;
      case 'assign':
        return `assign [${list(effect.partitions)}]`;
      case 'fail':
        return `fail ${effect.error.code}`;
      case 'leave':
        return `leave as "${effect.memberId}"`;
      default:
        return effect.type;
    }
  });
}

/** Returns a member with a stable assignment. */
function stable(
  partitions: TopicPartition[],
  options: { cooperative?: boolean; isStatic?: boolean } = {},
): GroupMember {
  const member = new GroupMember({ groupId: 'g', isStatic: false, cooperative: false, ...options });
  member.step({ type: 'start' });
  member.onEffectResult({ type: 'coordinator-found' });
  member.onEffectResult({ type: 'joined', response: joinResponse() });
  member.onEffectResult({ type: 'synced', errorCode: 0, partitions });
  member.onEffectResult({ type: 'assigned' });
  expect(member.state).toBe('stable');
  return member;
}

/** Runs the next rebalance, starting with the JoinGroup response. */
function rebalance(member: GroupMember, generationId: number, partitions: TopicPartition[]): string[] {
  member.onEffectResult({ type: 'joined', response: joinResponse({ generationId }) });
  return formatEffects(member.onEffectResult({ type: 'synced', errorCode: 0, partitions }));
}

describe('group member', () => {
  it('joins with the id from the coordinator, computes the assignment as leader, and becomes stable', () => {
    const member = new GroupMember({ groupId: 'g', isStatic: false, cooperative: false });
    expect(formatEffects(member.step({ type: 'start' }))).toEqual(['find-coordinator']);
    expect(formatEffects(member.onEffectResult({ type: 'coordinator-found' }))).toEqual(['join as "" holding []']);
    const required = joinResponse({ errorCode: ErrorCode.MEMBER_ID_REQUIRED, memberId: 'me' });
    expect(formatEffects(member.onEffectResult({ type: 'joined', response: required }))).toEqual([
      'join as "me" holding []',
    ]);
    expect(formatEffects(member.onEffectResult({ type: 'joined', response: joinResponse({ leader: 'me' }) }))).toEqual([
      'compute-assignment',
    ]);
    expect(formatEffects(member.onEffectResult({ type: 'assignment-computed', assignments: [] }))).toEqual(['sync']);
    expect(
      formatEffects(member.onEffectResult({ type: 'synced', errorCode: 0, partitions: partitionsOf(0, 1) })),
    ).toEqual(['assign [0,1]']);
    expect(formatEffects(member.onEffectResult({ type: 'assigned' }))).toEqual([]);
    expect([member.state, member.generation, member.isLeader]).toEqual(['stable', 1, true]);
  });

  it('eager: revokes all partitions before it rejoins', () => {
    const member = stable(partitionsOf(0, 1, 2));
    const heartbeat = { type: 'heartbeat-completed', errorCode: ErrorCode.REBALANCE_IN_PROGRESS } as const;
    expect(formatEffects(member.onEffectResult(heartbeat))).toEqual(['revoke [0,1,2]']);
    expect(member.owns({ topic: 't', partition: 1 })).toBe(true);
    expect(formatEffects(member.onEffectResult({ type: 'revoked' }))).toEqual(['join as "me" holding []']);
    expect(member.owns({ topic: 't', partition: 1 })).toBe(false);
    expect(rebalance(member, 2, partitionsOf(1))).toEqual(['assign [1]']);
  });

  it('cooperative: keeps its partitions while it joins, revokes those that move, and rejoins', () => {
    const member = stable(partitionsOf(0, 1, 2), { cooperative: true });
    expect(
      formatEffects(member.onEffectResult({ type: 'heartbeat-completed', errorCode: ErrorCode.REBALANCE_IN_PROGRESS })),
    ).toEqual(['join as "me" holding [0,1,2]']);
    expect(rebalance(member, 2, partitionsOf(0, 1))).toEqual(['revoke [2]']);
    expect(formatEffects(member.onEffectResult({ type: 'revoked' }))).toEqual(['assign []']);
    expect(formatEffects(member.onEffectResult({ type: 'assigned' }))).toEqual(['join as "me" holding [0,1]']);
    expect(rebalance(member, 3, partitionsOf(0, 1))).toEqual(['assign []']);
    expect(formatEffects(member.onEffectResult({ type: 'assigned' }))).toEqual([]);
    expect(member.state).toBe('stable');
  });

  it.each([ErrorCode.ILLEGAL_GENERATION, ErrorCode.UNKNOWN_MEMBER_ID])(
    'F28: loses its partitions after error %i, because the group has rebalanced without it',
    (errorCode) => {
      const member = stable(partitionsOf(0, 1));
      expect(formatEffects(member.onEffectResult({ type: 'heartbeat-completed', errorCode }))).toEqual(['lose [0,1]']);
      expect(member.generation).toBe(-1);
      const id = errorCode === ErrorCode.UNKNOWN_MEMBER_ID ? '' : 'me';
      expect(formatEffects(member.onEffectResult({ type: 'revoked' }))).toEqual([`join as "${id}" holding []`]);
    },
  );

  it('F28: finds a lost coordinator again and stays stable without a rebalance', () => {
    const member = stable(partitionsOf(0));
    expect(
      formatEffects(member.onEffectResult({ type: 'heartbeat-completed', errorCode: ErrorCode.NOT_COORDINATOR })),
    ).toEqual(['find-coordinator']);
    expect(formatEffects(member.onEffectResult({ type: 'connection-lost', error: lost }))).toEqual(['retry-later']);
    expect(formatEffects(member.step({ type: 'retry-due' }))).toEqual(['find-coordinator']);
    expect(formatEffects(member.onEffectResult({ type: 'coordinator-found' }))).toEqual(['heartbeat']);
    expect([member.state, member.owned]).toEqual(['stable', partitionsOf(0)]);
  });

  it('rejoins if the connection is lost during a join', () => {
    const member = new GroupMember({ groupId: 'g', isStatic: false, cooperative: false });
    member.step({ type: 'start' });
    member.onEffectResult({ type: 'coordinator-found' });
    expect(formatEffects(member.onEffectResult({ type: 'connection-lost', error: lost }))).toEqual(['retry-later']);
    member.step({ type: 'retry-due' });
    expect(formatEffects(member.onEffectResult({ type: 'coordinator-found' }))).toEqual(['join as "" holding []']);
  });

  it.each([
    ErrorCode.FENCED_INSTANCE_ID,
    ErrorCode.GROUP_AUTHORIZATION_FAILED,
    ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
    ErrorCode.INVALID_SESSION_TIMEOUT,
  ])('fails on error %i', (errorCode) => {
    const member = new GroupMember({ groupId: 'g', isStatic: false, cooperative: false });
    member.step({ type: 'start' });
    member.onEffectResult({ type: 'coordinator-found' });
    const effects = member.onEffectResult({ type: 'joined', response: joinResponse({ errorCode }) });
    expect(effects.map(({ type }) => type)).toEqual(['fail']);
    expect(member.step({ type: 'close' })).toEqual([]);
  });

  it('leaves when a poll is overdue, and rejoins at the next poll', () => {
    const member = stable(partitionsOf(0, 1));
    expect(formatEffects(member.step({ type: 'poll-overdue' }))).toEqual(['leave as "me"', 'lose [0,1]']);
    expect(formatEffects(member.onEffectResult({ type: 'left' }))).toEqual([]);
    expect(formatEffects(member.onEffectResult({ type: 'revoked' }))).toEqual([]);
    expect(member.state).toBe('poll-timed-out');
    expect(formatEffects(member.step({ type: 'polled' }))).toEqual(['find-coordinator']);
    expect(formatEffects(member.onEffectResult({ type: 'coordinator-found' }))).toEqual(['join as "" holding []']);
  });

  it('close revokes the partitions and leaves the group, except for a static member', () => {
    const member = stable(partitionsOf(0));
    expect(formatEffects(member.step({ type: 'close' }))).toEqual(['revoke [0]']);
    expect(formatEffects(member.onEffectResult({ type: 'revoked' }))).toEqual(['leave as "me"']);
    expect(formatEffects(member.onEffectResult({ type: 'left' }))).toEqual(['done']);
    const fixed = stable(partitionsOf(0), { isStatic: true });
    expect(formatEffects(fixed.step({ type: 'close' }))).toEqual(['revoke [0]']);
    expect(formatEffects(fixed.onEffectResult({ type: 'revoked' }))).toEqual(['done']);
  });

  it.each(['finding', 'joining', 'syncing', 'revoking', 'assigning', 'poll-timed-out'])(
    'closes in state %s',
    (state) => {
      const member = memberIn(state);
      const seen: string[] = [];
      let effects = formatEffects(member.step({ type: 'close' }));
      for (let turns = 0; turns < 6; turns++) {
        seen.push(...effects);
        if (seen.includes('done')) break;
        const revoked = member.onEffectResult({ type: 'revoked' });
        const assigned = member.onEffectResult({ type: 'assigned' });
        effects = formatEffects([
          ...revoked,
          ...assigned,
          ...(seen.some((one) => one.startsWith('leave')) ? member.onEffectResult({ type: 'left' }) : []),
        ]);
      }
      expect(seen.at(-1)).toBe('done');
      expect(member.state).toBe('left');
    },
  );

  it('ignores a late heartbeat response during a rebalance', () => {
    const member = stable(partitionsOf(0), { cooperative: true });
    member.onEffectResult({ type: 'heartbeat-completed', errorCode: ErrorCode.REBALANCE_IN_PROGRESS });
    expect(member.state).toBe('joining');
    expect(
      formatEffects(member.onEffectResult({ type: 'heartbeat-completed', errorCode: ErrorCode.UNKNOWN_MEMBER_ID })),
    ).toEqual([]);
    expect(formatEffects(member.step({ type: 'heartbeat-due' }))).toEqual([]);
    expect(rebalance(member, 2, partitionsOf(0))).toEqual(['assign []']);
  });
});

function memberIn(state: string): GroupMember {
  const fresh = new GroupMember({ groupId: 'g', isStatic: false, cooperative: false });
  fresh.step({ type: 'start' });
  if (state === 'finding') return fresh;
  fresh.onEffectResult({ type: 'coordinator-found' });
  if (state === 'joining') return fresh;
  fresh.onEffectResult({ type: 'joined', response: joinResponse() });
  if (state === 'syncing') return fresh;
  fresh.onEffectResult({ type: 'synced', errorCode: 0, partitions: partitionsOf(0) });
  if (state === 'assigning') return fresh;
  fresh.onEffectResult({ type: 'assigned' });
  if (state === 'poll-timed-out') fresh.step({ type: 'poll-overdue' });
  else fresh.onEffectResult({ type: 'heartbeat-completed', errorCode: ErrorCode.REBALANCE_IN_PROGRESS });
  if (state === 'poll-timed-out') fresh.onEffectResult({ type: 'revoked' });
  expect(fresh.state).toBe(state);
  return fresh;
}

it('joins again after the assignment if the next rebalance began while it was being applied', () => {
  const member = new GroupMember({ groupId: 'g', isStatic: false, cooperative: true });
  member.step({ type: 'start' });
  member.onEffectResult({ type: 'coordinator-found' });
  member.onEffectResult({ type: 'joined', response: joinResponse({ leader: 'me' }) });
  member.onEffectResult({ type: 'assignment-computed', assignments: [] });
  member.onEffectResult({ type: 'synced', errorCode: 0, partitions: partitionsOf(0) });
  expect(member.step({ type: 'partitions-changed' })).toEqual([]);
  expect(formatEffects(member.onEffectResult({ type: 'assigned' }))).toContain('join as "me" holding [0]');
});

const heartbeat = (errorCode: number) => ({ type: 'heartbeat-completed', errorCode }) as const;
const EVENTS = {
  start: { type: 'start' },
  due: { type: 'heartbeat-due' },
  retry: { type: 'retry-due' },
  overdue: { type: 'poll-overdue' },
  polled: { type: 'polled' },
  changed: { type: 'partitions-changed' },
  close: { type: 'close' },
  fenced: { type: 'fenced', errorCode: ErrorCode.UNKNOWN_MEMBER_ID },
} as const;
const RESULTS = {
  found: { type: 'coordinator-found' },
  joined: { type: 'joined', response: joinResponse() },
  leads: { type: 'joined', response: joinResponse({ leader: 'me' }) },
  busy: { type: 'joined', response: joinResponse({ errorCode: ErrorCode.REBALANCE_IN_PROGRESS }) },
  unknown: { type: 'joined', response: joinResponse({ errorCode: ErrorCode.UNKNOWN_MEMBER_ID }) },
  computed: { type: 'assignment-computed', assignments: [] },
  synced: { type: 'synced', errorCode: 0, partitions: partitionsOf(0) },
  overtaken: { type: 'synced', errorCode: ErrorCode.REBALANCE_IN_PROGRESS, partitions: [] },
  outdated: { type: 'synced', errorCode: ErrorCode.ILLEGAL_GENERATION, partitions: [] },
  revoked: { type: 'revoked' },
  assigned: { type: 'assigned' },
  rebalance: heartbeat(ErrorCode.REBALANCE_IN_PROGRESS),
  moved: heartbeat(ErrorCode.NOT_COORDINATOR),
  loading: heartbeat(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS),
  disconnected: { type: 'connection-lost', error: lost },
  left: { type: 'left' },
} as const;

/** Applies the named events in order, and returns the effects of the last one. */
function effectsOf(member: GroupMember, names: string): string {
  const effects = names
    .split(' ')
    .map((name) =>
      name in EVENTS
        ? member.step(EVENTS[name as keyof typeof EVENTS])
        : member.onEffectResult(RESULTS[name as keyof typeof RESULTS]),
    );
  return formatEffects(effects.at(-1) ?? []).join(', ');
}

describe('a cooperative member with the partitions 0 and 1', () => {
  const shrinks = 'rebalance joined synced';

  it.each([
    ['start', ''],
    ['retry', ''],
    ['polled', ''],
    ['changed', ''],
    ['loading', ''],
    ...['found', 'joined', 'computed', 'synced', 'revoked', 'left'].map((late) => [late, '']),
    ['rebalance assigned joined', 'sync'],
    ['rebalance fenced joined synced', 'revoke [1]'],
    ['rebalance overdue', ''],
    ['rebalance busy', 'retry-later'],
    ['rebalance unknown', 'lose [0,1]'],
    ['rebalance joined overtaken', 'join as "me" holding [0,1]'],
    ['rebalance joined outdated', 'lose [0,1]'],
    ['rebalance joined disconnected', 'retry-later'],
    ['rebalance leads disconnected', 'retry-later'],
    ['disconnected', 'find-coordinator'],
    ['disconnected found', 'heartbeat'],
    ['disconnected found rebalance disconnected found', 'join as "me" holding [0,1]'],
    ['fenced due', ''],
    ['fenced close revoked', 'done'],
    [`${shrinks} due`, 'heartbeat'],
    [`${shrinks} moved`, ''],
    [`${shrinks} disconnected`, ''],
    [`${shrinks} revoked due`, 'heartbeat'],
    [`${shrinks} fenced revoked`, 'lose [0]'],
    [`${shrinks} revoked fenced assigned`, 'lose [0]'],
    [`${shrinks} close`, ''],
    [`${shrinks} close revoked`, 'revoke [0]'],
    [`${shrinks} close fenced revoked`, 'lose [0]'],
    [`${shrinks} revoked close assigned`, 'revoke [0]'],
    ['overdue close revoked', 'done'],
    ['overdue revoked close', 'done'],
    ['close close', ''],
    ['close revoked disconnected', 'done'],
    ['close revoked left found', ''],
  ])('responds to "%s" with "%s"', (events, effects) => {
    expect(effectsOf(stable(partitionsOf(0, 1), { cooperative: true }), events)).toBe(effects);
  });

  it.each(['fenced', 'overdue'])('is no longer the leader after "%s"', (event) => {
    const member = stable(partitionsOf(0), { cooperative: true });
    effectsOf(member, 'rebalance leads computed synced assigned');
    const before = [member.isLeader, member.generation];
    effectsOf(member, event);
    expect([before, [member.isLeader, member.generation]]).toEqual([
      [true, 1],
      [false, -1],
    ]);
  });

  it('keeps its id after an overdue poll if it is static', () => {
    const member = stable(partitionsOf(0, 1), { cooperative: true, isStatic: true });
    const effects = ['overdue', 'revoked polled found'].map((events) => effectsOf(member, events));
    expect(effects).toEqual(['lose [0,1]', 'join as "me" holding []']);
  });
});
