/** The verdict on the speed of a sale, for load tests, the lab and the control room: where orders waited, and why. Pure. */
import type { OrderStage } from '@seatlog/contracts';
import type { Bottleneck, Cause, Remedy } from '../../../engine/run-folder/attempt.ts';
import { formatMs, formatPercent, plural } from '../../../engine/statistics/numbers.ts';
import { backlogGrowth, waitsOf } from '../confirmations.ts';
import { NOT_SENT } from '../failures.ts';
import { causeOf, type Change, FULL, type MeasuredSale, offeredRate, perSecond, remedyOf } from './measured-sale.ts';
import { meanBetween, type StageId, stagesOf, type Way, waysOf } from './order-stages.ts';
import { type Batch, batchesByWorker } from './worker-batches.ts';
import { busyShares, stallOf, workerCause } from './worker-cause.ts';

/** Fewer buyers do not explain a result. */
const MIN_SHARES = { failed: 0.005, soldOut: 0.01, queued: 0.1 };
/** The confirmations have fallen behind if one of these is reached. `waitMs` is for the slowest 5 % of the orders. */
const BEHIND = { waitMs: 2000, growthShare: 0.05 };
/** No buyer notices less than `typical`, and no busy machine explains more than `slowest` in a single service. */
const NOTABLE_MS = { typical: 250, slowest: 1000 };
/** A service is slow by itself if even its fastest tenth takes this long, and this many times as long as the fastest one. */
const STEADY = { ms: 25, factor: 6 };
/** Below this time per order, the pauses between batches hide what a worker could do. */
const MIN_WORK_MS = 40;
/** About this many round trips lie between the response and the confirmation. */
const TRIPS_PER_BATCH = 8;
const LATE_GENERATOR_MS = 100;
const SERVICES = ['lock', 'payment', 'publish'] as const;
const OVERLOAD_REASONS = ['OVERLOADED', 'TIMEOUT', NOT_SENT];

const OTHER_STAGES: Partial<Record<StageId, string>> = {
  gate: "the booking API's gate",
  generator: 'the load generator',
};

export function judgeSale(sale: MeasuredSale): { readonly bottleneck: Bottleneck; readonly stages: OrderStage[] } {
  const workers = batchesByWorker(sale);
  const ways = waysOf(sale, workers);
  const services = slowServices(sale, ways);
  const failure = failingService(sale);
  const backlog = backlogCause(sale, ways, workers, services.length === 0 && failure === null);
  const isAboutResponse = /^(p\d+|max)Ms$/.test(sale.missed ?? '');
  const found = [soldOut(sale), failure, ...(isAboutResponse ? [...services, backlog] : [backlog, ...services])];
  const all = [...found, overload(sale, ways, found.some(Boolean)), queue(sale)].filter((cause) => cause !== null);
  const causes = all.filter(
    ({ type, cause }, index) =>
      index === all.findIndex((one) => one.cause === cause || (type === 'provider' && one.type === type)),
  );
  const [first = room(sale, ways, workers), ...others] = causes;
  return {
    bottleneck: { ...first, ...(backlog?.isBehind && { isBehind: true }), others },
    stages: stagesOf(sale, ways),
  };
}

function soldOut(sale: MeasuredSale): Cause | null {
  const { buyers, orders } = sale;
  if (buyers.soldOut < Math.max(1, MIN_SHARES.soldOut * buyers.offered)) return null;
  const seatsPerOrder = orders.flatMap(({ seatIds = [''] }) => seatIds).length / orders.length || 1;
  const seats = Math.ceil((1.2 * seatsPerOrder * buyers.offered) / 100) * 100;
  const change = ['seats', seats, `a hall of ${plural(seats, 'seat')}`] as const;
  const remedy = remedyForRate(sale, change, offeredRate(sale) + perSecond(sale, buyers.soldOut));
  const text = `the hall, which was sold out for ${formatPercent(buyers.soldOut / buyers.offered)} of the buyers`;
  return causeOf('sold-out', 'sold-out', text, remedy);
}

function remedyForRate(sale: MeasuredSale, change: Change, value: number): Remedy {
  const outcome = `the shop to accept ${plural(Math.round(value), 'order')} per second`;
  return remedyOf(sale, [change], outcome, { figure: 'ratePerSecond', value });
}

const mainFailure = ({ failures: [main], buyers }: MeasuredSale) =>
  main !== undefined && main.count >= MIN_SHARES.failed * buyers.offered ? main : undefined;

