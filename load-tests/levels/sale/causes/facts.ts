/** The named facts of a sale. The rules and the sentences read nothing else, so each is computed once. Pure. */
import { backlogGrowth, waitsOf } from '../outcomes/confirmations.ts';
import { GENERATOR_LIMIT, NOT_SENT } from '../outcomes/failures.ts';
import { type MeasuredSale, offeredRate } from './measured-sale.ts';
import { distantBrokers, silentBrokers, slowApis, slowPartitions, slowWorkers } from './members.ts';
import type { StageId, Times } from './order-stages.ts';
import {
  BACKLOG,
  type Band,
  BUSY_BROKERS,
  BUSY_GENERATOR,
  FULL_CPU,
  MIN_COMPUTING_CORES,
  MIN_SHARES,
  NOTABLE_MS,
  SERVICE,
  WORKER,
} from './thresholds.ts';
import type { Batch } from './worker-batches.ts';
import { capacityFacts, type WorkerFacts, workerFacts } from './worker-facts.ts';

export type Facts = ReturnType<typeof factsOf>;

/** The stages in which an order waits for another process. */
export const SERVICES = ['lock', 'payment', 'publish', 'arrival'] as const;
export type Service = (typeof SERVICES)[number];

const OVERLOAD_REASONS = ['OVERLOADED', 'TIMEOUT', NOT_SENT];

/** The part of the time until the response that one stage took for some of the orders. */
export interface StageTime {
  readonly stage: StageId;
  readonly band: Band;
  readonly ms: number;
  readonly responseMs: number;
}

export function factsOf(sale: MeasuredSale, times: Times, batches: readonly Batch[][]) {
  const buyers = buyerFacts(sale);
  const cpu = cpuFacts(sale);
  const ofWorkers = workerFacts(sale, batches);
  const workers: WorkerFacts = { ...ofWorkers, ...capacityFacts(sale, batches, ofWorkers.pace) };
  const services = {
    lock: serviceFacts('lock', times, buyers),
    payment: serviceFacts('payment', times, buyers),
    publish: serviceFacts('publish', times, buyers),
    arrival: serviceFacts('arrival', times, buyers),
  };
  const hasSlowService =
    buyers.failure !== null ||
    buyers.isProviderAtLimit ||
    [services.lock, services.payment, services.publish].some(({ isSlow }) => isSlow);
  return {
    sale,
    buyers,
    cpu,
    workers,
    services,
    responses: responseFacts(sale, times),
    backlog: backlogFacts(sale, times, workers, hasSlowService),
    /** Whether any buyer noticed anything. */
    hasTrouble: times.mean('total', 'slow') >= NOTABLE_MS || sale.failures.length > 0 || sale.missed !== undefined,
    /** The leader alone needs one round trip, which is half of the seat lock's two. */
    replicationMs: Math.max(0, services.publish.time.ms - times.mean('lock', 'typical', 'response') / 2),
    brokerLoad: brokerLoadFacts(sale, services.publish),
    waitsForFollowers: sale.acks === 'all' && sale.replicas !== 1 && sale.isWithoutLog !== true,
    members: {
      silentBrokers: silentBrokers(sale.brokers),
      distantBrokers: distantBrokers(sale),
      partitions: slowPartitions(times.ways),
      workers: slowWorkers(sale, times.ways, batches),
      apis: slowApis(times.ways),
    },
  };
}

function buyerFacts(sale: MeasuredSale) {
  const { buyers, orders, failures, limitedPayments = 0 } = sale;
  const notable = failures.filter(({ count }) => count >= MIN_SHARES.failed * buyers.offered);
  const [main] = notable;
  const isOverloaded = OVERLOAD_REASONS.includes(main?.reason ?? '');
  const areRefused = notable.some(({ reason }) => reason === 'OVERLOADED');
  return {
    offeredRate: offeredRate(sale),
    seatsPerOrder: orders.flatMap(({ seatIds = [''] }) => seatIds).length / orders.length || 1,
    foundHallSoldOut: buyers.soldOut >= Math.max(1, MIN_SHARES.soldOut * buyers.offered),
    hadToQueue: buyers.queued > MIN_SHARES.queued * buyers.offered,
    /** The most frequent failure, unless load explains it. */
    failure: isOverloaded ? null : (main ?? null),
    /** Load explains the most frequent failure. */
    isOverloaded,
    /** By the gate of the booking API. */
    areRefused,
    wereNotSent: main?.reason === NOT_SENT,
    lackedPorts: main?.reason === GENERATOR_LIMIT,
    /** Connections were reset or ignored while the shop was listening, and a second's buyers exceed the system's queue. */
    overflowedAcceptQueue:
      buyers.offered / sale.seconds > (sale.shortAcceptQueue?.size ?? Infinity) &&
      notable.some(({ reason }) => reason === 'NO_RESPONSE' || reason === 'TIMEOUT') &&
      !failures.some(({ reason }) => reason === 'CONNECTION_REFUSED'),
    isProviderAtLimit:
      main?.reason === 'PAYMENT_RATE_LIMITED' || limitedPayments > MIN_SHARES.limitedByProvider * buyers.offered,
  };
}

function cpuFacts({ peakCores, machineShare = 0, generatorDelayP99Ms }: MeasuredSale) {
  const generatorCores = peakCores.get('generator') ?? 0;
  // PostgreSQL can use several cores.
  const [fullProcess = null, fullCores = 0] =
    [...peakCores].find(([name, cores]) => !['postgres', 'generator'].includes(name) && cores >= FULL_CPU) ?? [];
  const isMachineFull = machineShare >= FULL_CPU;
  return {
    isMachineFull,
    fullProcess,
    fullCores,
    isFull: isMachineFull || fullProcess !== null,
    /** Requests then wait for the API although it is healthy. */
    isApiBusy: [...peakCores].some(([name, cores]) => name.startsWith('booking-api') && cores >= MIN_COMPUTING_CORES),
    generatorCores,
    isGeneratorBusy:
      generatorDelayP99Ms > BUSY_GENERATOR.lateMs &&
      generatorCores >= Math.max(BUSY_GENERATOR.cores, ...peakCores.values()),
  };
}

