/**
 * Measures what further booking APIs add. A CPU quota for each process imitates small machines. Needs Linux and root.
 *
 * It offers each shop somewhat more orders than it can accept. With `--fans 2500`, that many fans instead buy the seats of an
 * event of the demo. The shops take turns, and that of another checkout has one API. The brokers do not sync their writes.
 */
import { repositoryRoot } from '@seatlog/local-stack';
import { callerPath } from './runner/parameters.ts';
import { timed } from './runner/process-cpu.ts';
import { percent, printReport, table, times } from './runner/report.ts';
import { readArguments } from './runner/arguments.ts';
import { inTurns, medians } from './runner/rounds.ts';
import { setCpuQuota } from './sale/cpu-quota.ts';
import { findPeak, STEP } from './sale/find-peak.ts';
import { rehearse, WHOLE_SHOP } from './sale/rehearse.ts';
import { startSale, startShop } from './sale/sale.ts';

/** Each API gets this rate for `--seconds` before its quota applies, because V8's compilers would use up a small one. */
const WARM_UP_RATE = 1000;
const SEATS = 300_000;

interface Shop {
  readonly name: string;
  readonly checkout: string;
  readonly apis: number;
}

type Figures = Readonly<Record<string, number> & { 'orders/s': number }>;

const { checkouts, apis: apiCounts, cpu: cores, rounds, seconds, fans } = readArguments('apis');
if (process.platform !== 'linux' || process.getuid?.() !== 0) throw new Error('CPU quotas need Linux and root');
const shops: readonly Shop[] = [
  ...checkouts.map((name) => ({ name, checkout: callerPath(name), apis: 1 })),
  ...apiCounts.map((apis) => ({ name: `--apis ${apis}`, checkout: repositoryRoot, apis })),
];

function apisOf(pids: ReadonlyMap<string, number>): number[] {
  return [...pids].flatMap(([name, pid]) => (name.startsWith('booking-api') ? pid : []));
}

async function sendOrders({ checkout, apis }: Shop): Promise<Figures> {
  await using resources = new AsyncDisposableStack();
  const seats = SEATS + apis * WARM_UP_RATE * seconds;
  const sale = resources.use(await startSale({ checkout, apis, seats, settings: { connections: 256 * apis } }));
  const pids = apisOf(sale.pids);
  const offer = async (rate: number, duration: number) => {
    const { result, cpuMicros } = await timed(pids, () => sale.offer(Math.ceil(rate), duration));
    const { counts, sellingMs } = result;
    return { accepted: (1000 * counts.acked) / sellingMs, quotaShare: cpuMicros / 1000 / (sellingMs * cores * apis) };
  };
  for (let step = 1; step < apis; step += 1) await offer(WARM_UP_RATE, seconds);
  const warm = await offer(WARM_UP_RATE, seconds);
  for (const pid of pids) resources.use(setCpuQuota(pid, cores));
  const firstRate = warm.accepted / warm.quotaShare;
  const peak = await findPeak(firstRate, async (rate) => (await offer(rate, STEP.seconds)).accepted);
  const { accepted, quotaShare } = await offer(peak * STEP.growth, seconds);
  // Far below 100 %, something other than the APIs was the limit.
  return { 'orders/s': accepted, '% of the quota used': 100 * quotaShare };
}

async function sendFans({ checkout, apis }: Shop): Promise<Figures> {
  await using resources = new AsyncDisposableStack();
  const { endpoints, pids } = await startShop(checkout, { ...WHOLE_SHOP, apis }, resources);
  for (const pid of apisOf(pids)) resources.use(setCpuQuota(pid, cores));
  const options = `--fans ${fans} --seconds ${seconds} --mix leaving=0 --event midsummer-open-air`;
  const { pacePerSecond = NaN, soldOutMs = NaN, errorFans = NaN } = await rehearse(endpoints, options, checkout);
  return { 'orders/s': pacePerSecond, 'sold out after s': soldOutMs / 1000, 'fans with an error': errorFans };
}

const measured = await inTurns(shops, rounds, async (shop, round) => {
  const figures = await (fans === undefined ? sendOrders(shop) : sendFans(shop));
  console.error(`round ${round + 1}, ${shop.name}: ${JSON.stringify(figures)}`);
  return figures;
});
const results = measured.map(({ turns, ...shop }) => ({ ...shop, runs: turns }));
const first = medians(results[0]?.runs ?? []);
const rows = results.map(({ name, runs }) => [
  name,
  ...Object.values(medians(runs)).map((value) => (Number.isNaN(value) ? '–' : value.toFixed(0))),
  times(medians(runs)['orders/s'] / first['orders/s']),
]);
printReport(
  `${table([['medians', ...Object.keys(first), 'ratio of orders/s'], ...rows])}
  Each API had a quota of ${percent(cores)} of a core. This imitates small machines, without a network between them.`,
  { benchmark: 'apis', cores, results },
);
