import type { MetadataImage, PartitionImage } from '../image/metadata-image.ts';
import { configsOf, isActive, ResourceType } from '../image/metadata-image.ts';
import type { MetadataRecord } from '../records/metadata-record.ts';
import type { ConfigSchema } from './config-schema.ts';
import { ELR_FEATURE } from './features.ts';
import { defaultDirectory } from './partition-creation.ts';
import type { LeadershipRules, LeadershipTargets } from './partition-change-builder.ts';
import { buildPartitionChange } from './partition-change-builder.ts';

export function leadershipRules(image: MetadataImage, schema: ConfigSchema, topic: string): LeadershipRules {
  return {
    isAcceptableLeader: (id) => isActive(image.brokers.get(id)),
    minInsyncReplicas: minInsyncReplicas(image, schema, topic),
    isUncleanElectionEnabled: uncleanLeaderElection(image, schema, topic),
    isElrEnabled: (image.features.get(ELR_FEATURE) ?? 0) > 0,
    directoryOf: (id) => defaultDirectory(image, id),
  };
}

/**
 * Returns the changes of all partitions for which `targetsOf` returns targets. `overrides` take precedence over the
 * rules of the topic.
 */
export function generateLeaderAndIsrUpdates(
  image: MetadataImage,
  schema: ConfigSchema,
  targetsOf: (partition: PartitionImage, rules: LeadershipRules) => LeadershipTargets | null,
  overrides: Partial<LeadershipRules> = {},
): readonly MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const topic of image.topics.values()) {
    const rules = { ...leadershipRules(image, schema, topic.name), ...overrides };
    for (const partition of topic.partitions) {
      const targets = targetsOf(partition, rules);
      const change = targets === null ? null : buildPartitionChange(topic.id, partition, targets, rules);
      if (change !== null) records.push(change);
    }
  }
  return records;
}

export function minInsyncReplicas(image: MetadataImage, schema: ConfigSchema, topic: string): number {
  const value = Number(effectiveConfig(image, schema, topic, 'min.insync.replicas'));
  return Number.isInteger(value) && value >= 1 ? value : 1;
}

export function syncsEachRecord(image: MetadataImage, schema: ConfigSchema, topic: string): boolean {
  return Number(effectiveConfig(image, schema, topic, 'flush.messages')) === 1;
}

function uncleanLeaderElection(image: MetadataImage, schema: ConfigSchema, topic: string): boolean {
  return effectiveConfig(image, schema, topic, 'unclean.leader.election.enable').trim().toLowerCase() === 'true';
}

/**
 * The topic's value takes precedence over the cluster-wide dynamic value, which takes precedence over the default of the
 * schema (the node's configuration file, or Kafka's default).
 */
function effectiveConfig(image: MetadataImage, schema: ConfigSchema, topic: string, name: string): string {
  return (
    configsOf(image, ResourceType.TOPIC, topic).get(name) ??
    configsOf(image, ResourceType.BROKER, '').get(name) ??
    schema.defaultValue(ResourceType.TOPIC, name) ??
    ''
  );
}