function failingService(sale: MeasuredSale): Cause | null {
  const main = mainFailure(sale);
  if (main?.reason === 'PAYMENT_RATE_LIMITED' || (sale.limitedPayments ?? 0) > 0.05 * sale.buyers.offered) {
    // An order takes an authorization and a capture, and a limit without any reserve delays them.
    const limit = Math.ceil(2.5 * offeredRate(sale));
    const change = ['provider-limit', limit, `a provider that allows ${limit} requests per second`] as const;
    const remedy = remedyForRate(sale, change, offeredRate(sale));
    return causeOf('provider', 'provider-limit', 'the payment provider, which is at its rate limit', remedy);
  }
  if (main === undefined || OVERLOAD_REASONS.includes(main.reason)) return null;
  if (main.reason.startsWith('PAYMENT_')) return causeOf('provider', 'failure', 'the payment provider, which failed');
  return causeOf('failure', 'failure', `not the load, but a failure: ${main.explanation}`);
}

/** Between two quantiles. It is the fastest of three different ones, so no single slow service raises it. */
const roundTripMs = (ways: readonly Way[], from: number, to: number): number =>
  Math.min(...(['lock', 'publish', 'outside'] as const).map((stage) => meanBetween(ways, stage, from, to)()));

/** A lack of CPU time slows all services alike, and spares some orders. A slow service delays them all. */
function slowServices(sale: MeasuredSale, ways: readonly Way[]): Cause[] {
  const floorOf = (stage: StageId): number => meanBetween(ways, stage, 0.05, 0.15)();
  const fastest = roundTripMs(ways, 0.05, 0.15);
  const typical = meanBetween(ways, 'response', 0.4, 0.6);
  const slowest = meanBetween(ways, 'response', 0.99, 1);
  return SERVICES.toSorted((a, b) => typical(b) - typical(a)).flatMap((stage) => {
    if (floorOf(stage) >= Math.max(STEADY.ms, STEADY.factor * fastest))
      return serviceCause(sale, stage, typical, 'a typical order');
    const isOutlier = slowest(stage) >= NOTABLE_MS.slowest && slowest(stage) >= 0.7 * slowest();
    return isOutlier && !OVERLOAD_REASONS.includes(mainFailure(sale)?.reason ?? '')
      ? serviceCause(sale, stage, slowest, 'the slowest orders')
      : [];
  });
}

function serviceCause(sale: MeasuredSale, stage: StageId, mean: (stage?: StageId) => number, whose: string): Cause {
  const time = `${formatMs(mean(stage))} of the ${formatMs(mean())} that ${whose} waited for the response`;
  if (stage === 'payment') {
    const remedy = 'No setting of the shop shortens that, and more workers or partitions do not help.';
    return causeOf('provider', 'provider', `the payment provider, which took ${time}`, remedy);
  }
  if (stage === 'lock') {
    const remedy = 'An order makes two round trips to Redis, so check its load and its distance from the API.';
    return causeOf('slow', 'redis', `the seat lock in Redis, which took ${time}`, remedy);
  }
  if (stage !== 'publish') {
    const where = OTHER_STAGES[stage] ?? 'the network or the booking API';
    return causeOf(stage === 'gate' ? 'gate' : 'slow', stage, `${where}, which took ${time}`);
  }
  if (sale.acks !== 'all' || sale.replicas === 1) return causeOf('slow', 'brokers', `the brokers, which took ${time}`);
  const text = `the brokers, which wait for their followers with acks=all and took ${time}`;
  if (whose !== 'a typical order') return causeOf('slow', 'brokers', text);
  // The leader alone needs one round trip, which is half of the seat lock's two.
  // Only the saving can be foreseen, because the few milliseconds that remain vary with the load of the machine.
  const value = Math.max(0, mean('publish') - mean('lock') / 2);
  const atRisk = plural(Math.ceil((offeredRate(sale) * mean('publish')) / 1000), 'order');
  const outcome = `responses to be about ${formatMs(Math.round(value))} faster. But a leader that fails then loses the accepted orders that its followers lack: about ${atRisk}, and more if they lag`;
  return causeOf(
    'slow',
    'replication',
    text,
    remedyOf(sale, [['acks', 1, 'acks=1']], outcome, { figure: 'savedMs', value }),
  );
}

/** `isUnexplained`: no service explains slow responses. */
function backlogCause(
  sale: MeasuredSale,
  ways: readonly Way[],
  workers: readonly Batch[][],
  isUnexplained: boolean,
): Cause | null {
  const slow = meanBetween(ways, 'wait', 0.95, 1);
  const fastMs = meanBetween(ways, 'wait', 0.05, 0.15)();
  // If all orders wait alike, the backlog only fills up at the start.
  const isGrowing =
    slow() > 2.5 * fastMs && backlogGrowth(waitsOf(sale.orders, sale.decisions, sale), sale) >= BEHIND.growthShare;
  const isBehind = isGrowing || slow() >= BEHIND.waitMs || stallOf(workers) > 0;
  const isSlow = fastMs >= NOTABLE_MS.typical;
  if (!isBehind && !isSlow && !/^(confirm|maxBacklog|stall|backlog)/.test(sale.missed ?? '')) return null;
  const isStarved = isUnexplained && meanBetween(ways, 'response', 0.4, 0.6)() >= NOTABLE_MS.typical / 2;
  const isOverloaded = isGrowing || slow('partition') > 2 * slow('worker');
  const tripMs = stallOf(workers) > 0 ? roundTripMs(ways, 0.95, 1) : roundTripMs(ways, 0.4, 0.6);
  const isHeldUp = (isBehind || isSlow) && slow() < TRIPS_PER_BATCH * tripMs;
  const cause = workerCause(sale, workers, { isOverloaded, isStarved, isHeldUp }) ?? fullCpu(sale);
  return cause && { ...cause, ...(isBehind && { isBehind: true }) };
}

