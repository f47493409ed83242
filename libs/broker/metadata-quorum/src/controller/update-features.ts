/**
 * Changes the levels of features (KIP-584). All updates of a request are written, or none. Every controller and every
 * registered broker must support a new level, also a fenced one, so that no feature is enabled during a rolling upgrade.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '../image/metadata-image.ts';
import type { FeatureRange } from '../records/metadata-record.ts';
import { type ControllerResult, findDuplicates, type ItemError } from './controller-result.ts';
import { ELR_FEATURE, METADATA_VERSION_FEATURE, supportedRange } from './features.ts';

export const UpgradeType = { UPGRADE: 1, SAFE_DOWNGRADE: 2, UNSAFE_DOWNGRADE: 3 } as const;

export interface FeatureUpdate {
  readonly name: string;
  readonly level: number;
  readonly upgradeType: number;
}

/** The features that each voter supports, by node id; null if the voter did not respond. */
export type ControllerFeatures = ReadonlyMap<number, readonly FeatureRange[] | null>;

export function updateFeatures(
  image: MetadataImage,
  { updates, validateOnly }: { readonly updates: readonly FeatureUpdate[]; readonly validateOnly: boolean },
  controllers: ControllerFeatures,
): ControllerResult<ItemError> {
  const [duplicate] = findDuplicates(updates.map(({ name }) => name));
  if (duplicate !== undefined) return refusal(ErrorCode.INVALID_REQUEST, `Feature ${duplicate} is listed twice.`);
  const levelOf = (name: string): number => image.features.get(name) ?? 0;
  for (const update of updates) {
    const { name, level } = update;
    const reason =
      invalidDirection(update, levelOf(name)) ??
      (level === levelOf(name)
        ? null
        : (unsupportedLevel(update, image, controllers) ?? unsafe(update, levelOf(name))));
    if (reason === null) continue;
    return refusal(ErrorCode.INVALID_UPDATE_VERSION, `Invalid update version ${level} for feature ${name}. ${reason}`);
  }
  const changes = validateOnly ? [] : updates.filter(({ name, level }) => level !== levelOf(name));
  return {
    records: changes.map(({ name, level }) => ({ type: 'FeatureLevelRecord', name, featureLevel: level })),
    response: { errorCode: ErrorCode.NONE, errorMessage: null },
  };
}

function refusal(errorCode: number, errorMessage: string): ControllerResult<ItemError> {
  return { records: [], response: { errorCode, errorMessage } };
}

function invalidDirection({ level, upgradeType }: FeatureUpdate, current: number): string | null {
  if (!Object.values<number>(UpgradeType).includes(upgradeType)) return `Upgrade type ${upgradeType} is unknown.`;
  if (level < 0) return 'A level cannot be negative.';
  const isUpgrade = upgradeType === UpgradeType.UPGRADE;
  if (isUpgrade && level < current) return `The level is ${current}, so this update must be requested as a downgrade.`;
  if (!isUpgrade && level > current) return `The level is ${current}, so this update is not a downgrade.`;
  return null;
}

function unsupportedLevel(
  { name, level }: FeatureUpdate,
  image: MetadataImage,
  controllers: ControllerFeatures,
): string | null {
  const nodes = [
    ...Array.from(controllers, ([id, features]) => ({ node: `Controller ${id}`, features })),
    ...Array.from(image.brokers.values(), ({ id, features }) => ({ node: `Broker ${id}`, features })),
  ];
  for (const { node, features } of nodes) {
    if (features === null) return `${node} did not respond, and may not support this level. Start it, and retry.`;
    const { minSupportedVersion: min, maxSupportedVersion: max } = supportedRange(features, name);
    if (level >= min && level <= max) continue;
    return max === 0 ? `${node} does not support this feature.` : `${node} only supports levels ${min} to ${max}.`;
  }
  return null;
}

function unsafe({ name, level, upgradeType }: FeatureUpdate, current: number): string | null {
  if (level > current || name === ELR_FEATURE) return null;
  if (name === METADATA_VERSION_FEATURE) return 'The metadata log cannot be rewritten for a lower level.';
  if (level > 0 || upgradeType === UpgradeType.UNSAFE_DOWNGRADE) return null;
  return (
    'Level 0 admits brokers that cannot read the records of this feature in the internal topics. ' +
    'Request an unsafe downgrade to accept that.'
  );
}
