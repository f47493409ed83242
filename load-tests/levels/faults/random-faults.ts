/** Injects the faults of a `FaultPlan`, whose targets and durations are random. */
import { type ClusterNode, nodeEndpoint } from '@seatlog/local-stack';
import type { PlannedFault } from './fault-plan.ts';
import { DROPPED_RESPONSES, type FaultTarget } from './fault-target.ts';

/** Fetch, Vote, BeginQuorumEpoch, AlterPartition, BrokerRegistration, BrokerHeartbeat. */
const INTER_BROKER_API_KEYS = [1, 52, 53, 56, 62, 63] as const;
/** Maximum downtime of a killed node, in session timeouts. Short downtimes end before the broker is fenced. */
const MAX_DOWNTIME_SESSIONS = 2;
/** Maximum downtime of a single node. No other node could detect its failure. */
const MAX_SINGLE_NODE_DOWNTIME_MS = 300;
const DELAY_MS = 150;
const DIRECTIONS = { 'cut-off': 'both', 'cut-outgoing': 'outgoing', 'cut-incoming': 'incoming' } as const;

export class RandomFaults {
  readonly #target: FaultTarget;

  constructor(target: FaultTarget) {
    this.#target = target;
  }

  /** Resolves when all nodes are running and connected again. Replicas may not be in sync yet. */
  async inject(fault: PlannedFault): Promise<void> {
    await this.#execute(fault);
    this.#target.heal();
  }

  async #execute(fault: PlannedFault): Promise<void> {
    const target = this.#target;
    const { sessionTimeoutMs } = target.options;
    const isAlone = target.nodes.length === 1;
    const downtimeMs =
      fault.length * (isAlone ? MAX_SINGLE_NODE_DOWNTIME_MS : MAX_DOWNTIME_SESSIONS * sessionTimeoutMs);
    const untilDetected = (): Promise<void> => target.sleep(sessionTimeoutMs * (1.2 + fault.length));
    const node = target.nodeFor(fault.target);
    switch (fault.type) {
      case 'kill-leader':
        return this.#killOne(await target.waitForLeader(fault.target), downtimeMs);
      case 'kill-controller':
        return this.#killOne(await target.controller(), downtimeMs);
      case 'kill-one-after-another':
        return this.#killOneAfterAnother(fault, downtimeMs);
      case 'kill-two':
        return this.#killTwo(fault, downtimeMs);
      case 'pause-leader':
        target.pause(await target.waitForLeader(fault.target));
        return untilDetected();
      case 'pause-controller':
        target.pause(await target.controller());
        return untilDetected();
      case 'cut-off':
      case 'cut-outgoing':
      case 'cut-incoming':
        target.isolate(node, DIRECTIONS[fault.type]);
        return untilDetected();
      case 'rolling-restart':
        return this.#restartEach();
      case 'lost-responses':
        return target.dropProducerResponses(await target.waitForLeader(fault.target));
      case 'lost-node-responses':
        this.#dropInterBrokerResponses();
        return untilDetected();
      case 'slow-node':
        target.delay(node, target.otherNodes(node), DELAY_MS);
        return untilDetected();
    }
  }

  async #killOne(node: ClusterNode, downtimeMs: number, isAlone = true): Promise<void> {
    await this.#target.kill(node, isAlone);
    await this.#target.sleep(downtimeMs);
    await this.#target.restart(node);
  }

  /** Kills the second node as soon as the first accepts requests again. The first may not be in sync yet. */
  async #killOneAfterAnother(fault: PlannedFault, downtimeMs: number): Promise<void> {
    const first = await this.#target.waitForLeader(fault.target);
    await this.#killOne(first, downtimeMs, false);
    const otherNodes = this.#target.otherNodes(first);
    const second = otherNodes[fault.target % Math.max(1, otherNodes.length)] ?? first;
    await this.#killOne(second, downtimeMs, false);
  }

  /** Kills the second node while the first is down, so that neither voters nor replicas have a majority. */
  async #killTwo(fault: PlannedFault, downtimeMs: number): Promise<void> {
    const target = this.#target;
    const first = target.nodeFor(fault.target);
    const second = target.otherNodes(first)[fault.target % 2] ?? first;
    await target.kill(first, false);
    await target.sleep(downtimeMs / 2);
    if (second !== first) await target.kill(second, false);
    await target.sleep(downtimeMs / 2);
    await Promise.all([...new Set([first, second])].map((node) => target.restart(node)));
  }

  #dropInterBrokerResponses(): void {
    const { cluster, options } = this.#target;
    options.print('drop responses between nodes (fetch, vote, ISR changes, heartbeats)');
    for (const node of cluster.nodes) {
      for (const other of this.#target.otherNodes(node)) {
        const connection = { from: nodeEndpoint(node.nodeId), to: nodeEndpoint(other.nodeId) };
        for (const apiKey of INTER_BROKER_API_KEYS) {
          for (let lost = 0; lost < DROPPED_RESPONSES; lost += 1)
            void cluster.faults.loseResponse({ ...connection, apiKey });
        }
      }
    }
  }

  async #restartEach(): Promise<void> {
    for (const node of this.#target.nodes) {
      await this.#target.stop(node);
      await this.#target.restart(node);
      await this.#target.waitUntilInSync();
    }
  }
}
