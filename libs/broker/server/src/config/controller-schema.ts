/** Config schema of the controller, for creating topics and altering the configs of topics and brokers. */
import { type ConfigMap, type ConfigSchema, ResourceType } from '@seatlog/metadata-quorum';
import type { BrokerConfig } from './broker-config.ts';
import {
  checkDynamicConfig,
  checkTopicConfig,
  describeTopicConfig,
  isListConfig,
  topicConfigNameOf,
} from './topic-config.ts';

const noOverrides: ConfigMap = new Map();
/** The controller elects leaders with these, so all brokers must have its values. */
const CLUSTER_WIDE: ReadonlySet<string> = new Set(['min.insync.replicas', 'unclean.leader.election.enable']);

export function controllerSchema(broker: BrokerConfig): ConfigSchema {
  const defaults = new Map(describeTopicConfig(broker, noOverrides).map((entry) => [entry.name, entry.value]));
  const topicName = (resourceType: number, name: string): string =>
    resourceType === ResourceType.TOPIC ? name : (topicConfigNameOf(name) ?? '');
  return {
    validate(resourceType, resourceName, configs) {
      if (resourceType === ResourceType.TOPIC) return checkTopicConfig(configs)?.message ?? null;
      if (resourceType === ResourceType.BROKER) return checkBrokerConfigs(resourceName, configs);
      return configs.size === 0 ? null : `Configs of resource type ${resourceType} are not supported.`;
    },
    isList: (resourceType, name) => isListConfig(topicName(resourceType, name)),
    defaultValue: (resourceType, name) => defaults.get(topicName(resourceType, name)) ?? null,
  };
}

function checkBrokerConfigs(brokerId: string, configs: ConfigMap): string | null {
  for (const [name, text] of configs) {
    if (brokerId !== '' && CLUSTER_WIDE.has(name))
      return `${name} can only be set for all brokers; use --entity-default.`;
    const problem = checkDynamicConfig(name, text);
    if (problem !== null) return problem;
  }
  return null;
}
