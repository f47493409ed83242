// @module-tag long
/**
 * Explores every history of a small shop: a door that makes two changes, a relay, a consumer of the changes, a worker, and two
 * restores at any step. The brokers lose nothing.
 */
import { expect, it } from 'vitest';
import {
  beginIfRestored,
  type Evidence,
  finish,
  mayContinue,
  type RecoveryState,
  type StoredRecovery,
  standingOf,
  stepOf,
  WORKERS,
} from './recovery-machine.ts';

const CONSUMERS = ['changes', WORKERS] as const;
type Consumer = (typeof CONSUMERS)[number];

interface Database {
  recovery: RecoveryState;
  positions: Record<Consumer, number>;
  /** One bit for each change. */
  changes: number;
  outbox: number[];
}

interface Shop {
  database: Database;
  backup: Database | null;
  /** The change in each record. Its timestamp is its offset plus one. */
  published: number[];
  orders: number;
  committed: Record<Consumer, number>;
  /** What each instance has read at the start of its replay. */
  replays: ({ id: string | null; end: number } | null)[];
  changeCount: number;
  restores: number;
}

/** With an order, and a backup at any step. */
const RULES = {
  instances: [...CONSUMERS] as Consumer[],
  isSmall: false,
  publishedAt: (shop: Shop): number | null => shop.published.length,
  mayContinue,
};
/** With two instances of a consumer, but without an order, and with one backup at the start. */
const TWO_INSTANCES = { ...RULES, instances: [...RULES.instances, 'changes' as const], isSmall: true };
type Rules = typeof RULES;

const endOf = (shop: Shop, consumer: Consumer) => (consumer === WORKERS ? shop.orders : shop.published.length);
const hasAllChanges = ({ published, database }: Shop) => published.every((bit) => database.changes & bit);

function read(shop: Shop, rules: Rules): [StoredRecovery, Evidence] {
  const { recovery, positions } = shop.database;
  const stored = CONSUMERS.map((name) => [name, [{ partition: 0, topicId: 'id', offset: positions[name] }]] as const);
  // Like most services, it knows only the group of the workers.
  const partitions = [{ partition: 0, start: 0, end: shop.orders, committed: shop.committed[WORKERS] }];
  return [
    { ...recovery, positions: new Map(stored.map(([name, rows]) => [name, [...rows]])) },
    { publishedAt: rules.publishedAt(shop), logs: new Map([[WORKERS, { topicId: 'id', partitions }]]) },
  ];
}

function applyNext({ database, published }: Shop, consumer: Consumer): void {
  if (consumer === 'changes') database.changes |= published[database.positions.changes]!;
  database.positions[consumer] += 1;
}

