// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { GroupAssignment, Assignor, AssignorMember } from './assignor.ts';
import { cooperativeStickyAssignor } from './cooperative-sticky.ts';
import { rangeAssignor } from './range.ts';
import { roundRobinAssignor } from './round-robin.ts';

const member = (memberId: string, topics: string[], more: Partial<AssignorMember> = {}): AssignorMember => ({
  memberId,
  groupInstanceId: null,
  topics,
  owned: [],
  generation: -1,
  ...more,
});

const brief = (assignment: GroupAssignment) =>
  Object.fromEntries(
    [...assignment].map(([id, parts]) => [id, parts.map(({ topic, partition }) => `${topic}${partition}`)]),
  );

const groups = fc
  .record({
    counts: fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd'), fc.integer({ min: 0, max: 9 }), {
      minKeys: 1,
    }),
    wants: fc.array(fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd'), { minLength: 1 }), {
      minLength: 1,
      maxLength: 6,
    }),
  })
  .map(({ counts, wants }) => ({
    counts: new Map(Object.entries(counts)),
    members: wants.map((topics, index) => member(`m${index}`, topics)),
  }));

function ownersOf(assignment: GroupAssignment): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const [id, parts] of assignment) {
    for (const { topic, partition } of parts) {
      const key = `${topic}-${partition}`;
      found.set(key, [...(found.get(key) ?? []), id]);
    }
  }
  return found;
}

/** Asserts that each partition has exactly one owner, which subscribes to its topic. */
function expectComplete(
  assignment: GroupAssignment,
  members: readonly AssignorMember[],
  counts: ReadonlyMap<string, number>,
) {
  const held = ownersOf(assignment);
  for (const [topic, count] of counts) {
    const isSubscribed = members.some(({ topics }) => topics.includes(topic));
    for (let partition = 0; partition < count; partition++) {
      const by = held.get(`${topic}-${partition}`) ?? [];
      expect(by.length).toBe(isSubscribed ? 1 : 0);
      for (const id of by) expect(members.find(({ memberId }) => memberId === id)?.topics).toContain(topic);
    }
  }
}

function withOwnedPartitions(
  members: readonly AssignorMember[],
  assignment: GroupAssignment,
  generation: number,
): AssignorMember[] {
  return members.map((one) => ({ ...one, owned: assignment.get(one.memberId) ?? [], generation }));
}

/** Repeats the cooperative rebalance until no partition moves. */
function settle(
  members: readonly AssignorMember[],
  counts: ReadonlyMap<string, number>,
): { assignment: GroupAssignment; rounds: number } {
  let current = [...members];
  for (let rounds = 1; ; rounds++) {
    const assignment = cooperativeStickyAssignor.assign(current, counts);
    for (const by of ownersOf(assignment).values()) expect(by.length).toBe(1);
    const revokes = current.some(({ memberId, owned }) =>
      owned.some(
        ({ topic, partition }) =>
          !(assignment.get(memberId) ?? []).some(
            (assigned) => assigned.topic === topic && assigned.partition === partition,
          ),
      ),
    );
    current = withOwnedPartitions(current, assignment, rounds + 1);
    if (!revokes) return { assignment, rounds };
    expect(rounds).toBeLessThan(10);
  }
}

describe.each([rangeAssignor, roundRobinAssignor] as readonly Assignor[])('$name', (assignor) => {
  it('K13: assigns each partition to exactly one subscribed member', async () => {
    expect.hasAssertions();
    await fc.assert(
      fc.property(groups, ({ members, counts }) => {
        expectComplete(assignor.assign(members, counts), members, counts);
      }),
    );
  });
});

// Mutation tests slow down loops.
it.skipIf('MUTATION_TESTS' in process.env).each([rangeAssignor, roundRobinAssignor, cooperativeStickyAssignor])(
  '$name assigns 3,000 partitions to 450 members without blocking the event loop for long',
  // It takes less than a second on an idle machine, but minutes if each move considers all partitions and members.
  { timeout: 60_000 },
  (assignor) => {
    const topics = Array.from({ length: 3000 }, (_, index) => `t${index}`);
    const counts = new Map(topics.map((topic) => [topic, 1]));
    const owned = topics.map((topic) => ({ topic, partition: 0 }));
    const members = Array.from({ length: 450 }, (_, index) =>
      member(`m${index}`, topics, index === 0 ? { owned, generation: 1 } : {}),
    );
    const assignment = assignor.assign(members, counts);
    // The cooperative assignor returns only what the first member keeps, because it must revoke the rest first.
    expect([...assignment.values()].flat().length).toBe(assignor.cooperative ? 7 : 3000);
  },
);

