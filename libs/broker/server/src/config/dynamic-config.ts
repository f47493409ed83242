/**
 * Broker configs that AlterConfigs has set while the cluster runs (KIP-226). They are in the metadata log, and take
 * precedence over the node's file. Only the defaults of topic configs can be set in this way.
 */
import { type ConfigMap, configsOf, type MetadataImage, ResourceType } from '@seatlog/metadata-quorum';
import { type BrokerConfig, type ConfigEntry, ConfigSource, type ConfigSynonym } from './broker-config.ts';

/** The values of this broker come before those of all brokers. */
export type DynamicConfigs = readonly ConfigSynonym[];

export function dynamicConfigsOf(image: MetadataImage, nodeId: number | null): DynamicConfigs {
  const listed = (configs: ConfigMap, source: number): ConfigSynonym[] =>
    Array.from(configs, ([name, value]) => ({ name, value, source }));
  return [
    ...(nodeId === null
      ? []
      : listed(configsOf(image, ResourceType.BROKER, String(nodeId)), ConfigSource.DYNAMIC_BROKER)),
    ...listed(configsOf(image, ResourceType.BROKER, ''), ConfigSource.DYNAMIC_DEFAULT_BROKER),
  ];
}

/** `isDynamic` tells which configs can be altered. Others in the metadata were written by Kafka, and have no effect. */
export function describeBrokerConfig(
  broker: BrokerConfig,
  dynamic: DynamicConfigs,
  isDynamic: (name: string) => boolean,
): readonly ConfigEntry[] {
  return broker.describe().map((entry) => {
    if (!isDynamic(entry.name)) return entry;
    const set = dynamic.filter(({ name }) => name === entry.name);
    const { value, source } = set[0] ?? entry;
    const synonyms = [...set, ...entry.synonyms];
    return { ...entry, value, source, synonyms, readOnly: false };
  });
}
