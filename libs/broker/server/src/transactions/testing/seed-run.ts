import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { SeededRandom } from '@seatlog/runtime/testing';
import { CoordinatorNemesis } from './nemesis.ts';
import type { TransactionCluster } from './transaction-cluster.ts';

export interface SeedOptions {
  readonly seed: number;
  readonly trace?: (line: string) => void;
}

export interface SeedResult {
  readonly seed: number;
  readonly failure: { readonly invariant: string; readonly message: string } | null;
  readonly elections: number;
  readonly events: number;
  readonly acknowledged: number;
  readonly traceHash: string;
}

/** Topic configs with which the cleaner works during a run. */
export const COMPACTED = { 'cleanup.policy': 'compact', 'segment.ms': '700', 'min.cleanable.dirty.ratio': '0.01' };

/** What the simulations of whole brokers share for one seed: the trace, the faults and the result. */
export class SeedRun {
  readonly #options: SeedOptions;
  readonly #cluster: TransactionCluster;
  readonly #random: SeededRandom;
  readonly #hash = createHash('sha256');

  constructor(options: SeedOptions, cluster: TransactionCluster, random: SeededRandom) {
    this.#options = options;
    this.#cluster = cluster;
    this.#random = random;
  }

  readonly trace = (text: string): void => {
    const line = `${this.#cluster.clock.monotonic().toFixed(0).padStart(6)} ${text}`;
    this.#hash.update(line);
    this.#options.trace?.(line);
  };

  /**
   * Starts the faults, and runs the steps. The message of an error names the broken invariant before its first colon.
   * An error of the workload comes first, because it is usually the reason why the steps have failed.
   */
  async underFaults(
    workload: { readonly errors: readonly unknown[] },
    steps: (nemesis: CoordinatorNemesis) => Promise<void>,
  ): Promise<Omit<SeedResult, 'acknowledged'>> {
    const cluster = this.#cluster;
    const nemesis = new CoordinatorNemesis(cluster, this.#random, this.trace);
    const thrown: unknown[] = [];
    await steps(nemesis).catch((error: unknown) => thrown.push(error));
    const [error] = [...workload.errors, ...cluster.nodes.flatMap(({ fatal }) => fatal), ...thrown];
    assert(error === undefined || error instanceof Error);
    return {
      seed: this.#options.seed,
      failure:
        error === undefined
          ? null
          : { invariant: error.message.split(/[:\n]/)[0] ?? '', message: error.stack ?? error.message },
      elections: cluster.replicas.reduce((sum, { isLeader, leaderEpoch }) => sum + (isLeader ? leaderEpoch : 0), 0),
      events: nemesis.requests,
      traceHash: this.#hash.copy().digest('hex').slice(0, 16),
    };
  }
}
