/** Finds the processes for a sale, and simulates it on them with failures and with more buyers. Pure. */
import { MAX_PLACES } from '@seatlog/waiting-room';
import { sum } from '../engine/statistics/sum.ts';
import { byRole, type Calibration, type Role, roles } from './calibration.ts';
import { forecastSale } from './forecast.ts';
import { maxPaymentsPerSecond, type Sale } from './sale.ts';
import { type Second, simulateSale } from './simulate-sale.ts';
import { dedicatedSystem, type Processes, REPLICAS, type System } from './system.ts';

/** Latencies rise steeply above it. */
export const TARGET_UTILIZATION = 0.6;
/** With these, the failure of one process does not stop the sale, except for Redis and PostgreSQL. */
const MIN_PROCESSES: Processes = { 'booking-api': 2, 'reservation-worker': 2, broker: REPLICAS, redis: 1, postgres: 1 };
const MIN_REDIS_CLUSTER_NODES = 3;
const MIN_PARTITIONS = 6;
/** Seat projector, outbox relay, fulfilment and proxy. They are not sized by the load. */
const OTHER_CORES = 2;
const OUTAGE_SECONDS = 10;
const MAX_SIZING_ROUNDS = 10;
const GROWTH_STEP = 1.1;
const MAX_GROWTH = 20;
const BISECTIONS = 10;

export type CapacityPlan = ReturnType<typeof planCapacity>;

export function planCapacity(sale: Sale, calibration: Calibration, coresPerMachine: number) {
  const processes = sizeProcesses(sale, calibration);
  const system = dedicatedSystem(calibration, processes);
  const cores = sum(Object.values(processes)) + OTHER_CORES;
  const partitions = Math.max(MIN_PARTITIONS, 2 * processes['reservation-worker']);
  const timeline = simulateSale(sale, system);
  const outageAtPeak = (role: Role) => {
    const loads = timeline.map(({ demand }) => system.utilization(demand)[role]);
    return { role, fromSecond: loads.indexOf(loads.reduce((a, b) => Math.max(a, b))), seconds: OUTAGE_SECONDS };
  };
  const processLimit = findFirstLimit(sale, system);
  return {
    processes,
    otherCores: OTHER_CORES,
    coresPerMachine,
    machines: Math.max(REPLICAS, Math.ceil(cores / coresPerMachine)),
    partitions: Math.ceil(partitions / processes.broker) * processes.broker,
    utilization: peakUtilization(sale, system),
    forecast: forecastSale(sale, calibration, system),
    onOneMachine: forecastSale(sale, calibration),
    firstLimit: findProviderLimit({ ...sale, buyers: processLimit.buyers }, system) ?? processLimit,
    processLimit,
    withoutProviderLimit: forecastSale({ ...sale, providerLimit: 0 }, calibration, system),
    outageSeconds: OUTAGE_SECONDS,
    outages: byRole((role) => forecastSale(sale, calibration, system, outageAtPeak(role))),
  };
}

/** Repeats, because the demand depends on the processes: with more APIs, more buyers come before the queue opens. */
function sizeProcesses(sale: Sale, calibration: Calibration): Processes {
  let processes = MIN_PROCESSES;
  for (let round = 0; round < MAX_SIZING_ROUNDS; round += 1) {
    const system = dedicatedSystem(calibration, processes);
    const peak = peakUtilization(sale, system);
    // More brokers would not help with the records of the queue.
    const ofOrders: System = { processes, utilization: (demand) => system.utilization({ ...demand, places: 0 }) };
    peak.broker = peakUtilization(sale, ofOrders).broker;
    if (roles.every((role) => peak[role] <= TARGET_UTILIZATION)) break;
    const needed = byRole((role) => Math.ceil(system.processes[role] * Math.max(1, peak[role] / TARGET_UTILIZATION)));
    processes = { ...needed, redis: needed.redis === 1 ? 1 : Math.max(MIN_REDIS_CLUSTER_NODES, needed.redis) };
  }
  return processes;
}

/** Simulates a system without limits, because retries would exaggerate the demand. */
function simulateWithoutLimits(sale: Sale, system: System): readonly Second[] {
  const idle = byRole(() => 0);
  return simulateSale(sale, { ...system, utilization: () => idle });
}

function peakUtilization(sale: Sale, system: System): Record<Role, number> {
  const loads = simulateWithoutLimits(sale, system).map(({ demand }) => system.utilization(demand));
  return byRole((role) => loads.reduce((max, load) => Math.max(max, load[role]), 0));
}

/** Returns the number of buyers from which they would pay faster than the provider allows, or null if it is higher. */
function findProviderLimit(sale: Sale, system: System): { readonly cause: 'provider'; readonly buyers: number } | null {
  const exceeds = (buyers: number): boolean =>
    simulateWithoutLimits({ ...sale, buyers, providerLimit: 0 }, system).some(
      ({ payers }) => payers > maxPaymentsPerSecond(sale),
    );
  if (sale.providerLimit === 0 || !exceeds(sale.buyers)) return null;
  let low = 1;
  let high = sale.buyers;
  for (let round = 0; round < BISECTIONS; round += 1) {
    const middle = Math.round(Math.sqrt(low * high));
    if (exceeds(middle)) high = middle;
    else low = middle;
  }
  return { cause: 'provider', buyers: high };
}

/** `cause` is null if nothing is saturated with that many buyers. */
function findFirstLimit(
  sale: Sale,
  system: System,
): { readonly cause: Role | 'queue' | null; readonly buyers: number } {
  const maxBuyers = sale.waitingRoom ? MAX_PLACES : Infinity;
  const overload = Math.max(1, ...Object.values(peakUtilization(sale, system)));
  for (let growth = 1 / overload; ; growth = Math.min(MAX_GROWTH, growth * GROWTH_STEP)) {
    const buyers = Math.min(maxBuyers, Math.round(sale.buyers * growth));
    const peak = peakUtilization({ ...sale, buyers }, system);
    const role = roles.reduce((a, b) => (peak[b] > peak[a] ? b : a));
    if (peak[role] > 1) return { cause: role, buyers };
    if (buyers === maxBuyers) return { cause: 'queue', buyers };
    if (growth === MAX_GROWTH) return { cause: null, buyers };
  }
}
