/**
 * Config schema of the controller, for creating topics and altering configs. Only topic configs can be altered at
 * runtime; broker configs are set in server.properties.
 */
import { type ConfigMap, type ConfigSchema, ResourceType } from '@seatlog/metadata-quorum';
import type { BrokerConfig } from './broker-config.ts';
import { checkTopicConfig, describeTopicConfig, isListConfig } from './topic-config.ts';

const noOverrides: ConfigMap = new Map();

export function controllerSchema(broker: BrokerConfig): ConfigSchema {
  const defaults = new Map(describeTopicConfig(broker, noOverrides).map((entry) => [entry.name, entry.value]));
  return {
    validate(resourceType, resourceName, configs) {
      if (resourceType === ResourceType.TOPIC) return checkTopicConfig(configs)?.message ?? null;
      const [name] = configs.keys();
      if (name === undefined) return null;
      return resourceType === ResourceType.BROKER
        ? `${name} of broker ${resourceName || '(all)'} cannot be changed at runtime; set it in server.properties and restart.`
        : `Configs of resource type ${resourceType} are not supported.`;
    },
    isList: (resourceType, name) => resourceType === ResourceType.TOPIC && isListConfig(name),
    defaultValue: (resourceType, name) => (resourceType === ResourceType.TOPIC ? (defaults.get(name) ?? null) : null),
  };
}
