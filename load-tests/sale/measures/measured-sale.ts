/** What the test has seen of a sale. All of it is measured, so a simulated delay looks like a real one. */
import type { Broker, SaleEvent } from '../../run/run-folder/sale-facts.ts';
import type { Decisions, OrderTimes, Period } from '../outcomes/confirmations.ts';
import type { BrokerOutage, ClusterState } from './broker-outages.ts';

export interface BrokerSigns extends Pick<Broker, 'response' | 'behindShare'> {
  readonly id: number;
}

/** An event whose times are on the steady clock of the test. */
export interface SeenEvent extends Pick<SaleEvent, 'type' | 'text' | 'setting'> {
  readonly from: number;
  readonly to?: number;
}

/** What a shop reveals about itself. The rest is missing. */
export interface ShopSigns {
  readonly workers?: number | undefined;
  /** The worker of each partition that gets orders. */
  readonly owners?: readonly number[] | undefined;
  /** The name of the worker of each partition. */
  readonly workerNames?: Readonly<Record<number, string>> | undefined;
  /** Only if there are several, and the test can reach them. */
  readonly brokers?: readonly BrokerSigns[] | undefined;
  /** Only if the test can reach the brokers, like their outages and their two configs. */
  readonly states?: readonly ClusterState[] | undefined;
  readonly outages?: readonly BrokerOutage[] | undefined;
  readonly minInsyncReplicas?: number | undefined;
  readonly sessionTimeoutMs?: number | undefined;
  /** Faults, changes of settings, and the times in which the database was slow or away. */
  readonly events?: readonly SeenEvent[];
  /** How often the rate limit of the payment provider delayed or refused an order. */
  readonly limitedPayments?: number | undefined;
  /** Mean number of workers that were in a transaction. */
  readonly workersInDatabase?: number | undefined;
  /** The longest time for which the test saw one query of a worker running. */
  readonly longestQueryMs?: number | undefined;
  /** Share of the time in which the cores of the shop's machine were busy with any program. */
  readonly machineShare?: number | undefined;
}

export interface MeasuredSale extends Period, ShopSigns {
  /** Accepted, and not lost. */
  readonly orders: readonly OrderTimes[];
  readonly decisions: Decisions;
  /** By name. Contains only the generator if the shop runs elsewhere. */
  readonly pids?: ReadonlyMap<string, number>;
  /** Whether the API inserts the orders itself, so that its step `publish` is time in the database. */
  readonly isWithoutLog?: boolean;
  /** With acks=0, the step `publish` waits for no broker. */
  readonly acks?: string | undefined;
  /** From the confirmation to the capture of its payment, by order id. Only if the test can read the database. */
  readonly captureMs?: ReadonlyMap<string, number> | undefined;
}
