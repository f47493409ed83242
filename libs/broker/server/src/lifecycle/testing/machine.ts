/**
 * The machine of a node. Its disk completes operations late and in any order, and a supervisor starts the node again
 * some time after it has ended. The node may end by itself only on a disk that has had a fault.
 */
import type { MemoryFileSystem, SeededRandom } from '@seatlog/runtime/testing';
import type { MemoryCluster, MemoryNode } from '../../testing/memory-cluster.ts';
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
  /** Whether syncs wait, so that a power cut finds many unsynced writes. */
  stallsSyncs = false;
  fault: MemoryFileSystem['fault'] = () => undefined;
  hasHadDiskFault = false;
  /** A log whose write or sync has failed stays offline until the node restarts. */
  needsRestart = false;
  /** Aborted when the process ends. */
  #process = new AbortController();
  readonly #cluster: MemoryCluster;
  readonly #checker: ClusterChecker;
  readonly #random: SeededRandom;
  readonly #trace: (line: string) => void;

  constructor(
    node: MemoryNode,
    cluster: MemoryCluster,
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

  /** Ends the process, also while it starts or stops, and starts another after `downMs`. */
  kill(type: 'process' | 'power', downMs: number, mayStart = (): boolean => true): void {
    const { id, files } = this.node;
    this.#trace(`loses its ${type}`);
    this.#checker.forget(id);
    this.#cluster.kill(id, type);
    // As with a container, the address may disappear with the process.
    if (this.#random.oneIn(2)) this.#cluster.cuts.silent.add(id);
    // The promises of a start or a stop continue once more, and must not reach the disk.
    files.powerOffAfter(-1);
    this.#process.abort();
    this.state = 'down';
    this.stallsSyncs = false;
    const startIfAllowed = (): void =>
      mayStart() ? void this.#start() : void this.#cluster.clock.schedule(RETRY_MS, startIfAllowed);
    this.#cluster.clock.schedule(Math.max(downMs, 2 * TICK_MS), startIfAllowed);
  }

  /** Kills the process. The next one finds an empty disk. */
  wipe(downMs: number, mayStart?: () => boolean): void {
    const { id, files } = this.node;
    this.#checker.lossyBrokers.add(id);
    this.#trace('loses its disk');
    this.kill('process', downMs, mayStart);
    this.#cluster.wipe(id);
    files.powerOffAfter(-1);
  }

  async stop(downMs: number): Promise<void> {
    const { signal } = this.#process;
    this.state = 'stopping';
    this.#checker.stopping.add(this.node.running);
    await this.node.running?.stop().catch((error: unknown) => signal.aborted || this.#onFailure(error));
    if (signal.aborted) return;
    this.node.running = null;
    // After a clean stop, everything is on the disk.
    this.kill(this.hasHadDiskFault ? 'process' : 'power', downMs);
  }

  async #start(): Promise<void> {
    const { id, files } = this.node;
    this.#process = new AbortController();
    const { signal } = this.#process;
    files.crash({ type: 'process' });
    this.#cluster.cuts.silent.delete(id);
    this.state = 'starting';
    this.needsRestart = false;
    this.#checker.startingNodes.add(id);
    try {
      await this.#cluster.begin(id, signal);
    } catch (error) {
      if (signal.aborted) return;
      this.#onFailure(error);
      return this.kill('process', RETRY_MS);
    }
    if (signal.aborted) {
      // The start of a controller waits for nothing, so it can complete after its kill.
      this.node.running?.abandon();
      this.node.running = null;
      return;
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
    if (this.state === 'down' || (this.isPaused && this.state === 'up')) return;
    for (const operation of files.heldCompletions) {
      if (this.stallsSyncs && operation.name === 'sync') continue;
      const ticks = this.slowness * (operation.name === 'sync' ? SYNC_TICKS : 1);
      if (this.#random.oneIn(ticks)) files.deliver(files.heldCompletions.indexOf(operation));
    }
    if (this.node.running === null) return;
    for (const error of fatal.splice(0)) {
      // This error is from a process that had already been killed.
      if (error.message.includes('EPOWEROFF')) continue;
      this.#onFailure(error);
      this.needsRestart = true;
    }
    if (this.needsRestart && this.state === 'up') this.kill('process', RETRY_MS);
  }
}
