/**
 * Cluster features and their levels. The levels determine the versions of written metadata records, so every node must
 * support them.
 */
import type { MetadataImage } from '../image/metadata-image.ts';
import { MetadataError } from '../metadata-error.ts';
import type { FeatureRange, MetadataRecord } from '../records/metadata-record.ts';

export const METADATA_VERSION_FEATURE = 'metadata.version';
export const ELR_FEATURE = 'eligible.leader.replicas.version';
export const GROUP_VERSION_FEATURE = 'group.version';
export const TRANSACTION_VERSION_FEATURE = 'transaction.version';

/** Features of this release. `metadata.version` 29 corresponds to Kafka 4.2. */
export const supportedFeatures: readonly FeatureRange[] = [
  { name: METADATA_VERSION_FEATURE, minSupportedVersion: 7, maxSupportedVersion: 29 },
  { name: ELR_FEATURE, minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: TRANSACTION_VERSION_FEATURE, minSupportedVersion: 0, maxSupportedVersion: 2 },
  { name: GROUP_VERSION_FEATURE, minSupportedVersion: 0, maxSupportedVersion: 1 },
];

/** Features that Apache Kafka enables by default. Their level 1 adds only records that a broker without them can skip. */
const KAFKA_ONLY_FEATURES = ['share.version', 'streams.version'];

/** Throws UNKNOWN_RECORD, because the data of a cluster with this level can have formats that this release misreads. */
export function assertKnownLevel(name: string, level: number): void {
  const max = KAFKA_ONLY_FEATURES.includes(name) ? 1 : supportedRange(supportedFeatures, name).maxSupportedVersion;
  if (level <= max) return;
  throw new MetadataError(
    'UNKNOWN_RECORD',
    `the cluster has ${name}=${level}, but this release supports at most ${max}`,
  );
}

/** A node that does not know a feature supports only level 0. */
export function supportedRange(ranges: readonly FeatureRange[], name: string): FeatureRange {
  return ranges.find((range) => range.name === name) ?? { name, minSupportedVersion: 0, maxSupportedVersion: 0 };
}

export function bootstrapRecords(image: MetadataImage): readonly MetadataRecord[] {
  if (image.features.size > 0) return [];
  return supportedFeatures.map(({ name, maxSupportedVersion }) => ({
    type: 'FeatureLevelRecord',
    name,
    featureLevel: maxSupportedVersion,
  }));
}
