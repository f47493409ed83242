/** Owns the cluster and the processes of the clients. The cluster is replaced only if its settings change. */
import { randomInt } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { settingsOfCells } from '../../run/plan/plan.ts';
import { sessionProperties } from '../../faults/index.ts';
import {
  combinedNodes,
  type LocalCluster,
  separateNodes,
  startCluster,
  wipeDataDirectory,
  programFile,
} from '@seatlog/local-stack';
import { checkExternalServices } from '@seatlog/ticketing-stack';
import { RemoteObject } from '../../run/generator/remote-object.ts';
import { configsOf, type Settings } from '../../run/plan/settings.ts';
import type { Subject, SubjectContext, Trial } from '../../run/runner/subject.ts';
import { clusterFeatures } from './broker-faults.ts';
import { BrokerTrial, type ClientProcesses } from './broker-trial.ts';
import { rackOf } from './load-job.ts';

const CONTROLLER_ID = 100;
/** Without faults, a saturated broker must not lose its session. */
const CALM_SESSION_TIMEOUT_MS = 30_000;

type ClusterShape = ReturnType<typeof clusterShape>;

export class BrokerSubject implements Subject {
  readonly #context: SubjectContext;
  readonly #clients: ClientProcesses = {
    generator: new RemoteObject(programFile('lab-producers')),
    consumers: new RemoteObject(programFile('lab-consumers')),
  };
  #cluster: LocalCluster | null = null;
  #shape: ClusterShape | null = null;

  constructor(context: SubjectContext) {
    this.#context = context;
    this.#clients.consumers.onEvent = context.onProgress;
  }

  async prepare(settings: Settings, seed: number): Promise<Trial> {
    const { plan, external } = this.#context;
    const shape = clusterShape(settings, settingsOfCells(plan));
    const isCold = !isDeepStrictEqual(shape, this.#shape);
    if (isCold) await this.#start(shape);
    if (this.#cluster !== null) this.#cluster.faults.distanceMs = settings['replica-distance'];
    const attemptId = randomInt(2 ** 32);
    const brokers = this.#cluster?.bootstrap ?? external.brokers ?? '';
    const job = {
      settings,
      brokers,
      isExternal: this.#cluster === null,
      topic: `seatlog-lab-${attemptId.toString(36)}`,
      attemptId,
      seed,
    };
    const needsColdStart = isCold && plan.asks === 'speed' && settings['warm-up'] > 0;
    return new BrokerTrial(job, this.#cluster, this.#clients, { rounds: plan.rounds, needsColdStart });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#clients.generator[Symbol.asyncDispose]();
    await this.#clients.consumers[Symbol.asyncDispose]();
    await this.#killCluster();
  }

  async #start(shape: ClusterShape): Promise<void> {
    const { dataDirectory, external, signal, onProgress } = this.#context;
    this.#shape = shape;
    if (external.brokers !== undefined) return checkExternalServices({ brokers: external.brokers });
    await this.#killCluster();
    wipeDataDirectory(dataDirectory);
    onProgress('starting the cluster');
    this.#cluster = await startCluster({ ...shape, dataDirectory, signal });
  }

  /** A controlled shutdown would sync data that is about to be deleted. */
  async #killCluster(): Promise<void> {
    for (const node of this.#cluster?.nodes ?? []) node.process.kill('SIGKILL');
    await this.#cluster?.stop();
    this.#cluster = null;
  }
}

function clusterShape(settings: Settings, cells: readonly Settings[]) {
  const { hasFaults, hasProxies, hasSeparateController, hasRacks } = clusterFeatures(cells);
  const combined = combinedNodes(settings.brokers);
  const nodes = hasSeparateController
    ? separateNodes({ controllers: [CONTROLLER_ID], brokers: combined.map(({ nodeId }) => nodeId) })
    : combined;
  return {
    nodes: hasRacks ? nodes.map((node) => ({ ...node, properties: { 'broker.rack': rackOf(node.nodeId) } })) : nodes,
    proxied: hasProxies,
    properties: {
      ...sessionProperties(hasFaults ? settings['session-timeout'] : CALM_SESSION_TIMEOUT_MS),
      'offsets.topic.num.partitions': '3',
      'log.segment.delete.delay.ms': '0',
      // A change of the leader would be a fault that no cell has asked for.
      'auto.leader.rebalance.enable': 'false',
      ...(hasRacks ? { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' } : {}),
      ...configsOf(settings, 'broker'),
    },
  };
}
