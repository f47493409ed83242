/** The control room of the demo. Times are in milliseconds since the epoch. */
import { z } from 'zod';
import type { EventChoice } from './sale.ts';
import { type Acks, type Simulated, simulatedSchema, type StageProcess } from '@seatlog/view-contracts';
import type { Money } from './orders.ts';
import type { ServiceLag, StuckItem } from './sale.ts';

const MAX_DEMO_PARTITIONS = 48;
const MAX_DEMO_WORKERS = 8;

const acks = z.enum(['all', '1', '0']);
/** With `user`, the records of a seat would be in several partitions, which all services must know from their start. */
const key = z.enum(['seat', 'section', 'event']);
const eventId = z.string().regex(/^[\w-]{1,48}$/);

const experimentId = z.enum(['log', 'idle-workers', 'more-partitions', 'hot-key', 'acks']);

export type ExperimentId = z.infer<typeof experimentId>;

/** Body of `PATCH /lab/switches` of the booking API. */
export const apiSwitchesSchema = z
  .strictObject({
    acks,
    key,
    /** Orders go only to the first partitions of the topic. Null uses all. */
    partitions: z.int().min(1).nullable(),
    eventWithoutQueue: eventId.nullable(),
    /** The orders of this event are inserted during the request. */
    eventWithoutLog: eventId.nullable(),
    /** Slows down only the inserts during a request. */
    workPerSeatMs: simulatedSchema.shape.workPerSeatMs,
  })
  .partial();

export type ApiSwitches = z.infer<typeof apiSwitchesSchema>;

/** Body of `PATCH /api/control/settings`. */
export const saleSettingsSchema = z
  .strictObject({
    acks,
    key,
    ...simulatedSchema.shape,
    minIsr: z.int().min(1).max(3),
    /** The partitions that get orders. The topic can have more, because Kafka cannot remove any. */
    partitions: z.int().min(1).max(MAX_DEMO_PARTITIONS),
    workers: z.int().min(1).max(MAX_DEMO_WORKERS),
    providerLatencyMs: z.int().min(0).max(60_000),
    /** Requests per second, or 0 for no limit. */
    providerLimit: z.int().min(0).max(1_000_000),
  })
  .partial();

/** A setting is missing while the service that has it does not respond. */
export type SaleSettings = z.infer<typeof saleSettingsSchema>;

/** Body of `POST /api/control/actions`. */
export const controlActionSchema = z.discriminatedUnion('action', [
  z.object({
    action: z.literal('start-spike'),
    eventId,
    rate: z.int().min(1).max(2000),
    seconds: z.int().min(1).max(600),
    /** A queue stores its places with acks=all, which would hide what the acks of orders do. */
    waitingRoom: z.boolean().default(false),
    /** Each buyer has a connection of their own, as with `seatlog load --crowd`. */
    ownConnections: z.boolean().default(false),
  }),
  z.object({ action: z.literal('reset-sale'), eventId }),
  z.object({ action: z.literal('start-experiment'), experiment: experimentId }),
  z.object({ action: z.enum(['stop-spike', 'close-experiment', 'kill-leader', 'hold-followers', 'hold-and-kill']) }),
]);

export type ControlAction = z.infer<typeof controlActionSchema>;

/** One part of the way of an order. The stages before `capture` add up to its time until the confirmation. */
export interface OrderStage {
  readonly id:
    | 'generator'
    | 'arrival'
    | 'gate'
    | 'lock'
    | 'payment'
    | 'publish'
    | 'unknown'
    | 'partition'
    | 'worker'
    | 'capture';
  readonly name: string;
  /** The mean of the fifth of the orders around the median. */
  readonly typicalMs: number;
  /** The mean of the slowest 5 % of the orders. */
  readonly slowMs: number;
}

/** Where the orders of the last seconds spent their time. */
export interface LiveVerdict {
  readonly stages: readonly OrderStage[];
}

export interface SpikeSecond {
  /** The end of the second. */
  readonly at: number;
  readonly offered: number;
  readonly accepted: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** By reason. */
  readonly failures: Readonly<Record<string, number>>;
  /** Whether the sale had work per seat or a replica distance. */
  readonly isSimulated?: boolean;
  /** Orders of this second that turned out to be lost. */
  readonly lost?: number;
}

/** What the workers did with the orders of spikes in one second. */
export interface TicketSecond {
  /** The end of the second. */
  readonly at: number;
  readonly confirmed: number;
  /** The longest time from the shop's response to the confirmation. */
  readonly waitMs: number | null;
  /** The accepted orders that wait for a decision at its end. Lost orders do not wait. */
  readonly backlog: number;
  /** The age of the oldest of those orders, or 0. `waitMs` misses them, because it has only confirmed orders. */
  readonly oldestMs: number;
}

export interface WorkerGroup {
  readonly at: number;
  /** Meanwhile, the partitions have their former owners. */
  readonly isRebalancing: boolean;
  readonly workers: readonly (Pick<StageProcess, 'name' | 'state'> & { readonly isMember: boolean })[];
  /** All partitions of the topic. */
  readonly partitions: readonly {
    readonly partition: number;
    readonly owner: string | null;
    /** Records that the group has not committed. */
    readonly backlog: number;
    /** New records. */
    readonly perSecond: number;
  }[];
}

