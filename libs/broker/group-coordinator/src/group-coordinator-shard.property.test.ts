// @module-tag long
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { GroupChecker } from './testing/group-checker.ts';
import { RandomMember, PARTITIONS } from './testing/random-member.ts';
import { GroupHarness } from './testing/group-harness.ts';

const GROUP = 'db-writer';
const TICK_MS = 500;
const MAX_REBALANCE_MS = 20_000;
/** A join or sync phase, a write timeout and one tick. */
const MAX_WAIT_MS = MAX_REBALANCE_MS + 5000 + TICK_MS;
/** Several sessions and rebalances of all members, after which every scenario must be stable. */
const STABILIZATION_MS = 200_000;

interface ClientSettings {
  readonly version: number;
  readonly isStatic: boolean;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
}

const clientSettings: fc.Arbitrary<ClientSettings> = fc.record({
  version: fc.constantFrom(3, 8, 9),
  isStatic: fc.boolean(),
  sessionTimeoutMs: fc.integer({ min: 6000, max: 10_000 }),
  rebalanceTimeoutMs: fc.integer({ min: 6000, max: MAX_REBALANCE_MS }),
});

type GroupAction =
  | { readonly type: 'start' | 'crash' | 'leave' | 'change' | 'commit'; readonly member: number }
  | { readonly type: 'hold' | 'release' | 'fail-over' }
  | { readonly type: 'release-failed'; readonly errorCode: number }
  | { readonly type: 'pass'; readonly ticks: number };

const MEMBERS = 4;
const RUNS = 200;
const anyMember = fc.integer({ min: 0, max: MEMBERS - 1 });

const groupAction: fc.Arbitrary<GroupAction> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      type: fc.constantFrom('crash' as const, 'leave' as const, 'change' as const),
      member: anyMember,
    }),
  },
  { weight: 4, arbitrary: fc.record({ type: fc.constant('start' as const), member: anyMember }) },
  { weight: 4, arbitrary: fc.record({ type: fc.constant('commit' as const), member: anyMember }) },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constantFrom('hold' as const, 'release' as const, 'fail-over' as const),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('release-failed' as const),
      // NOT_ENOUGH_REPLICAS, the same after the append, KAFKA_STORAGE_ERROR, MESSAGE_TOO_LARGE
      errorCode: fc.constantFrom(19, 20, 56, 10),
    }),
  },
  {
    weight: 8,
    arbitrary: fc.record({ type: fc.constant('pass' as const), ticks: fc.integer({ min: 1, max: 30 }) }),
  },
);

class Scenario {
  readonly harness = new GroupHarness();
  readonly ledger = new GroupChecker(this.harness, MAX_WAIT_MS);
  readonly #clients: readonly ClientSettings[];
  readonly #alive = new Map<number, RandomMember>();

  constructor(clients: readonly ClientSettings[]) {
    this.#clients = clients;
  }

  get alive(): readonly RandomMember[] {
    return [...this.#alive.values()];
  }

  run(event: GroupAction): void {
    switch (event.type) {
      case 'start':
        this.#start(event.member);
        break;
      case 'crash':
        this.#alive.delete(event.member);
        break;
      case 'leave':
        this.#alive.get(event.member)?.leave();
        this.#alive.delete(event.member);
        break;
      case 'change':
        this.#alive.get(event.member)?.changeTopics();
        break;
      case 'commit':
        this.#alive.get(event.member)?.commit();
        break;
      case 'hold':
        this.harness.holdAppends();
        break;
      case 'release':
        this.harness.releaseAppends();
        break;
      case 'release-failed':
        this.harness.releaseAppends(event.errorCode);
        break;
      case 'fail-over':
        this.failOver();
        break;
      case 'pass':
        this.advance(event.ticks);
    }
    this.ledger.checkOffsets(GROUP);
  }

  advance(ticks: number): void {
    for (let tick = 0; tick < ticks; tick++) {
      this.harness.advance(TICK_MS);
      for (const member of this.#alive.values()) member.poll();
    }
  }

  failOver(): void {
    this.harness.failOver();
    this.ledger.resetGeneration();
    for (const member of this.#alive.values()) member.loseConnection();
  }

  #start(index: number): void {
    const clientSettings = this.#clients[index];
    if (clientSettings === undefined || this.#alive.has(index)) return;
    const name = `member${index}`;
    const { isStatic, ...options } = clientSettings;
    const member = new RandomMember(
      this.harness,
      this.ledger,
      name,
      isStatic ? { ...options, instanceId: name, version: Math.max(options.version, 5) } : options,
    );
    this.#alive.set(index, member);
    member.poll();
  }
}

/** Runs many scenarios and passes the final state of each to `check`. Returns the total number of records written. */
const scenarios = async (check: (scenario: Scenario) => void): Promise<number> => {
  let written = 0;
  await fc.assert(
    fc.property(
      fc.array(clientSettings, { minLength: MEMBERS, maxLength: MEMBERS }),
      fc.array(groupAction, { minLength: 20, maxLength: 80, size: 'max' }),
      (clients, actions) => {
        const scenario = new Scenario(clients);
        for (let member = 0; member < MEMBERS; member++) scenario.run({ type: 'start', member });
        for (const event of actions) scenario.run(event);
        scenario.run({ type: 'release' });
        check(scenario);
        written += scenario.harness.log.length;
      },
    ),
    { numRuns: RUNS },
  );
  return written;
};

describe('a group with random member behaviour', () => {
  it('becomes stable with each partition assigned to one member when nothing changes any longer', async () => {
    await scenarios((scenario) => {
      scenario.advance(STABILIZATION_MS / TICK_MS);
      const working = scenario.alive;
      expect(working.map(({ activity }) => activity)).toEqual(working.map(() => 'working'));
      expect(new Set(working.map(({ generationId }) => generationId)).size).toBeLessThanOrEqual(1);
      const shared = working.flatMap(({ partitions }) => partitions).sort((one, other) => one - other);
      expect(shared).toEqual(working.length === 0 ? [] : Array.from({ length: PARTITIONS }, (_, index) => index));
    });
  });

  it('has meaningful scenarios, which write several generations and commits each', async () => {
    expect((await scenarios(() => {})) / RUNS).toBeGreaterThan(6);
  });

  it('is empty and has no timers after all its members have failed', async () => {
    await scenarios((scenario) => {
      for (let member = 0; member < MEMBERS; member++) scenario.run({ type: 'crash', member });
      scenario.advance(STABILIZATION_MS / TICK_MS);
      expect(scenario.harness.shard.describe(GROUP)?.groupState ?? 'Empty').toBe('Empty');
      expect(scenario.harness.armedTimers).toBe(0);
    });
  });

  it('F28: has the same offsets, generation, members and assignments after a failover', async () => {
    await scenarios((scenario) => {
      scenario.advance(STABILIZATION_MS / TICK_MS);
      const before = scenario.harness.shard.describe(GROUP);
      const stable = before?.groupState === 'Stable' ? before : null;
      scenario.failOver();
      // Writing the record of an empty generation may have failed. Then its previous members reappear until their
      // sessions expire.
      expect(stable === null ? null : scenario.harness.shard.describe(GROUP)).toEqual(stable);
      scenario.ledger.checkOffsets(GROUP);
      scenario.advance(STABILIZATION_MS / TICK_MS);
      expect(scenario.harness.shard.describe(GROUP)?.groupState ?? 'Empty').toBe(before?.groupState ?? 'Empty');
      expect(scenario.alive.every(({ activity }) => activity === 'working')).toBe(true);
    });
  });
});
