/**
 * Runs the whole nodes of a cluster in the test process, with disks and a network in memory. They share a clock that
 * only advances while a test waits, so each run is the same.
 */
import { type Api, apis, ErrorCode } from '@seatlog/kafka-protocol';
import { imageRecords, type MetadataImage } from '@seatlog/metadata-quorum';
import { ManualClock, ManualTurns, MemoryFileSystem, MemoryNetwork, SeededRandom } from '@seatlog/runtime/testing';
import { type RunningBroker, startBroker } from '../broker.ts';
import type { BrokerPorts } from '../broker-ports.ts';
import { loadConfig } from '../config/load.ts';
import { startController } from '../controller-node.ts';
import { createLogger } from '../logger.ts';
import type { NodeOptions, RunningNode } from '../node-options.ts';
import type { PeerChannel, PeerOutcome } from '../network/peer-channel.ts';
import { peerChannel } from '../network/peer-connections.ts';
import type { InterceptedRequest } from '../requests/request-interceptor.ts';
import type { BrokerServices } from '../requests/services.ts';
import { NetworkCuts } from './network-cuts.ts';
import { newTopic } from './requests.ts';
import { StoppablePorts } from './stoppable-ports.ts';

const DEADLINE_MS = 60_000;
const STEP_MS = 5;
/** Turns of the event loop per step, so that promises of the nodes can continue. */
const QUIET_TURNS = 3;
/** More turns than any moment of a test needs. Reports nodes that repeat a request forever while no time passes. */
export const MAX_TURNS = 100_000;

export interface MemoryClusterOptions {
  readonly seed?: number;
  readonly voters: readonly number[];
  /** Default: the voters. A voter that is not listed is only a controller, and any other node only a broker. */
  readonly brokers?: readonly number[];
  readonly settings?: Readonly<Record<string, string>>;
  /** Added to `settings` for single nodes, by node id. */
  readonly nodeSettings?: Readonly<Record<number, Readonly<Record<string, string>>>>;
  readonly interceptor?: (nodeId: number, request: InterceptedRequest) => void;
  /** Called for each new process, to give it a faulty clock or network. */
  readonly wrapPorts?: (nodeId: number, ports: BrokerPorts) => BrokerPorts;
}

export interface MemoryNode {
  readonly id: number;
  readonly files: MemoryFileSystem;
  /** Null before and during a start. */
  running: RunningNode | null;
  readonly logLines: Record<string, unknown>[];
  readonly fatal: Error[];
  process: StoppablePorts | null;
}

type SentApi<Response, RequestIn> = Api<unknown, Response, RequestIn, never>;

export class MemoryCluster implements AsyncDisposable {
  readonly clock = new ManualClock();
  readonly turns = new ManualTurns();
  readonly network = new MemoryNetwork(this.turns);
  /** Directions between nodes that are cut; initially none. */
  readonly cuts = new NetworkCuts(this.clock);
  readonly #nodes = new Map<number, MemoryNode>();
  readonly #options: MemoryClusterOptions;
  readonly #random: SeededRandom;
  readonly #client: PeerChannel;

