/** Injects the faults of `planFaults`, whose targets and durations are random. */
import { type ClusterNode, nodeEndpoint } from '@seatlog/local-stack';
import type { PlannedFault } from './fault-plan.ts';
import { DROPPED_RESPONSES, type FaultTarget } from './fault-target.ts';

/** Fetch, Vote, BeginQuorumEpoch, AlterPartition, BrokerRegistration, BrokerHeartbeat. */
const INTER_BROKER_API_KEYS = [1, 52, 53, 56, 62, 63] as const;
/** Maximum downtime of a killed node, in session timeouts. Short downtimes end while the others still take over. */
const MAX_DOWNTIME_SESSIONS = 2;
/** Maximum downtime of a single node. No other node could detect its failure. */
const MAX_SINGLE_NODE_DOWNTIME_MS = 300;
const DELAY_MS = 150;
const DIRECTIONS = { 'cut-off': 'both', 'cut-outgoing': 'outgoing', 'cut-incoming': 'incoming' } as const;

/** Resolves when all nodes are running and connected again. Replicas may not be in sync yet. */
export async function injectPlanned(target: FaultTarget, fault: PlannedFault): Promise<void> {
  await execute(target, fault);
  target.heal();
}

async function execute(target: FaultTarget, fault: PlannedFault): Promise<void> {
  const { sessionTimeoutMs } = target.options;
  const isAlone = target.nodes.length === 1;
  const downtimeMs = fault.length * (isAlone ? MAX_SINGLE_NODE_DOWNTIME_MS : MAX_DOWNTIME_SESSIONS * sessionTimeoutMs);
  const untilDetected = (): Promise<void> => target.sleep(sessionTimeoutMs * (1.2 + fault.length));
  const node = target.nodes[fault.target % target.nodes.length] as ClusterNode;
  switch (fault.type) {
    case 'kill-leader':
      return target.killFor([await target.waitForLeader(fault.target)], downtimeMs);
    case 'kill-controller':
      return target.killFor([await target.controller()], downtimeMs);
    case 'kill-one-after-another':
      return killOneAfterAnother(target, fault, downtimeMs);
    case 'kill-two':
      return killTwo(target, node, fault, downtimeMs);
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
      return restartEach(target);
    case 'lost-responses':
      return target.dropProducerResponses(await target.waitForLeader(fault.target));
    case 'lost-node-responses':
      dropInterBrokerResponses(target);
      return untilDetected();
    case 'slow-node':
      target.delay(node, target.otherNodes(node), DELAY_MS);
      return untilDetected();
  }
}

/** Kills the second node as soon as the first accepts requests again. The first may not be in sync yet. */
async function killOneAfterAnother(target: FaultTarget, fault: PlannedFault, downtimeMs: number): Promise<void> {
  const first = await target.waitForLeader(fault.target);
  await target.killFor([first], downtimeMs, false);
  const otherNodes = target.otherNodes(first);
  const second = otherNodes[fault.target % Math.max(1, otherNodes.length)] ?? first;
  await target.killFor([second], downtimeMs, false);
}

/** Kills the second node while the first is down, so that neither voters nor replicas have a majority. */
async function killTwo(
  target: FaultTarget,
  first: ClusterNode,
  fault: PlannedFault,
  downtimeMs: number,
): Promise<void> {
  const second = target.otherNodes(first)[fault.target % 2] ?? first;
  await target.kill(first, false);
  await target.sleep(downtimeMs / 2);
  if (second !== first) await target.kill(second, false);
  await target.sleep(downtimeMs / 2);
  await Promise.all([...new Set([first, second])].map((node) => target.restart(node)));
}

function dropInterBrokerResponses(target: FaultTarget): void {
  const { cluster, options } = target;
  options.print('drop responses between nodes (fetch, vote, ISR changes, heartbeats)');
  for (const node of cluster.nodes) {
    for (const other of target.otherNodes(node)) {
      const connection = { from: nodeEndpoint(node.nodeId), to: nodeEndpoint(other.nodeId) };
      for (const apiKey of INTER_BROKER_API_KEYS) {
        for (let lost = 0; lost < DROPPED_RESPONSES; lost += 1)
          void cluster.faults.loseResponse({ ...connection, apiKey });
      }
    }
  }
}

async function restartEach(target: FaultTarget): Promise<void> {
  for (const node of target.nodes) {
    await target.stop(node);
    await target.restart(node);
    await target.waitUntilInSync();
  }
}
