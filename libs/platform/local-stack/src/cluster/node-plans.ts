import type { NodeRole } from '../broker-properties.ts';

export interface NodePlan {
  readonly nodeId: number;
  readonly roles: readonly NodeRole[];
  /** Override the properties of the cluster. */
  readonly properties?: Readonly<Record<string, string>>;
}

/** Returns brokers 1 to `count`. The first three are also controllers, or only the first, because a quorum has one or three. */
export function combinedNodes(count: number): readonly NodePlan[] {
  const controllers = count < 3 ? 1 : 3;
  return Array.from({ length: count }, (_, index) => ({
    nodeId: index + 1,
    roles: index < controllers ? ['broker', 'controller'] : ['broker'],
  }));
}

/** Returns nodes with one role each, so that stopping a broker does not stop a voter. */
export function separateNodes(ids: {
  readonly controllers: readonly number[];
  readonly brokers: readonly number[];
}): readonly NodePlan[] {
  const withRole = (nodeIds: readonly number[], role: NodeRole): readonly NodePlan[] =>
    nodeIds.map((nodeId) => ({ nodeId, roles: [role] }));
  return [...withRole(ids.controllers, 'controller'), ...withRole(ids.brokers, 'broker')];
}

export const isBroker = ({ roles }: Pick<NodePlan, 'roles'>): boolean => roles.includes('broker');
export const isController = ({ roles }: Pick<NodePlan, 'roles'>): boolean => roles.includes('controller');