  constructor(options: MemoryClusterOptions) {
    this.#options = options;
    this.#random = new SeededRandom(options.seed ?? 1);
    const { network, clock } = this;
    this.#client = peerChannel({
      name: 'client',
      clientId: 'client',
      network,
      clock,
      timers: clock,
      log: createLogger(clock, 'error', () => {}),
    });
  }

  node(id: number): MemoryNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`node ${id} was never started`);
    return node;
  }

  get nodes(): readonly MemoryNode[] {
    return [...this.#nodes.values()];
  }

  get running(): readonly MemoryNode[] {
    return this.nodes.filter(({ running }) => running !== null);
  }

  quorum(id: number): RunningNode['quorum'] {
    const { running } = this.node(id);
    if (running === null) throw new Error(`node ${id} is not running`);
    return running.quorum;
  }

  /** Returns undefined unless the node is a running broker. */
  services(id: number): BrokerServices | undefined {
    const running: Partial<RunningBroker> | null | undefined = this.#nodes.get(id)?.running;
    return running?.services;
  }

  /** The newest metadata of any running voter. */
  get image(): MetadataImage {
    const images = this.#options.voters.flatMap((id) => this.#nodes.get(id)?.running?.quorum.image ?? []);
    const [latest] = images.sort((one, other) => other.lastOffset - one.lastOffset);
    if (latest === undefined) throw new Error('no controller is running');
    return latest;
  }

  messages(id: number): readonly unknown[] {
    return this.node(id).logLines.map(({ msg }) => msg);
  }

  /** Starts the voters, and then the other brokers. */
  async startAll(): Promise<this> {
    const { voters, brokers = voters } = this.#options;
    await this.start(voters);
    await this.start(brokers.filter((id) => !voters.includes(id)));
    return this;
  }

  /** Starts the nodes together on their existing disks, and waits until all are running. */
  async start(ids: readonly number[]): Promise<void> {
    await this.wait(Promise.all(ids.map((id) => this.begin(id))));
  }

  async begin(id: number, startSignal?: AbortSignal): Promise<void> {
    const known = this.#nodes.get(id);
    const node: MemoryNode = known ?? {
      id,
      files: new MemoryFileSystem({ random: new SeededRandom(this.#random.uint32()) }),
      running: null,
      logLines: [],
      fatal: [],
      process: null,
    };
    this.#nodes.set(id, node);
    const { voters, brokers = voters } = this.#options;
    const role = voters.includes(id) ? (brokers.includes(id) ? 'broker,controller' : 'controller') : 'broker';
    const options = { ...this.#nodeOptions(node, role), ...(startSignal && { startSignal }) };
    node.running = role === 'controller' ? await startController(options) : await startBroker(options);
  }

  /**
   * Kills a node. If only the `process` dies, its writes survive; if the `power` fails, unflushed writes may be lost
   * or torn.
   */
  kill(id: number, type: 'process' | 'power' = 'process'): void {
    const node = this.node(id);
    node.files.crash({ type });
    node.running?.abandon();
    node.process?.end();
    node.running = null;
  }

  /** Empties the disk of a node that is not running. */
  wipe(id: number): void {
    const { files } = this.node(id);
    files.crash({ type: 'power' });
    removeContents(files, '/logs');
    files.syncDirectory('/logs');
  }

  /** Like SIGSTOP. */
  pause(id: number): void {
    this.node(id).process?.stop();
  }

  /** Like SIGCONT. */
  resume(id: number): void {
    this.node(id).process?.resume();
  }

  async stop(id: number): Promise<void> {
    const node = this.node(id);
    await this.wait(node.running?.stop() ?? Promise.resolve());
    node.running = null;
  }

  /** Advances the virtual time until `condition` returns true. */
  async until(condition: () => boolean, what: string): Promise<void> {
    const end = this.clock.monotonic() + DEADLINE_MS;
    for (;;) {
      await this.#settle();
      if (condition()) return;
      if (this.clock.monotonic() > end)
        throw new Error(`Timed out after ${DEADLINE_MS} virtual ms waiting until ${what}`);
      this.clock.advance(STEP_MS);
    }
  }

  async advance(milliseconds: number): Promise<void> {
    const end = this.clock.monotonic() + milliseconds;
    await this.until(() => this.clock.monotonic() >= end, 'the time has passed');
  }

  async wait<Value>(promise: Promise<Value>): Promise<Value> {
    let isSettled = false;
    const settled = (): void => {
      isSettled = true;
    };
    promise.then(settled, settled);
    await this.until(() => isSettled, 'a promise is settled');
    return promise;
  }

  /** Sends a client request to a broker. Throws if there is no response. */
  request<Response, RequestIn>(
    id: number,
    api: SentApi<Response, RequestIn>,
    version: number,
    body: NoInfer<RequestIn>,
  ) {
    return this.wait(this.send(id, api, version, body));
  }

  /** Like `request`, but does not advance the virtual time itself. */
  async send<Response, RequestIn>(
    id: number,
    api: SentApi<Response, RequestIn>,
    version: number,
    body: NoInfer<RequestIn>,
  ) {
    const outcome = await new Promise<PeerOutcome<Response>>((done) => this.sendWith(id, api, version, body, done));
    if (outcome.type === 'failed') throw new Error(`${api.name} to node ${id}: ${outcome.reason}`);
    return outcome.response;
  }

  /** Like `send`, but passes the outcome to `done` in the turn in which it arrives. */
  sendWith<Response, RequestIn>(
    id: number,
    api: SentApi<Response, RequestIn>,
    version: number,
    body: RequestIn,
    done: (outcome: PeerOutcome<Response>) => void,
  ): void {
    this.#client.send({ id, host: 'memory', port: clientPort(id) }, api, version, body, { timeoutMs: 30_000 }, done);
  }

  /** Returns the error code. */
  async createTopic(id: number, ...topic: Parameters<typeof newTopic>): Promise<number> {
    const response = await this.request(id, apis.createTopics, 7, { topics: [newTopic(...topic)], timeoutMs: 20_000 });
    return response.topics[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR;
  }

  /** Whether these nodes have committed the same metadata. */
  haveSameMetadata(ids: readonly number[]): boolean {
    return new Set(ids.map((id) => JSON.stringify([...imageRecords(this.quorum(id).image)]))).size === 1;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#client.close();
    for (const { running } of this.#nodes.values()) running?.abandon();
    await this.#settle();
  }

  async #settle(): Promise<void> {
    let turns = 0;
    for (let quiet = 0; quiet < QUIET_TURNS; quiet += 1) {
      while (this.turns.pending > 0) {
        if (++turns > MAX_TURNS) throw new Error('the cluster does not settle');
        this.turns.end();
        await Promise.resolve();
      }
      await new Promise((resolve) => setImmediate(resolve));
    }
  }

  #nodeOptions(node: MemoryNode, role: 'broker' | 'controller' | 'broker,controller'): NodeOptions {
    const { clock, turns, network } = this;
    const { id, files } = node;
    const isController = role !== 'broker';
    const listeners = [
      ...(role === 'controller' ? [] : [`PLAINTEXT://127.0.0.1:${clientPort(id)}`]),
      ...(isController ? [`CONTROLLER://127.0.0.1:${controllerPort(id)}`] : []),
    ];
    const overrides = {
      'process.roles': role,
      'node.id': String(id),
      listeners: listeners.join(','),
      ...(isController ? { 'controller.listener.names': 'CONTROLLER' } : {}),
      'controller.quorum.voters': this.#options.voters
        .map((voter) => `${voter}@127.0.0.1:${controllerPort(voter)}`)
        .join(','),
      'cluster.id': 'wlRg8jBZQhqo0Y-qbWmJZA',
      'log.dir': '/logs',
      ...this.#options.settings,
      ...this.#options.nodeSettings?.[id],
    };
    const ports = {
      fileSystem: files,
      clock,
      timers: clock,
      turns,
      random: new SeededRandom(this.#random.uint32()),
      network: this.cuts.networkOf(id, network, nodeAt),
    };
    const { interceptor, wrapPorts } = this.#options;
    const process = new StoppablePorts(wrapPorts?.(id, ports) ?? ports);
    node.process = process;
    return {
      ...(interceptor === undefined ? {} : { interceptor: (request) => interceptor(id, request) }),
      config: loadConfig({ overrides: new Map(Object.entries(overrides)) }).config,
      log: createLogger(clock, 'debug', (line) => {
        node.logLines.push(JSON.parse(line) as Record<string, unknown>);
      }),
      ports: process.ports,
      onFatal: (error) => node.fatal.push(error),
    };
  }
}

const CLIENT_PORTS = 19_000;
const CONTROLLER_PORTS = 9000;

export function clientPort(id: number): number {
  return CLIENT_PORTS + id;
}

export function controllerPort(id: number): number {
  return CONTROLLER_PORTS + id;
}

export function nodeAt(port: number): number {
  return port - (port >= CLIENT_PORTS ? CLIENT_PORTS : CONTROLLER_PORTS);
}

function removeContents(files: MemoryFileSystem, folder: string): void {
  for (const { name, type } of files.readDirectory(folder)) {
    const path = `${folder}/${name}`;
    if (type === 'directory') removeContents(files, path);
    if (type === 'directory') files.removeDirectory(path);
    else files.unlink(path);
  }
}