/** One partition of the orders. The followers have at least the records below the high watermark. */
export interface OrderReplicas {
  readonly brokers: readonly (Pick<StageProcess, 'name' | 'state'> & { readonly isLeader: boolean })[];
  readonly highWatermark: number;
  readonly logEndOffset: number;
}

export interface ExperimentStep {
  readonly name: string;
  /** Confirmed orders per second, the typical response time in ms, its increase since the first step, or lost orders. */
  readonly figure: 'confirmed' | 'response' | 'added' | 'lost';
  readonly expected: { readonly text: string; readonly min: number; readonly max: number };
  /** Null until the step begins. */
  readonly markId: number | null;
  readonly result: {
    readonly value: number;
    readonly agrees: boolean;
    readonly endedAt: number;
    /** The buyers who failed during the step. */
    readonly failed: number;
    /** Only in the experiment on the log: the typical time from an order to its confirmation. */
    readonly ticketMs?: number;
    /** Orders per second. */
    readonly accepted?: number;
    /** At the end of the step. */
    readonly group: WorkerGroup | null;
    readonly settings: SaleSettings;
    readonly verdict?: LiveVerdict | undefined;
    /** Only for a kill: the moment before it. */
    readonly replicas?: OrderReplicas;
  } | null;
}

export interface Experiment {
  readonly id: ExperimentId;
  readonly question: string;
  readonly expectation: string;
  /** Buyers per second. */
  readonly rate: number;
  /** Those of the first step. */
  readonly settings: SaleSettings;
  readonly startedAt: number;
  readonly endedAt: number | null;
  /** A complete experiment `agrees` if it shows what theory predicts, and otherwise `differs`. */
  readonly state: 'running' | 'agrees' | 'differs' | 'stopped' | 'failed';
  /** What it is doing, and finally its answer or why it has none. */
  readonly note: string;
  readonly steps: readonly ExperimentStep[];
}

export interface SpikeStatus {
  readonly state: 'starting' | 'selling' | 'checking' | 'finished' | 'stopped' | 'failed';
  readonly startedAt: number;
  readonly eventId: string;
  readonly rate: number;
  readonly seconds: number;
  readonly waitingRoom: boolean;
  readonly ownConnections?: boolean;
  readonly command: string;
  /** The lab's run that has the report. */
  readonly run: string | null;
  /** The headline of the report, or why there is none. If orders had no decision then, what has become of them. */
  readonly outcome: string | null;
  /** Of its latest second. */
  readonly verdict?: LiveVerdict | undefined;
}

export interface ControlMark {
  /** Counts from 1. */
  readonly id: number;
  readonly at: number;
  readonly type: 'setting' | 'hold' | 'kill' | 'reset';
  readonly text: string;
  /** For a kill: the accepted orders that it has lost. Null until that is known, and without a spike. */
  readonly lost: number | null;
  /** With `lost`: the acks of the lost orders, or without any those of the seconds before the kill. */
  readonly acks: readonly Acks[];
}

export interface LostOrder {
  readonly orderId: string;
  readonly eventId: string;
  readonly eventName: string;
  readonly acceptedAt: number;
  /** With which the shop accepted it. */
  readonly acks: Acks | null;
  /** As people read it. */
  readonly place: string;
  /** As the provider reports it. Null until it has. */
  readonly payment: (Money & { readonly status: 'reserved' | 'released' | 'charged' }) | null;
}

/** The lost orders of the spikes at one event. */
export interface EventLosses {
  readonly eventId: string;
  readonly orders: number;
  /** Their money that the provider has not released yet. */
  readonly reserved: number;
}

/** What the stage knows and the other pages must not contradict. */
export interface StagedFacts {
  readonly losses: readonly EventLosses[];
  readonly simulated?: Simulated;
}

/** What the stage knows. It keeps the last ten minutes. */
export interface StagedSale {
  readonly brokers: number;
  readonly settings: SaleSettings;
  readonly spike: SpikeStatus | null;
  readonly seconds: readonly SpikeSecond[];
  readonly tickets: readonly TicketSecond[];
  /** Null while the brokers do not respond. */
  readonly group: WorkerGroup | null;
  /** Only while the experiment on acks runs. */
  readonly replicas: OrderReplicas | null;
  readonly experiments: readonly (Pick<Experiment, 'id' | 'question'> & {
    readonly title: string;
    readonly isPossible: boolean;
  })[];
  /** The running one, or the last one until the controls are used again. */
  readonly experiment: Experiment | null;
  /** A clause for each reason of `seconds`. */
  readonly explanations: Readonly<Record<string, string>>;
  readonly marks: readonly ControlMark[];
  /** The step of the fault in progress. */
  readonly fault: 'holding' | 'recovering' | null;
  readonly lostCount: number;
  /** The latest ones, oldest first. */
  readonly lost: readonly LostOrder[];
}

export interface LagSample {
  readonly at: number;
  /** Unread records by group. */
  readonly groups: Readonly<Record<string, number>>;
}

/** Subject `control`. */
export interface ControlRoom extends StagedSale {
  readonly at: number;
  readonly mapUrl: string | null;
  readonly events: readonly EventChoice[];
  readonly lagSamples: readonly LagSample[];
  /** Null while the brokers do not respond, or a partition has no leader. */
  readonly lag: readonly ServiceLag[] | null;
  readonly attention: readonly StuckItem[];
}
