/**
 * The cluster id comes from `cluster.id`, else from `meta.properties` in the log directory; else it is a new random
 * id. Only a node that is the sole voter generates an id, because several nodes would generate different ones. The log
 * directory rejects an id that differs from its stored one.
 */
import { readMetaProperties } from '@seatlog/commit-log';
import { randomUuid } from '@seatlog/metadata-quorum';
import type { FileSystem, Random } from '@seatlog/runtime';
import { ConfigError } from './config-error.ts';
import type { BrokerConfigValues } from './definitions.ts';
import { nodeRoles } from './node-roles.ts';

export function resolveClusterId(
  values: BrokerConfigValues,
  logDirectory: string,
  fileSystem: FileSystem,
  random: Random,
): string {
  const clusterId = values['cluster.id'] ?? readMetaProperties(fileSystem, logDirectory)?.clusterId;
  if (clusterId !== undefined) return clusterId;
  const { isController, voters } = nodeRoles(values);
  if (isController && voters.length <= 1) return randomUuid(random);
  throw new ConfigError(
    'cluster.id',
    `${logDirectory} is empty, and this node is one of several: set the same cluster.id on all nodes`,
  );
}
