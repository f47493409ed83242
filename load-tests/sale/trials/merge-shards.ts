/** Makes one run of the folders of all shards of a load test. */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { readJournal } from '@seatlog/audit';
import { CommandError, readTextFile } from '@seatlog/runtime';
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { Plan } from '../../run/plan/plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import type { Attempt, SeriesPoint } from '../../run/run-folder/attempt.ts';
import type { RunFolder } from '../../run/run-folder/run-folder.ts';
import { sum } from '../../run/statistics/sum.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { type AuditedOrder, joinAudits } from './driver-shards.ts';
import { addLoads, addNumbers, measureLoad } from './measure-load.ts';
import { measureSale } from '../measures/measure-sale.ts';
import type { ShopSigns } from '../measures/measured-sale.ts';
import { decisionsOf, type SeenOrder } from '../observers/order-status.ts';
import { type Stores, withFullAudit } from '../verdict/full-audit.ts';
import { outsideVerdict } from '../verdict/outside-check.ts';
import type { Aftermath } from './sale-trial.ts';
import { JOURNAL_FILE, ORDERS_FILE } from './target-trial.ts';

const MAX_FILE_BYTES = 500 * 2 ** 20;

interface ShardRun {
  readonly path: string;
  readonly plan: Plan;
  readonly load: LoadPlan;
  readonly attempt: Attempt;
  readonly details: {
    readonly load: LoadResult;
    /** Only of a shop. */
    readonly seatMapViolations?: readonly string[];
    /** Only with a driver. */
    readonly observedUntil?: number;
    readonly signs: ShopSigns;
  };
}

export async function mergeShards(
  folders: readonly RunFolder[],
  stores: Stores | undefined,
  signal: AbortSignal,
): Promise<{ readonly plan: Plan & { readonly load: LoadPlan }; readonly attempt: Attempt }> {
  const shards = folders.map(readShard);
  const first = checkComplete(shards);
  const orders = shards.flatMap(({ path }) =>
    readTextFile(join(path, ORDERS_FILE), { maxBytes: MAX_FILE_BYTES })
      .split('\n')
      .flatMap((line) => (line === '' ? [] : (JSON.parse(line) as SeenOrder & AuditedOrder))),
  );
  const loads = shards.map(({ details }) => details.load);
  const beganAt = Math.min(...loads.map((one) => one.beganAt));
  const endedAt = Math.max(...loads.map((one) => one.beganAt + one.sellingMs));
  const load = {
    ...loads.reduce(addLoads),
    orders,
    beganAt,
    sellingMs: endedAt - beganAt,
    seconds: first.attempt.seconds,
  };
  const isDriven = first.load.driver !== undefined;
  const attempts = shards.map(({ attempt }) => attempt);
  const { lostOrderIds, decisions, observedUntil, ...checked } = isDriven
    ? {
        ...joinAudits(attempts, orders),
        observedUntil: Math.max(...shards.map(({ details }) => details.observedUntil ?? 0)),
      }
    : await auditShop(shards, load, stores, signal);
  const kept = orders.filter(({ orderId }) => !lostOrderIds?.has(orderId));
  const ending = { decisions, observedUntil, lostOrderIds };
  const measured = measureLoad(load, ending);
  const tables = measureSale({ ...first.details.signs, ...load, ...ending, orders: kept });
  const worst = (name: string) => ({ [name]: Math.max(...shards.map(({ attempt }) => attempt.figures[name] ?? 0)) });
  const { shop } = first.attempt;
  const attempt: Attempt = {
    ...first.attempt,
    ...measured,
    ...tables,
    // A driver does not say where an order spends its time, or which member handles it.
    ...(isDriven && { stages: first.attempt.stages, members: first.attempt.members }),
    ...checked,
    figures: {
      ...worst('standstillMs'),
      ...worst('lateStartMs'),
      ...measured.figures,
      ...tables.figures,
      ...checked.figures,
    },
    cpuMsPerThousand: {},
    peakCores: {},
    series: addSeries(shards, beganAt),
    details: undefined,
    ...(shop && { shop: { ...shop, acksOfLost: lostOrderIds?.size && shop.acks.length === 1 ? shop.acks : [] } }),
  };
  const note = `${shards.length} shards sent the load, the first with: ${first.plan.command}. The latency of a single second is that of the slowest shard.`;
  return {
    plan: { ...first.plan, load: { ...first.load, shard: undefined }, notes: [...first.plan.notes, note] },
    attempt,
  };
}

