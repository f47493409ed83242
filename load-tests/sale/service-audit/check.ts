/** What the checks of a user's own service know about its sale, and what they report. Each check is one file of this folder. */
import type { KafkaClient } from '@seatlog/kafka-client';
import type { SupervisedProcess } from '@seatlog/local-stack';
import type { BookedPayment } from '@seatlog/payments';
import { plural } from '../../run/statistics/numbers.ts';
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import type { Offsets } from '../observers/group-offsets.ts';
import type { SeenOrder } from '../observers/order-status.ts';
import type { Sale } from './sale.ts';

/** A killed consumer keeps its partitions until its session ends, which takes 45 s with the defaults of Kafka. */
export const RECOVERY_MS = 60_000;

/** The service under test. A part is null if the test cannot reach it. */
export interface Service extends Pick<LoadPlan, 'topic' | 'group' | 'resultsTopic' | 'settleMs'> {
  readonly settings: Settings;
  readonly sale: Sale;
  readonly signal: AbortSignal;
  /** `firstOffsets` are the ends of the topics when the sale began. */
  readonly log: { readonly client: KafkaClient; readonly firstOffsets: Offsets } | null;
  /** Only a service that the test has started has these. Its seats and its groups belong to nobody else. */
  readonly started: { readonly databaseUrl: string; readonly workers: readonly SupervisedProcess[] } | null;
  readonly readBooks: (() => Promise<readonly BookedPayment[]>) | null;
}

export interface Findings {
  /** Sentences, each with one order as an example. */
  readonly violations?: readonly string[];
  /** Clauses that follow "Not checked:". */
  readonly unchecked?: readonly (string | false)[];
  /** By the id of a lost order, a clause that says what the test saw. */
  readonly lost?: ReadonlyMap<string, string>;
  /** Names the work that the service may still do. The test waits while this changes. */
  readonly open?: readonly string[];
  /** Whether that work may be waiting for a timeout, such as the session of a killed consumer. */
  readonly mayRecover?: boolean;
}

/** What the watches before this one have found in the same round. */
export interface Earlier {
  readonly lost: ReadonlyMap<string, string>;
  readonly hasMoved: boolean;
}

/** A check that only reads. The audit repeats it until the service has done its work. */
export type Watch = (earlier: Earlier) => Promise<Findings> | Findings;

export const hadFault = ({ settings }: Pick<Service, 'settings'>): boolean => settings.fault !== 'none';

export const idsOf = (orders: readonly SeenOrder[]): string[] => orders.map(({ orderId }) => orderId);

/** Returns no sentence without a case. Each case is a clause about one buyer. */
export function aboutBuyers(cases: readonly string[], what: string): string[] {
  return cases[0] === undefined ? [] : [`${plural(cases.length, 'buyer')} ${what}. For example: ${cases[0]}.`];
}
