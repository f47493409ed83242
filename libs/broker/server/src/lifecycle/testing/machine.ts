/**
 * The machine of a node. Its disk completes operations late and in any order, and a supervisor starts the node again
 * some time after it has ended. The node may end by itself only on a disk that has had a fault.
 */
import type { MemoryFileSystem, SeededRandom } from '@seatlog/runtime/testing';
import type { MemoryNode } from '../../testing/memory-cluster.ts';
import type { TransactionCluster } from '../../transactions/testing/transaction-cluster.ts';
import type { ClusterChecker } from './cluster-checker.ts';

const TICK_MS = 5;
const RETRY_MS = 300;
/** A disk completes a sync in one of this many ticks. */
const SYNC_TICKS = 3;

export class Machine {
  readonly node: MemoryNode;
  state: 'up' | 'stopping' | 'down' | 'starting' = 'up';
  /** The disk takes this many times as long as usual. */
  slowness = 1;
  fault: MemoryFileSystem['fault'] = () => undefined;
  hasHadDiskFault = false;
  /** A log whose write or sync has failed stays offline until the node restarts. */
  needsRestart = false;
  readonly #cluster: TransactionCluster;
  readonly #checker: ClusterChecker;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;

  constructor(
    node: MemoryNode,
    cluster: TransactionCluster,
    checker: ClusterChecker,
    random: SeededRandom,
    trace: (line: string) => void,
  ) {
    this.node = node;
    this.#cluster = cluster;
    this.#checker = checker;
    this.#random = random;
    this.#trace = (line) => trace(`node ${node.id} ${line}`);
    node.files.completions = 'held';
    node.files.fault = (operation) => {
      const fault = this.fault(operation);
      if (fault === undefined && operation.name === 'sync') checker.onSync(node.id, operation.path);
      return fault;
    };
    checker.observe(node.id);
    this.#tick();
  }

  get isPaused(): boolean {
    return this.node.process?.isStopped === true;
  }

  get isHealthy(): boolean {
    return this.state === 'up' && !this.isPaused && !this.needsRestart;
  }

  /** Ends the process, and starts another after `downMs`. */
  kill(type: 'process' | 'power', downMs: number): void {
    const { id } = this.node;
    this.#trace(`loses its ${type}`);
    this.#checker.forget(id);
    this.#cluster.kill(id, type);
    this.state = 'down';
    this.#cluster.clock.schedule(downMs, () => void this.#start());
  }

  async stop(downMs: number): Promise<void> {
    const { running } = this.node;
    this.state = 'stopping';
    await running?.stop().catch((error: unknown) => this.#onFailure(error));
    if (this.node.running !== running) return;
    this.node.running = null;
    this.kill('process', downMs);
  }

  async #start(): Promise<void> {
    const { id } = this.node;
    this.state = 'starting';
    this.needsRestart = false;
    this.#checker.startingNodes.add(id);
    try {
      await this.#cluster.begin(id);
    } catch (error) {
      this.#onFailure(error);
      return this.kill('process', RETRY_MS);
    }
    this.#trace('has started');
    this.state = 'up';
    this.#checker.observe(id);
    this.#checker.startingNodes.delete(id);
  }

  #onFailure(error: unknown): void {
    this.#trace(`fails with ${String(error)}`);
    if (!this.hasHadDiskFault) this.#checker.errors.push(error);
  }

  #tick(): void {
    const { files, fatal } = this.node;
    this.#cluster.clock.schedule(TICK_MS, () => this.#tick());
    if (this.isPaused && this.state === 'up') return;
    for (const operation of files.heldCompletions) {
      const ticks = this.slowness * (operation.name === 'sync' ? SYNC_TICKS : 1);
      if (this.#random.oneIn(ticks)) files.deliver(files.heldCompletions.indexOf(operation));
    }
    if (this.node.running === null) return;
    for (const error of fatal.splice(0)) {
      this.#onFailure(error);
      this.needsRestart = true;
    }
    if (this.needsRestart && this.state === 'up') this.kill('process', RETRY_MS);
  }
}