function brokerLoadFacts(
  { brokers = [], peakCores, isWithoutLog }: MeasuredSale,
  { isSlow, time }: ReturnType<typeof serviceFacts>,
) {
  const waitMs = Math.max(0, ...brokers.map(({ busyMs }) => busyMs));
  const cores = Math.max(0, ...[...peakCores].flatMap(([name, used]) => (name.startsWith('broker-') ? used : [])));
  const hasMuchWork = cores >= FULL_CPU || waitMs > BUSY_BROKERS.waitShare * time.ms;
  return { waitMs, cores, isBusy: isSlow && hasMuchWork && isWithoutLog !== true };
}

/** The fastest of three different round trips, so that no single slow service raises it. */
const roundTripMs = (times: Times, band: Band): number =>
  Math.min(times.mean('lock', band), times.mean('publish', band), times.mean('outside', band));

function stageTime(stage: StageId, times: Times, band: Band): StageTime {
  return { stage, band, ms: times.mean(stage, band, 'response'), responseMs: times.mean('response', band) };
}

export const isDominant = ({ ms, responseMs }: StageTime): boolean => ms >= SERVICE.dominantShare * responseMs;

/** A lack of CPU time slows all services alike. A slow service stands out: always, in many orders, or in a few. */
function serviceFacts(stage: Service, times: Times, { isOverloaded, areRefused }: ReturnType<typeof buyerFacts>) {
  const isCrowded = isOverloaded || areRefused || times.mean('gate', 'typical') >= SERVICE.crowdedGateMs;
  const minSteadyMs = stage === 'publish' && isCrowded ? SERVICE.minPublishInCrowdMs : SERVICE.minSteadyMs;
  const standsOut = (band: Band, minMs: number): boolean =>
    times.mean(stage, band) >= Math.max(minMs, SERVICE.factor * roundTripMs(times, band));
  const slowest = stageTime(stage, times, 'slowest');
  // A shop on another machine has a steady distance from the generator, which is not its fault.
  const isSteady = stage !== 'arrival' && standsOut('fastest', minSteadyMs);
  const isFrequent = !isOverloaded && standsOut('slower', NOTABLE_MS);
  const isRare = !isOverloaded && slowest.ms >= SERVICE.minOutlierMs && isDominant(slowest);
  return {
    isSlow: isSteady || isFrequent || isRare,
    /** It takes about the same time for all orders. */
    isEven: isSteady && times.mean(stage, 'fastest') >= SERVICE.evenShare * times.mean(stage, 'typical'),
    time: isSteady ? stageTime(stage, times, 'typical') : isFrequent ? stageTime(stage, times, 'slow') : slowest,
    typicalMs: times.mean(stage, 'typical', 'response'),
  };
}

function responseFacts({ missed }: MeasuredSale, times: Times) {
  const band = missed === undefined || missed === 'p50Ms' ? 'typical' : 'slow';
  const longest = (['generator', 'gate', ...SERVICES, 'unknown'] as const)
    .map((stage) => stageTime(stage, times, band))
    .reduce((a, b) => (b.ms > a.ms ? b : a));
  return {
    areSlow: missed !== undefined || times.mean('response', 'typical') >= NOTABLE_MS,
    missedThreshold: /^(p\d+|max)Ms$/.test(missed ?? ''),
    longest,
    /** The provider takes no CPU time of the shop. */
    waitForProvider: longest.stage === 'payment' && isDominant(longest),
  };
}

function backlogFacts(sale: MeasuredSale, times: Times, { stallMs }: WorkerFacts, hasSlowService: boolean) {
  const slowMs = times.mean('wait', 'slow');
  const fastMs = times.mean('wait', 'fastest');
  const isGrowing =
    slowMs > BACKLOG.growingSpread * fastMs &&
    backlogGrowth(waitsOf(sale.orders, sale.decisions, sale), sale) >= BACKLOG.growthShare;
  const isBehind = isGrowing || slowMs >= BACKLOG.behindMs || stallMs > 0;
  const isLate = isBehind || fastMs >= NOTABLE_MS;
  const ofSlow = (stage: StageId): number => times.mean(stage, 'slow', 'wait');
  return {
    isGrowing,
    isBehind,
    needsCause: isLate || /^(confirm|maxBacklog|stall|backlog)/.test(sale.missed ?? ''),
    /** Orders arrived faster than the workers confirmed them. */
    isOverloaded: isGrowing || ofSlow('partition') > BACKLOG.waitingBatches * ofSlow('worker'),
    /** The requests were slow too, in a way that only a lack of CPU time explains. */
    isStarved: !hasSlowService && times.mean('response', 'typical') >= BACKLOG.starvedResponseMs,
    /** The wait is no longer than a few of the round trips that all requests had at that time. */
    isFewTrips: isLate && slowMs < BACKLOG.tripsPerBatch * roundTripMs(times, stallMs > 0 ? 'slow' : 'typical'),
    /** Some orders are neither confirmed nor in the lag that the shop reports. */
    isUnseen: sale.notConfirmed > (sale.lastLag ?? 0),
    showsWork: times.mean('worker', 'fastest') >= WORKER.minWorkMs,
  };
}
