/** What a verdict knows about a sale. All of it is measured, so a simulated delay looks like a real one. */
import type { AcceptQueue } from '../../../engine/machine/network-limits.ts';
import type { Failure } from '../../../engine/run-folder/attempt.ts';
import type { Decisions, OrderTimes, Period } from '../outcomes/confirmations.ts';
import type { BrokerOutage } from './broker-outages.ts';

export interface BrokerSigns {
  readonly id: number;
  /** The mean of its slowest responses to the test. */
  readonly slowResponseMs: number;
  /** By how much its typical response to the test exceeds its fastest one. Distance delays both alike, and work does not. */
  readonly busyMs: number;
  /** How often it was the only replica of a partition that lacked records. */
  readonly timesBehindAlone: number;
}

/** What a shop reveals about itself. The rest is missing. */
export interface ShopSigns {
  readonly acks?: string | undefined;
  readonly replicas?: number | undefined;
  readonly apis?: number | undefined;
  /** Only if this system lets fewer API processes share an address than `--apis` allows. */
  readonly maxApis?: number | undefined;
  readonly workers?: number | undefined;
  /** The worker of each partition that gets orders. */
  readonly owners?: readonly number[] | undefined;
  /** The name of the worker of each partition. */
  readonly workerNames?: Readonly<Record<number, string>> | undefined;
  /** Only if there are several, and the test can reach them. */
  readonly brokers?: readonly BrokerSigns[] | undefined;
  /** Only if the test can reach the brokers, like their two configs. */
  readonly outages?: readonly BrokerOutage[] | undefined;
  /** They were silent outside every ISR, and `brokers` leaves them out. */
  readonly absentBrokers?: readonly number[] | undefined;
  readonly minInsyncReplicas?: number | undefined;
  readonly sessionTimeoutMs?: number | undefined;
  /** How often any replica of a partition lacked records. */
  readonly replicasBehind?: number | undefined;
  /** How often the rate limit of the payment provider delayed or refused an order. */
  readonly limitedPayments?: number | undefined;
  /** The orders per second that this limit allows. 0 if the shop does not know it. */
  readonly maxPaymentRate?: number | undefined;
  /** Mean number of workers that were in a transaction. */
  readonly workersInDatabase?: number | undefined;
  /** The longest time for which the test saw one query of a worker running. */
  readonly longestQueryMs?: number | undefined;
  readonly wasDatabaseDown?: boolean;
  /** Records that the workers had not read, at most and at the end. */
  readonly maxLag?: number | undefined;
  readonly lastLag?: number | undefined;
  /** Only for a crowd at a shop on this machine, if the system lets few new connections wait. */
  readonly shortAcceptQueue?: AcceptQueue | undefined;
  /** Share of the time in which the cores of the shop's machine were busy with any program. */
  readonly machineShare?: number | undefined;
  /** The cores of that machine that no program used, even in its busiest seconds. */
  readonly idleCores?: number | undefined;
}

export interface MeasuredSale extends Period, ShopSigns {
  /** How long the buyers arrived. A slow shop sells for longer. */
  readonly seconds: number;
  /** Accepted, and not lost. */
  readonly orders: readonly OrderTimes[];
  readonly decisions: Decisions;
  readonly buyers: Readonly<Record<'offered' | 'failed' | 'soldOut' | 'queued', number>>;
  /** The most frequent first. */
  readonly failures: readonly Failure[];
  /** Orders that may be lost or waiting. */
  readonly notConfirmed: number;
  readonly generatorDelayP99Ms: number;
  /** How long the test itself did not run. */
  readonly standstillMs?: number;
  /** By process, in its busiest seconds. Contains only the generator if the shop runs elsewhere. */
  readonly peakCores: ReadonlyMap<string, number>;
  /** The name of a threshold that the sale has missed. */
  readonly missed?: string | undefined;
  /** Whether options of `seatlog load` can change the shop. */
  readonly hasFlags: boolean;
  /** Whether the API inserts the orders itself, so that its step `publish` is time in the database. */
  readonly isWithoutLog?: boolean;
}

/** Refused buyers wanted to order too. A shop that catches up accepts more orders than arrive, but not for long. */
export function offeredRate(sale: MeasuredSale): number {
  const accepted = sale.orders.filter(({ acceptedAt }) => acceptedAt >= sale.beganAt).length;
  return Math.min(sale.buyers.offered, accepted + sale.buyers.failed) / sale.seconds;
}