describe('range', () => {
  it('assigns contiguous ranges per topic, with one more for the first members', () => {
    const counts = new Map([
      ['t', 7],
      ['u', 2],
    ]);
    const members = ['b', 'a', 'c'].map((id) => member(id, ['t', 'u']));
    expect(brief(rangeAssignor.assign(members, counts))).toEqual({
      a: ['t0', 't1', 't2', 'u0'],
      b: ['t3', 't4', 'u1'],
      c: ['t5', 't6'],
    });
  });

  it('sorts static members first, by instance id', () => {
    const members = [
      member('a', ['t']),
      member('z', ['t'], { groupInstanceId: 'i2' }),
      member('y', ['t'], { groupInstanceId: 'i1' }),
    ];
    for (const order of [members, members.toReversed()]) {
      expect(brief(rangeAssignor.assign(order, new Map([['t', 3]])))).toEqual({
        y: ['t0'],
        z: ['t1'],
        a: ['t2'],
      });
    }
  });
});

describe('roundrobin', () => {
  it('assigns all partitions in turn', () => {
    const members = [member('a', ['t', 'u']), member('b', ['t', 'u'])];
    expect(
      brief(
        roundRobinAssignor.assign(
          members,
          new Map([
            ['t', 3],
            ['u', 3],
          ]),
        ),
      ),
    ).toEqual({
      a: ['t0', 't2', 'u1'],
      b: ['t1', 'u0', 'u2'],
    });
  });
});

describe('cooperative-sticky', () => {
  it('K13: converges to one owner per partition, and to balanced counts if all members subscribe to all topics', async () => {
    await fc.assert(
      fc.property(groups, fc.boolean(), ({ members, counts }, alike) => {
        const all = alike ? members.map((one) => ({ ...one, topics: [...counts.keys()] })) : members;
        const { assignment } = settle(all, counts);
        expectComplete(assignment, all, counts);
        if (!alike) return;
        const sizes = [...assignment.values()].map((held) => held.length);
        expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThanOrEqual(1);
      }),
    );
  });

  it('leaves no member a partition that one with two fewer could take, also after the first member owned all', async () => {
    await fc.assert(
      fc.property(groups, ({ members, counts }) => {
        const before = settle(members.slice(0, 1), counts).assignment;
        const { assignment } = settle(withOwnedPartitions(members, before, 1), counts);
        for (const held of assignment.values()) {
          const poorer = members.filter(({ memberId }) => assignment.get(memberId)!.length <= held.length - 2);
          expect(held.filter(({ topic }) => poorer.some(({ topics }) => topics.includes(topic)))).toEqual([]);
        }
      }),
    );
  });

  it('passes partitions along a chain of subscriptions', () => {
    const owning = (topic: string, length: number) => ({
      owned: Array.from({ length }, (_, partition) => ({ topic, partition })),
    });
    const members = [member('a', ['t'], owning('t', 5)), member('b', ['t', 'u'], owning('u', 5)), member('c', ['u'])];
    const { assignment } = settle(members, new Map(Object.entries({ t: 5, u: 5 })));
    expect([...assignment.values()].map(({ length }) => length)).toEqual([4, 3, 3]);
  });

  it('ignores a claim that is contested in its generation, or is for a topic that its member has given up', () => {
    const owned = [{ topic: 't', partition: 0 }];
    const assign = (...members: AssignorMember[]) =>
      brief(cooperativeStickyAssignor.assign(members, new Map([['t', 1]])));
    const claiming = (id: string, topic: string) => member(id, [topic], { owned, generation: 3 });
    expect(assign(member('a', ['t']), claiming('b', 't'), claiming('c', 't'))).toEqual({ a: ['t0'], b: [], c: [] });
    expect(assign(member('a', ['t']), claiming('b', 'u'))).toEqual({ a: ['t0'], b: [] });
  });

  it('moves nothing if nothing has changed', async () => {
    await fc.assert(
      fc.property(groups, ({ members, counts }) => {
        const { assignment } = settle(members, counts);
        const again = cooperativeStickyAssignor.assign(withOwnedPartitions(members, assignment, 7), counts);
        expect(brief(again)).toEqual(brief(assignment));
      }),
    );
  });

  it('gives a third member only the partitions that must move, and only after they were revoked', () => {
    const counts = new Map([['t', 6]]);
    const two = ['a', 'b'].map((id) => member(id, ['t']));
    const { assignment } = settle(two, counts);
    const three = [...withOwnedPartitions(two, assignment, 1), member('c', ['t'])];
    const first = cooperativeStickyAssignor.assign(three, counts);
    expect(brief(first)['c']).toEqual([]);
    expect([...first.values()].flat().length).toBe(4);
    const last = settle(three, counts).assignment;
    expect([...last.values()].map((held) => held.length)).toEqual([2, 2, 2]);
  });

  it('prefers the later generation if two members claim a partition', () => {
    const owned = [{ topic: 't', partition: 0 }];
    const members = [member('old', ['t'], { owned, generation: 3 }), member('young', ['t'], { owned, generation: 4 })];
    expect(brief(cooperativeStickyAssignor.assign(members, new Map([['t', 1]])))).toEqual({
      old: [],
      young: ['t0'],
    });
  });
});
