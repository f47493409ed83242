import { startBroker } from './broker.ts';
import { nodeRoles } from './config/node-roles.ts';
import { startController } from './controller-node.ts';
import type { NodeOptions, RunningNode } from './node-options.ts';
import { startWhenPossible } from './resources/start-when-possible.ts';

export function startNode(options: NodeOptions): Promise<RunningNode> {
  const start = nodeRoles(options.config.values).isBroker ? startBroker : startController;
  return startWhenPossible(options, () => start(options));
}
