/** The content of the files in `attempts/` and of `capacities.json`. */
import type { LiveVerdict, OrderStage } from '@seatlog/contracts';
import type { Simulated } from '@seatlog/view-contracts';
import type { LatencyFigures } from '../generator/latency-histogram.ts';
import type { Fingerprint } from '../machine/fingerprint.ts';
import type { Plan, PlannedAttempt } from '../plan/plan.ts';
import type { Threshold } from '../plan/load-plan.ts';
import type { Verdict } from '../verdict.ts';
import type { AdmissionPoint, FanCounts, Rehearsal } from './rehearsal.ts';
import type { BuyerCounts, FaultSpan, Members, SaleEvent, Spike, TicketPoint } from './sale-facts.ts';

/** Records or orders of the measurement, without the warm-up. */
export interface Counts {
  readonly offered: number;
  readonly started: number;
  readonly acked: number;
  /** By error code. */
  readonly refused: Readonly<Record<string, number>>;
  readonly undecided: number;
  readonly dropped: number;
  readonly delivered: number;
}

export interface Latency extends LatencyFigures {
  /** An encoded `LatencyHistogram`. Kept runs do not have it. */
  readonly histogram?: string;
}

/** The counts of one second only. */
export interface SeriesPoint {
  /** From 1. */
  readonly second: number;
  readonly offered: number;
  readonly acked: number;
  readonly delivered: number;
  readonly lag: number | null;
  /** Accepted orders that are not decided yet. Only in a sale of a running shop. */
  readonly backlog?: number;
  readonly p99Ms: number | null;
  /** Only in a sale, like `failures`. */
  readonly p50Ms?: number | null;
  /** Failed requests by reason. */
  readonly failures?: Readonly<Record<string, number>>;
  /** Only in a spike: the requests that were not the first of their buyer. */
  readonly retries?: number | undefined;
  /** Only in the events of a sale of the demo, for its control room. */
  readonly verdict?: LiveVerdict | undefined;
  /** Only in a rehearsal: all fans so far, at the end of this second. */
  readonly fans?: FanCounts | undefined;
  /** Only in a rehearsal: the fans who got their place or their seat map. */
  readonly firstScreens?: number | undefined;
  /** Only in the rehearsal of a temporary shop: the CPU time of all its processes. */
  readonly cpuMs?: number;
  /** Only while the event has a queue. */
  readonly admission?: AdmissionPoint | undefined;
  /** Size of the smallest ISR. */
  readonly isr: number | null;
}

/** One second of a sale, up to the last decision. Runs of earlier releases lack the fields of `TicketPoint`. */
export interface ConfirmationPoint extends Partial<TicketPoint> {
  readonly second: number;
  readonly confirmed: number;
  /** Accepted orders that were not decided at its end. */
  readonly backlog: number;
  /** The longest time from an order to its confirmation. Only runs without the fields of `TicketPoint` need it. */
  readonly longestMs?: number | null;
}

/** The settings of the shop during a sale. A running shop may not reveal them. */
export interface ShopSettings {
  /** Several if they were changed during the sale. */
  readonly acks: readonly string[];
  /** The acks with which the lost orders were accepted. */
  readonly acksOfLost: readonly string[];
  readonly partitions: number | null;
  /** Only of the demo. The plan has these settings for the lab's own shop. */
  readonly simulated?: Simulated | undefined;
}

/** The seats of a sale, on all its dates together. */
export interface Hall {
  readonly seats: number;
  /** The seats that the test could sell when it began. */
  readonly freeSeats: number;
  /** Of the names of the seats. Two events with the same seating plan have the same one. */
  readonly checksum: string;
}

export interface FaultRecord {
  readonly name: string;
  /** Since the start of the measurement. */
  readonly atMs: number;
  /** From the fault until the partition has a leader again. */
  readonly leaderlessMs: number | null;
  /** From the fault until everything runs again and all replicas are in sync. */
  readonly wholeMs: number | null;
  /** Names of the affected processes. */
  readonly killed: readonly string[];
  /** Whether one of them was the active controller. */
  readonly wasController?: boolean;
  /** Of a sale, like `lostQuorum`. */
  readonly spans?: readonly FaultSpan[];
  /** Whether most of the controllers were down at once. */
  readonly lostQuorum?: boolean;
  /** Of a sale: a clause that says why the fault has proved nothing. */
  readonly noEffect?: string;
}

/** The requests that failed for one reason. */
export interface Failure {
  /** The code of the shop's problem, or one such as `TIMEOUT` or `HTTP_502`. */
  readonly reason: string;
  readonly count: number;
  /** A clause for people. */
  readonly explanation: string;
}

export interface Unfinished {
  /** Orders in the log that no worker has read. null if the check could not see the log. */
  readonly waiting: number | null;
  /** Orders without a final state, if the check could not see the log. They may be waiting or lost. */
  readonly notConfirmed: number;
}