/** Explains refusals, and slow responses that have no other cause. */
function overload(sale: MeasuredSale, ways: readonly Way[], isExplained: boolean): Cause | null {
  // Slow refusals occupy connections too, so they come first.
  const isRefusing = sale.failures.some(
    ({ reason, count }) => reason === 'OVERLOADED' && count >= MIN_SHARES.failed * sale.buyers.offered,
  );
  const reason = isRefusing ? 'OVERLOADED' : (mainFailure(sale)?.reason ?? '');
  const typical = meanBetween(ways, 'response', 0.4, 0.6);
  const isSlow = !isExplained && (sale.missed !== undefined || typical() >= NOTABLE_MS.typical);
  if (!isSlow && !OVERLOAD_REASONS.includes(reason)) return null;
  const generator = sale.peakCores.get('generator') ?? 0;
  if (sale.generatorDelayP99Ms > LATE_GENERATOR_MS && generator >= Math.max(0.5, ...sale.peakCores.values())) {
    const text = `the load generator, which ran ${formatMs(sale.generatorDelayP99Ms)} late and used ${formatPercent(generator)} of a core`;
    return causeOf('generator', 'generator', text, 'Run it on a machine of its own, or on several with --shard.');
  }
  const isTypical = !isSlow || sale.missed === undefined || sale.missed === 'p50Ms';
  const mean = isTypical ? typical : meanBetween(ways, 'response', 0.95, 1);
  const [stage = 'unknown'] = (['generator', 'arrival', 'gate', ...SERVICES, 'unknown'] as const).toSorted(
    (a, b) => mean(b) - mean(a),
  );
  const ofStage = serviceCause(sale, stage, mean, isTypical ? 'an order' : 'the slowest orders');
  // The provider takes no CPU time of the shop.
  const cpu = isSlow && stage === 'payment' && mean(stage) >= 0.7 * mean() ? null : fullCpu(sale);
  if (cpu !== null && (!isExplained || reason === 'OVERLOADED')) return cpu;
  if (reason === 'OVERLOADED')
    return causeOf('gate', 'gate', "the booking API's gate, which refuses what it cannot serve in time");
  return reason === NOT_SENT
    ? causeOf('slow', 'connections', 'slow responses, which occupied all --connections')
    : ofStage;
}

function fullCpu({ peakCores, machineShare = 0 }: MeasuredSale): Cause | null {
  // PostgreSQL can use several cores.
  const [name, used = 0] =
    [...peakCores].find(([one, cores]) => !['postgres', 'generator'].includes(one) && cores >= FULL) ?? [];
  if (name !== undefined) {
    const text = `${name}, at its CPU limit (${formatPercent(used)} of a core)`;
    return causeOf('cpu', 'cpu', text, 'Run more processes of it, each on a core of its own.');
  }
  if (machineShare < FULL) return null;
  const text = `this machine, whose cores were busy ${formatPercent(machineShare)} of the time`;
  return causeOf('cpu', 'cpu', text, 'Stop other programs or add cores. More workers or partitions do not help.');
}

function queue({ buyers: { queued, offered } }: MeasuredSale): Cause | null {
  const text = `the waiting room, in which ${formatPercent(queued / offered)} of the buyers waited`;
  return queued > MIN_SHARES.queued * offered ? causeOf('gate', 'waiting-room', text) : null;
}

/** Larger batches are cheaper for each order, so idle time shows only the least that the workers can do. */
function room(sale: MeasuredSale, ways: readonly Way[], workers: readonly Batch[][]): Cause {
  const busiest = Math.max(0, ...busyShares(sale, workers));
  const rate = Math.floor(offeredRate(sale) / Math.max(0.1, busiest));
  const left =
    meanBetween(ways, 'worker', 0.05, 0.15)() >= MIN_WORK_MS && busiest < 0.7
      ? `The workers have room for at least ${plural(rate, 'order')} per second; the room of the other stages is unknown`
      : 'How much room is left is unknown';
  return causeOf(
    'none',
    'none',
    'none found',
    `Nothing needs to change. ${left}, and a test with --find-limit measures it.`,
  );
}