/** The steps that are possible, by name. Those of the recovery come first. */
function stepsOf(shop: Shop, rules: Rules): [string, (next: Shop) => unknown][] {
  const [stored, evidence] = read(shop, rules);
  const { positions, outbox } = shop.database;
  const standing = standingOf(stored, evidence);
  const steps: ReturnType<typeof stepsOf> = [];
  const add = (isPossible: boolean, ...step: (typeof steps)[number]) => isPossible && steps.push(step);
  const replay = { replayId: `replay ${shop.restores}`, consumers: CONSUMERS, now: shop.published.length };
  add(
    standing === 'restored',
    'begin',
    ({ database }) => (database.recovery = beginIfRestored(stored, evidence, replay)),
  );
  for (const [index, name] of rules.instances.entries()) {
    const own = shop.replays[index] ?? null;
    const mayGoOn = own !== null && rules.mayContinue(name, own.id, stored, evidence);
    add(mayGoOn && positions[name] < own.end, `replay ${name}`, (next) => applyNext(next, name));
    add(mayGoOn && positions[name] >= own.end, `finish ${name}`, (next) => {
      next.database.recovery = finish(stored, name);
      next.replays[index] = null;
    });
    add(stepOf(name, stored, evidence) === 'replay', `open ${name}`, (next) => {
      next.replays[index] = { id: stored.replayId, end: endOf(shop, name) };
    });
  }
  for (const name of CONSUMERS) {
    const mayApply = stepOf(name, stored, evidence) === 'apply' && positions[name] < endOf(shop, name);
    add(mayApply, `apply ${name}`, (next) => applyNext(next, name));
  }
  add(shop.committed[WORKERS] < positions[WORKERS], 'commit', (next) => (next.committed[WORKERS] += 1));
  add(standing === 'current' && shop.changeCount < 2, 'change', (next) => {
    next.database.changes |= 1 << next.changeCount;
    next.database.outbox.push(1 << next.changeCount++);
  });
  add(standing !== 'restored' && outbox.length > 0, 'publish', ({ database, published }) => {
    database.recovery = { ...database.recovery, publishedUntil: published.push(database.outbox.shift()!) };
  });
  add(shop.orders === 0 && !rules.isSmall, 'order', (next) => (next.orders += 1));
  add(
    rules.isSmall ? shop.backup === null && shop.changeCount === 0 : shop.restores < 2,
    'back up',
    (next) => (next.backup = structuredClone(shop.database)),
  );
  add(shop.restores < 2 && shop.backup !== null, 'restore', (next) => {
    next.database = structuredClone(shop.backup!);
    next.restores += 1;
  });
  return steps;
}

function violationOf(shop: Shop, rules: Rules): string | null {
  const [stored, evidence] = read(shop, rules);
  const isCurrent = standingOf(stored, evidence) === 'current';
  const hasAllOrders = shop.database.positions[WORKERS] >= shop.committed[WORKERS];
  if (isCurrent && !(hasAllChanges(shop) && hasAllOrders)) return 'open, but behind';
  if (!isCurrent && shop.restores === 0) return 'closed without a restore';
  if (stepOf(WORKERS, stored, evidence) === 'replay' && !hasAllChanges(shop)) return 'orders replayed too early';
  const canRecover = stepsOf(shop, rules).some(([name]) => /^(begin|open|replay|finish)/.test(name));
  return isCurrent || canRecover ? null : 'closed for good';
}

/** Returns the shortest history that breaks a rule, or else the number of states. */
function explore(rules: Rules): string | number {
  const positions = { changes: 0, [WORKERS]: 0 };
  const database = { recovery: { publishedUntil: 0, replayId: null, pending: [] }, positions, changes: 0, outbox: [] };
  const counts = { orders: 0, committed: positions, changeCount: 0, restores: 0 };
  const first: Shop = { database, backup: null, published: [], replays: [null, null, null], ...counts };
  const histories = new Map([[JSON.stringify(first), '']]);
  for (const [state, history] of histories) {
    const shop: Shop = JSON.parse(state);
    const violation = violationOf(shop, rules);
    if (violation !== null) return `${violation} after${history}`;
    for (const [name, step] of stepsOf(shop, rules)) {
      const next: Shop = JSON.parse(state);
      step(next);
      const { publishedUntil, replayId, pending } = next.database.recovery;
      next.database.recovery = { publishedUntil, replayId, pending };
      const key = JSON.stringify(next);
      if (!histories.has(key)) histories.set(key, `${history} ${name},`);
    }
  }
  return histories.size;
}

it('T15: in no short history is the shop open while it is behind, closed without a restore, or closed for good', () => {
  for (const rules of [RULES, TWO_INSTANCES]) expect(explore(rules)).toSatisfy((states: number) => states > 300);
});

it('T15: the offsets of the groups alone miss a change that no consumer has read', () => {
  expect(explore({ ...RULES, publishedAt: () => null })).toMatch(/^open, but behind after .*publish, restore,$/);
});

it('T15: a replay that ignores its id ends too early after a second restore', () => {
  const rules: Rules = { ...TWO_INSTANCES, mayContinue: (name, _id, ...rest) => stepOf(name, ...rest) === 'replay' };
  expect(explore(rules)).toMatch(/restore,.*restore,.*finish/);
});