/** What a subject reports about an attempt. */
export interface Measurement {
  readonly seconds: number;
  readonly counts: Counts;
  readonly latencyMs: Readonly<Partial<Record<'fromSchedule' | 'fromSend' | 'toConsumer' | 'toConfirmation', Latency>>>;
  /** Figures that do not follow from the other fields, such as `recordsPerBatch`. */
  readonly figures: Readonly<Record<string, number>>;
  readonly verdict: Verdict;
  /** Failed checks that the verdict has no name for, such as replicas that differ. Each one fails the run. */
  readonly violations: readonly string[];
  /** Sentences that say what the check of a user's own service could not see. */
  readonly unchecked?: readonly string[];
  /** Whether the system could not keep up with the rate. */
  readonly saturated?: boolean;
  /** Of a sale: the cores that each process used in its busiest seconds. */
  readonly peakCores?: Readonly<Record<string, number>>;
  /** p99 of the time by which the generator noticed arrivals late. */
  readonly generatorDelayP99Ms?: number;
  readonly fault?: FaultRecord;
  /** Of a sale, the most frequent first. */
  readonly failures?: readonly Failure[];
  /** The same for the buyers who gave up, whose requests need not have failed. Runs of earlier releases lack it. */
  readonly buyerFailures?: readonly Failure[];
  /** Of a sale. Runs of earlier releases lack it, and their percentiles count only accepted orders. */
  readonly buyers?: BuyerCounts;
  /** They depend on the settings of the sale. Runs of earlier releases have theirs in the plan. */
  readonly defaultLimits?: readonly Threshold[];
  /** The longest times without a ticket, since the first buyer. */
  readonly ticketGaps?: readonly { readonly fromMs: number; readonly toMs: number }[];
  readonly members?: Members;
  readonly timeline?: readonly SaleEvent[];
  readonly rehearsal?: Rehearsal | undefined;
  readonly spike?: Spike | undefined;
  readonly stages?: readonly OrderStage[];
  readonly confirmations?: readonly ConfirmationPoint[] | undefined;
  readonly shop?: ShopSettings;
  /** Runs of earlier releases lack it. */
  readonly hall?: Hall | undefined;
  /** The user stopped a load test. It has the figures up to then, and was not checked. */
  readonly isInterrupted?: true;
  /** Why the check of a load test could not run. The attempt has failed, but keeps its figures. */
  readonly checkError?: string;
  /** Whether a sale was only checked through the public API, or also in its stores. */
  readonly check?: 'outside' | 'full' | undefined;
  /** The accepted orders of a sale that were not decided when its check ended, and that are not lost. */
  readonly unfinished?: Unfinished | undefined;
  /** Of `--find-limit`, sorted by their rate. */
  readonly steps?: readonly LimitStep[] | undefined;
  readonly recordsByPartition?: readonly number[];
  /** The subject's own report, such as the findings of a replay. */
  readonly details?: unknown;
}

export const emptyMeasurement: Measurement = {
  seconds: 0,
  counts: { offered: 0, started: 0, acked: 0, refused: {}, undecided: 0, dropped: 0, delivered: 0 },
  latencyMs: {},
  figures: {},
  verdict: {},
  violations: [],
};

/** Shares are fractions of the whole machine during the measurement. null if the system does not report them. */
export interface MachineNoise {
  readonly othersShare: number | null;
  readonly stealShare: number | null;
  /** Milliseconds for a fixed amount of work. */
  readonly probeBefore: number;
  readonly probeAfter: number;
  /** Median time of an fdatasync. Only measured with `synced`. */
  readonly syncMs: number | null;
  readonly swappedPages: number | null;
  readonly clockJumpMs: number;
  readonly freeDiskShare: number;
}

export type NoiseSign = 'others' | 'steal' | 'generator' | 'dropped' | 'probe' | 'sync' | 'swap' | 'clock' | 'disk';

/** An attempt that repeats a noisy one has the same `round` and `place`, and a higher `number`. */
export interface Attempt extends PlannedAttempt, Measurement {
  /** From 1, in the order of execution. */
  readonly number: number;
  readonly startedAt: string;
  /** The verdict of a noisy attempt counts, but its speed does not. A failed attempt has neither. */
  readonly status: 'counted' | 'noisy' | 'saturated' | 'failed';
  readonly why?: string;
  readonly signs: readonly NoiseSign[];
  /** The offered rate, with `auto` resolved. */
  readonly rate: number | 'max';
  readonly warmUpSeconds: number;
  /** Whether the rate of the last third differs from that of the first by more than 10 %. */
  readonly unsteady: boolean;
  /** CPU time per 1,000 acknowledged records or orders, by process. */
  readonly cpuMsPerThousand: Readonly<Record<string, number>>;
  /** null if the attempt failed. */
  readonly machine: MachineNoise | null;
  readonly series: readonly SeriesPoint[];
  /** Only present if it differs from that of the plan, after `resume --mixed`. */
  readonly fingerprint?: Fingerprint;
}

export interface CapacityStep {
  readonly offeredPerSecond: number;
  readonly ackedPerSecond: number;
  readonly p99Ms: number;
  readonly held: boolean;
}

export interface ThresholdResult extends Threshold {
  /** null if it was not measured, which misses the threshold. */
  readonly value: number | null;
  readonly held: boolean;
}

export interface LimitStep extends CapacityStep {
  readonly p50Ms: number;
  readonly p95Ms: number;
  readonly maxMs: number;
  /** Runs of earlier releases lack these. */
  readonly confirmedPerSecond?: number | undefined;
  readonly maxBacklog?: number | undefined;
  readonly limits?: readonly ThresholdResult[];
  readonly missed: readonly Omit<ThresholdResult, 'held'>[];
}

/** The capacity of a cell with `--rate auto` is between `low` and `high` per second. */
export interface Capacity {
  readonly cell: string;
  readonly low: number;
  /** null if every step held. */
  readonly high: number | null;
  readonly steps: readonly CapacityStep[];
}

/** Everything that a report needs. */
export interface Run {
  readonly plan: Plan;
  readonly attempts: readonly Attempt[];
  readonly capacities: readonly Capacity[];
}
