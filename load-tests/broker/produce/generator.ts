/** The load of one attempt after another. Runs in its own process, which keeps its compiled code between attempts. */
import { subscribe } from 'node:diagnostics_channel';
import type { RequestMessage } from '@seatlog/kafka-client';
import { until } from '@seatlog/local-stack';
import { systemTimers } from '@seatlog/runtime';
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import type { CapacityStep, Latency, Measurement } from '../../run/run-folder/attempt.ts';
import type { ExpectedOutcome } from '../../faults/checks/expected-outcome.ts';
import { MAX_RECORDS } from '../../faults/checks/ledger.ts';
import { readEndOffsets, readToEnd } from '../../faults/checks/read-to-end.ts';
import { clientFor, type LoadJob } from './load-job.ts';
import {
  type GeneratorSecond,
  LoadWindow,
  type WindowOptions,
  type WindowResult,
  type Workload,
} from './load-window.ts';
import { ProduceWorkload } from './produce-workload.ts';
import { RawWorkload } from './raw-workload.ts';
import { machineNow, readHeader } from './records.ts';
import { openSeeks } from './seek-workload.ts';

/**
 * Limits a capacity step and a measurement at the maximum rate, for all replicas together. The dirty pages of a larger
 * attempt would slow down the next one.
 */
export const MAX_RATE_BYTES = 1e9;
/** The part of that volume that a second of warm-up may write. */
const WARM_UP_SHARE = 0.1;
const SEEK_LOG_BYTES = 16 * 1024 * 1024;
const VISIBILITY_TIMEOUT_MS = 60_000;

export interface GeneratorResult extends WindowResult {
  readonly fromSchedule: Latency;
  readonly p90Ms: number;
  /** One sample per request, which hides a stall from all but the highest percentiles. */
  readonly fromSend: Latency;
}

export class RecordGenerator {
  readonly #onSecond: (point: GeneratorSecond) => void;
  readonly #requestLatency = LatencyHistogram.empty();
  #attempt: { readonly job: LoadJob; readonly producers: ProduceWorkload | RawWorkload } | null = null;
  #seeks: (Workload & Disposable) | null = null;
  #window: LoadWindow | null = null;

  constructor(onSecond: (point: GeneratorSecond) => void) {
    this.#onSecond = onSecond;
    subscribe('seatlog:kafka:request', (message) => {
      const { api, durationMs, error } = message as RequestMessage;
      if (api === 'Produce' && error === null) this.#requestLatency.record(durationMs);
    });
  }

  async open(job: LoadJob): Promise<void> {
    const producers =
      job.settings.client === 'raw' ? new RawWorkload(job, this.#requestLatency) : new ProduceWorkload(job);
    this.#attempt = { job, producers };
    await producers.whenReady();
    if (job.settings.load !== 'seek') return;
    const maxOperations = Math.ceil(SEEK_LOG_BYTES / job.settings['record-bytes']);
    await this.#openWindow({ rate: 'max', seconds: Infinity, maxOperations }).run();
    this.#seeks = await openSeeks(job, this.#requestLatency);
  }

  async offer(rate: number | 'max', seconds: number): Promise<CapacityStep> {
    const window = this.#openWindow({
      rate,
      seconds,
      maxOperations: this.#maxOperations(rate === 'max' ? WARM_UP_SHARE : 1),
    });
    const result = await window.run();
    const ackedPerSecond = result.counts.acked / result.seconds;
    return {
      offeredPerSecond: rate === 'max' ? ackedPerSecond : rate,
      ackedPerSecond,
      p99Ms: window.latency.percentile(99),
      held: result.held,
    };
  }

  /** With a fault, the load continues until `onFaultEnded` is called. */
  async measure(rate: number | 'max'): Promise<GeneratorResult> {
    const { fault, seconds } = this.#current.job.settings;
    const window = this.#openWindow({
      rate,
      seconds: fault === 'none' ? seconds : Infinity,
      maxOperations: rate === 'max' ? this.#maxOperations(1) : Infinity,
      onSecond: this.#onSecond,
    });
    this.#requestLatency.clear();
    return {
      ...(await window.run()),
      p90Ms: window.latency.percentile(90),
      fromSchedule: window.latency.summary(),
      fromSend: this.#requestLatency.summary(),
    };
  }

  onFaultEnded(): void {
    this.#window?.endSoon(this.#current.job.settings.seconds);
  }

  /** Without a fault, waits for the records that acks 0 and 1 have left on their way to the high watermark. */
  async waitUntilVisible(): Promise<void> {
    const { job, producers } = this.#current;
    await using client = clientFor(job, 'lab-final-reader');
    const areVisible = async (): Promise<boolean> =>
      (await readEndOffsets(client, job.topic)).reduce((sum, offset) => sum + offset, 0) >= producers.ledger.acked;
    // After a timeout, the verdict reports the missing records.
    await until('all records are visible', areVisible, { timeoutMs: VISIBILITY_TIMEOUT_MS }).catch(() => undefined);
  }

  /** Reads the whole topic with a new client, including the records of the warm-up. */
  async verify(
    expected: ExpectedOutcome,
  ): Promise<Required<Pick<Measurement, 'verdict' | 'violations' | 'recordsByPartition'>>> {
    const { job, producers } = this.#current;
    const { ledger } = producers;
    await using client = clientFor(job, 'lab-final-reader');
    let recordsByPartition: number[] = [];
    let readFailure: string | null = null;
    try {
      const endOffsets = await readEndOffsets(client, job.topic);
      recordsByPartition = endOffsets.map(() => 0);
      await readToEnd(client, job.topic, endOffsets, ({ partition, records }) => {
        recordsByPartition[partition] = (recordsByPartition[partition] ?? 0) + records.length;
        for (const { offset, valueBytes } of records) {
          const header = readHeader(valueBytes, job.attemptId);
          ledger.onRead({ number: header?.number ?? -1, producer: header?.producer ?? 0, partition, offset });
        }
      });
    } catch (error) {
      readFailure = String(error);
    }
    return { verdict: ledger.verdict(expected, readFailure), violations: ledger.violations, recordsByPartition };
  }

  async close(): Promise<void> {
    this.#seeks?.[Symbol.dispose]();
    this.#seeks = null;
    await this.#attempt?.producers[Symbol.asyncDispose]();
    this.#attempt = null;
  }

  get #current() {
    if (this.#attempt === null) throw new Error('The generator has no open attempt.');
    return this.#attempt;
  }

  #openWindow(options: Omit<WindowOptions, 'perSend' | 'now' | 'timers'>): LoadWindow {
    const { job, producers } = this.#current;
    const perSend = job.settings['per-send'];
    this.#window = new LoadWindow(this.#seeks ?? producers, {
      ...options,
      perSend,
      now: machineNow,
      timers: systemTimers,
    });
    return this.#window;
  }

  #maxOperations(share: number): number {
    if (this.#seeks !== null) return Infinity;
    const { settings } = this.#current.job;
    const records = share * Math.min(MAX_RECORDS / 4, MAX_RATE_BYTES / settings.replicas / settings['record-bytes']);
    return Math.ceil(records / settings['per-send']) * settings['per-send'];
  }
}