async function auditShop(
  shards: readonly ShardRun[],
  load: LoadResult & { readonly orders: readonly SeenOrder[] },
  stores: Stores | undefined,
  signal: AbortSignal,
): Promise<Aftermath> {
  const [first] = shards as [ShardRun];
  const orders: readonly SeenOrder[] = load.orders;
  const outside = outsideVerdict(
    orders,
    shards.flatMap(({ details }) => details.seatMapViolations ?? []),
  );
  const journal = stores ? shards.flatMap(({ path }) => readJournal(join(path, JOURNAL_FILE))) : [];
  const sale = { journal, load, settings: first.plan.cells[0]?.settings as Settings, signal };
  const checked = await withFullAudit(outside, stores, sale, first.load.settleMs);
  const kept = orders.filter(({ orderId }) => !checked.lostOrderIds?.has(orderId));
  const endedAt = load.beganAt + load.sellingMs;
  const observedUntil = kept.reduce((last, { checkedAt = 0 }) => Math.max(last, checkedAt), endedAt);
  return { ...checked, decisions: decisionsOf(kept), observedUntil };
}

function readShard(folder: RunFolder): ShardRun {
  const { plan, attempts } = folder.read();
  const [attempt] = attempts;
  if (plan.load?.shard === undefined) throw new CommandError(`${folder.path} is not a run with --shard.`);
  if (attempt === undefined || attempt.status === 'failed')
    throw new CommandError(`The shard in ${folder.path} has no result. ${attempt?.why ?? 'It has not finished.'}`);
  if (attempt.isInterrupted) throw new CommandError(`The shard in ${folder.path} was interrupted.`);
  if (attempt.checkError !== undefined && plan.load.driver !== undefined)
    throw new CommandError(`The shard in ${folder.path} has no audit. ${attempt.checkError}`);
  if (attempt.buyers === undefined)
    throw new CommandError(
      `The shard in ${folder.path} lacks the outcomes of its buyers. Merge it with the release that made it.`,
    );
  return { path: folder.path, plan, load: plan.load, attempt, details: attempt.details as ShardRun['details'] };
}

/** The URL may differ, because shards may reach the shop on different ways. */
function checkComplete(shards: readonly ShardRun[]): ShardRun {
  const [first] = shards;
  if (first === undefined) throw new CommandError('Name the folders of the shards.');
  const shared = ({ plan, load: { event, curve, startAt, shard, driver } }: ShardRun) => {
    const { rate, seconds, profile, crowd } = plan.cells[0]?.settings ?? {};
    // The path of the driver may differ between machines.
    const buyers = { driver: driver !== undefined, rate, seconds, profile, crowd };
    return { event, 'start-at': startAt, stages: curve, shard: shard?.count, ...buyers };
  };
  for (const other of shards) {
    const expected = new Map(Object.entries(shared(first)));
    const [name] =
      Object.entries(shared(other)).find(([key, value]) => !isDeepStrictEqual(value, expected.get(key))) ?? [];
    if (name !== undefined)
      throw new CommandError(`${first.path} and ${other.path} belong to different tests: their --${name} differs.`);
  }
  const count = first.load.shard?.count ?? 0;
  for (let index = 1; index <= count; index += 1) {
    const { length } = shards.filter(({ load }) => load.shard?.index === index);
    if (length !== 1)
      throw new CommandError(
        `Shard ${index}/${count} is ${length === 0 ? 'missing' : 'named twice'}. Name each folder once.`,
      );
  }
  return first;
}

function addSeries(shards: readonly ShardRun[], beganAt: number): SeriesPoint[] {
  const points = shards
    .flatMap(({ attempt, details }) =>
      attempt.series.map((point) => ({
        ...point,
        second: point.second + Math.round((details.load.beganAt - beganAt) / 1000),
      })),
    )
    .sort((a, b) => a.second - b.second);
  return [...Map.groupBy(points, ({ second }) => second)].map(([second, same]) => {
    const max = (name: 'lag' | 'p50Ms' | 'p99Ms'): number | null => {
      const values = same.flatMap((point) => point[name] ?? []);
      return values.length === 0 ? null : Math.max(...values);
    };
    return {
      second,
      offered: sum(same.map(({ offered }) => offered)),
      acked: sum(same.map(({ acked }) => acked)),
      failures: addNumbers(...same.map(({ failures = {} }) => failures)),
      ...(same.some(({ retries }) => retries !== undefined) && {
        retries: sum(same.map(({ retries = 0 }) => retries)),
      }),
      delivered: sum(same.map(({ delivered }) => delivered)),
      ...{ isr: null, lag: max('lag'), p50Ms: max('p50Ms'), p99Ms: max('p99Ms') },
    };
  });
}
