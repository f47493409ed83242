/**
 * Converts the requests of one second to the utilization of processes. It assumes that a session and a place cost the
 * API the same. Reading the records of the queue is charged once, although every API process does it, so the result is
 * optimistic for many APIs.
 */
import { sum } from '../engine/statistics/sum.ts';
import { byRole, type Calibration, capacityOf, type Cost, type Role } from './calibration.ts';

export interface Demand {
  /** In orders of the calibration's size. */
  readonly orders: number;
  /** Requests that end in Redis: baskets, taken seats and declined cards. */
  readonly locks: number;
  /** Requests that write a record for the waiting room. */
  readonly places: number;
  readonly sessions: number;
  /** Requests for the progress of the queue that no cache serves. */
  readonly polls: number;
}

/** Number of processes, each with its own core. For PostgreSQL, the number of cores. */
export type Processes = Readonly<Record<Role, number>>;

export interface System {
  readonly processes: Processes;
  /** 1 is saturated. */
  utilization(demand: Demand): Record<Role, number>;
}

export const REPLICAS = 3;
const REQUESTS_PER_ARRIVAL = 2;
/** An order takes four scripts instead of two. */
export const REDIS_CLUSTER_FACTOR = 2;

function coresOf(calibration: Calibration, demand: Demand, process: keyof Cost): number {
  const { orderCpuMs, lockCpuMs, arrivalCpuMs, pollCpuMs } = calibration;
  const { orders, locks, places, sessions, polls } = demand;
  const arrivals = (sessions + places) / REQUESTS_PER_ARRIVAL;
  const ofRequests = locks * lockCpuMs[process] + arrivals * arrivalCpuMs[process] + polls * pollCpuMs[process];
  const otherMs: Partial<Cost> = {
    'booking-api': ofRequests,
    generator: ofRequests,
    redis: locks * lockCpuMs.redis,
    broker: places * arrivalCpuMs.broker,
  };
  return (orders * orderCpuMs[process] + (otherMs[process] ?? 0)) / 1000;
}

function busyCores(calibration: Calibration, demand: Demand): Record<Role, number> {
  return byRole((role) => coresOf(calibration, demand, role));
}

export function dedicatedSystem(calibration: Calibration, processes: Processes): System {
  return {
    processes,
    utilization(demand) {
      const cores = busyCores(calibration, demand);
      if (processes.redis > 1) cores.redis *= REDIS_CLUSTER_FACTOR;
      // The queue has one partition, so more brokers do not share its records.
      const queue = busyCores(calibration, { ...demand, orders: 0 }).broker;
      const broker = queue / REPLICAS + (cores.broker - queue) / processes.broker;
      return { ...byRole((role) => cores[role] / processes[role]), broker };
    },
  };
}

/** The system of the calibration: all processes and the load generator share one machine. */
export function labSystem(calibration: Calibration): System {
  const totalCores = (demand: Demand): number =>
    sum(Object.values(busyCores(calibration, demand))) + coresOf(calibration, demand, 'generator');
  const available = totalCores({ orders: capacityOf(calibration), locks: 0, places: 0, sessions: 0, polls: 0 });
  return {
    processes: { ...byRole(() => 1), broker: REPLICAS },
    utilization(demand) {
      // On a machine with many cores, the single API process is the limit.
      const utilization = Math.max(totalCores(demand) / available, busyCores(calibration, demand)['booking-api']);
      return byRole(() => utilization);
    },
  };
}
