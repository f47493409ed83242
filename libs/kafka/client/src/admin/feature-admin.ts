import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryOne, toOutcome } from '../cluster/item-retries.ts';
import { invalidOption, rejectUnknownOptions, timeLimitOf } from '../options.ts';
import type { FeatureDescription, FeatureUpdate } from './feature-types.ts';
import type { RequestOptions } from './types.ts';

type UpdateOptions = RequestOptions & { readonly validateOnly?: boolean };

const MAX_LEVEL = 32_767;
const UPGRADE_TYPES = new Map([
  [undefined, 1],
  ['safe', 2],
  ['unsafe', 3],
]);
const SOFTWARE = { clientSoftwareName: 'seatlog-admin', clientSoftwareVersion: '1' };

/** Sends ApiVersions again, because a connection only knows the levels of the time when it was opened. */
export async function describeFeatures(cluster: Cluster, options: RequestOptions): Promise<FeatureDescription[]> {
  const limit = timeLimitOf(cluster.settings, options);
  const features = await retryOne(cluster, 'the features', limit, async (timeoutMs) => {
    const connection = await cluster.anyConnection();
    const response = await connection.request(apis.apiVersions, SOFTWARE, { timeoutMs });
    if (response.errorCode !== ErrorCode.NONE) return failure(response.errorCode, 'the features cannot be described');
    const result = response.supportedFeatures.map(({ name, minVersion, maxVersion }) => ({
      name,
      minLevel: minVersion,
      maxLevel: maxVersion,
      level: response.finalizedFeatures.find((feature) => feature.name === name)?.maxVersionLevel ?? 0,
      epoch: response.finalizedFeaturesEpoch,
    }));
    return { result };
  });
  return features.sort((a, b) => (a.name < b.name ? -1 : 1));
}

export async function updateFeatures(
  cluster: Cluster,
  updates: readonly FeatureUpdate[],
  options: UpdateOptions,
): Promise<void> {
  const limit = timeLimitOf(cluster.settings, options, ['validateOnly']);
  const request = { featureUpdates: updates.map(wireUpdate), validateOnly: options.validateOnly ?? false };
  if (updates.length === 0) return;
  await retryOne(cluster, 'the features', limit, async (timeoutMs) => {
    const connection = await cluster.anyConnection();
    const response = await connection.request(apis.updateFeatures, { ...request, timeoutMs }, { timeoutMs });
    const failed = [response, ...response.results].find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    return toOutcome(failed ?? response, 'the features were not updated');
  });
}

export async function upgradeFeatures(cluster: Cluster, options: UpdateOptions): Promise<FeatureUpdate[]> {
  const { validateOnly: _validateOnly, ...requestOptions } = options;
  const updates = (await describeFeatures(cluster, requestOptions))
    .filter(({ level, maxLevel }) => level < maxLevel)
    .map(({ name, maxLevel }) => ({ name, level: maxLevel }));
  await updateFeatures(cluster, updates, options);
  return updates;
}

function wireUpdate(update: FeatureUpdate): { feature: string; maxVersionLevel: number; upgradeType: number } {
  const owner = 'updateFeatures';
  rejectUnknownOptions(owner, update, ['name', 'level', 'downgrade']);
  const { name, level, downgrade } = update;
  const upgradeType = UPGRADE_TYPES.get(downgrade);
  if (upgradeType === undefined) throw invalidOption(owner, `downgrade is ${downgrade}`, 'use safe or unsafe');
  if (!Number.isInteger(level) || level < 0 || level > MAX_LEVEL) {
    throw invalidOption(owner, `level is ${level}`, `use 0 to ${MAX_LEVEL}`);
  }
  return { feature: name, maxVersionLevel: level, upgradeType };
}
