/**
 * Roles of a node, its listeners, and the voters of the metadata quorum. A node with both roles and no configured
 * voters is a quorum of one and needs no controller listener.
 */
import type { QuorumVoter } from '@seatlog/metadata-quorum';
import { ConfigError } from './config-error.ts';
import type { BrokerConfigValues } from './definitions.ts';
import { type Listener, parseListeners } from './listener.ts';
import { parseVoters } from './quorum-voters.ts';

export interface NodeRoles {
  readonly isBroker: boolean;
  readonly isController: boolean;
  /** Empty if this node is the only voter and no other node connects to it. */
  readonly voters: readonly QuorumVoter[];
  readonly clientListeners: readonly Listener[];
  readonly controllerListeners: readonly Listener[];
}

type RoleValues = Pick<
  BrokerConfigValues,
  'process.roles' | 'controller.quorum.voters' | 'controller.listener.names' | 'listeners'
>;

export function nodeRoles(values: RoleValues): NodeRoles {
  const roles = values['process.roles'];
  const controllerNames = values['controller.listener.names'].map((name) => name.toUpperCase());
  const listeners = parseListeners('listeners', values.listeners);
  return {
    isBroker: roles.includes('broker'),
    isController: roles.includes('controller'),
    voters: parseVoters(values['controller.quorum.voters']),
    clientListeners: listeners.filter(({ name }) => !controllerNames.includes(name)),
    controllerListeners: listeners.filter(({ name }) => controllerNames.includes(name)),
  };
}

export function checkRoles(values: BrokerConfigValues): void {
  const roles = values['process.roles'];
  if (roles.length === 0) throw new ConfigError('process.roles', 'must be broker, controller, or both');
  if (new Set(roles).size < roles.length) throw new ConfigError('process.roles', 'duplicate role');
  const node = nodeRoles(values);
  checkVoters(values['node.id'], node);
  checkRoleListeners(node);
  const directories = values['log.dirs'];
  if (directories?.includes(',')) throw new ConfigError('log.dirs', 'only one log directory is supported');
}

function checkVoters(nodeId: number, { isBroker, isController, voters }: NodeRoles): void {
  const key = 'controller.quorum.voters';
  const isVoter = voters.some(({ id }) => id === nodeId);
  if (voters.length === 0) {
    if (!isBroker || !isController)
      throw new ConfigError(key, 'name the voters as id@host:port; only a node with both roles can omit them');
    return;
  }
  if (voters.length !== 1 && voters.length !== 3) {
    throw new ConfigError(key, `must have 1 or 3 voters, not ${voters.length}`);
  }
  if (isController && !isVoter) {
    throw new ConfigError(key, `must contain node.id ${nodeId}, because this node has the controller role`);
  }
  if (!isController && isVoter) {
    throw new ConfigError(
      key,
      `must not contain node.id ${nodeId}, because this node does not have the controller role`,
    );
  }
}

function checkRoleListeners(node: NodeRoles): void {
  const { isBroker, isController, voters, clientListeners, controllerListeners } = node;
  if (isBroker && clientListeners.length === 0) {
    throw new ConfigError('listeners', 'must contain a listener for clients');
  }
  if (!isBroker && clientListeners.length > 0) {
    throw new ConfigError(
      'listeners',
      `${clientListeners[0]?.name} is not in controller.listener.names, but a node without the broker role serves no clients`,
    );
  }
  if (!isController && controllerListeners.length > 0) {
    throw new ConfigError(
      'listeners',
      `${controllerListeners[0]?.name} is a controller listener, but this node does not have the controller role`,
    );
  }
  const isSingleNode = isBroker && voters.length <= 1;
  if (isController && controllerListeners.length === 0 && !isSingleNode) {
    throw new ConfigError(
      'controller.listener.names',
      'must name one of the listeners, because other nodes connect to this controller',
    );
  }
}
