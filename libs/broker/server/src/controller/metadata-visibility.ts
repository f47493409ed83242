/**
 * Delays the response to an admin request until this broker's own metadata shows the change, so that a client that
 * creates a topic can find it on the same broker. The controller has committed the change when it responds, but this
 * broker applies it slightly later.
 *
 * Changes that cannot be recognised in an image, such as a value appended to a config, are not waited for.
 */
import { apis, ErrorCode, type RequestOf, type ResponseOf } from '@seatlog/kafka-protocol';
import {
  type MetadataImage,
  type ConfigMap,
  configsOf,
  NO_LEADER,
  ResourceType,
  aclKey,
  aclKeys,
  aclOfCreation,
  scramKey,
} from '@seatlog/metadata-quorum';
import type { Timers } from '@seatlog/runtime';
import type { MetadataService } from '../metadata/metadata-service.ts';

export type IsVisible = (image: MetadataImage) => boolean;

/** Maximum delay of a response while this broker's metadata lags behind. */
export const MAX_VISIBILITY_DELAY_MS = 5000;

const OperationType = { SET: 0, DELETE: 1 } as const;

/** Returns null if there is nothing to wait for. `before` is the image from before the request. */
export function visibilityCheck(
  apiKey: number,
  request: unknown,
  response: unknown,
  before: MetadataImage,
): IsVisible | null {
  // The casts are safe: the router decoded the request by this key, and the response belongs to that request.
  switch (apiKey) {
    case apis.createTopics.key:
      return topicsCreated(
        request as RequestOf<typeof apis.createTopics>,
        response as ResponseOf<typeof apis.createTopics>,
      );
    case apis.deleteTopics.key:
      return topicsDeleted(response as ResponseOf<typeof apis.deleteTopics>, before);
    case apis.createPartitions.key:
      return partitionsCreated(
        request as RequestOf<typeof apis.createPartitions>,
        response as ResponseOf<typeof apis.createPartitions>,
      );
    case apis.alterConfigs.key:
      return configsReplaced(
        request as RequestOf<typeof apis.alterConfigs>,
        response as ResponseOf<typeof apis.alterConfigs>,
      );
    case apis.incrementalAlterConfigs.key:
      return configsAltered(
        request as RequestOf<typeof apis.incrementalAlterConfigs>,
        response as ResponseOf<typeof apis.incrementalAlterConfigs>,
      );
    case apis.createAcls.key:
      return aclsCreated(request as RequestOf<typeof apis.createAcls>, response as ResponseOf<typeof apis.createAcls>);
    case apis.deleteAcls.key:
      return aclsDeleted(response as ResponseOf<typeof apis.deleteAcls>);
    case apis.alterUserScramCredentials.key:
      return credentialsAltered(
        request as RequestOf<typeof apis.alterUserScramCredentials>,
        response as ResponseOf<typeof apis.alterUserScramCredentials>,
      );
    case apis.updateFeatures.key:
      return featuresUpdated(
        request as RequestOf<typeof apis.updateFeatures>,
        response as ResponseOf<typeof apis.updateFeatures>,
      );
    default:
      return null;
  }
}

/** Calls `done` once: when the image shows the change, or after `timeoutMs`. */
export function waitUntilVisible(
  metadata: MetadataService,
  timers: Timers,
  isVisible: IsVisible | null,
  timeoutMs: number,
  done: () => void,
): void {
  if (isVisible === null || isVisible(metadata.image)) return done();
  const end = (): void => {
    cancel();
    unsubscribe();
    done();
  };
  const cancel = timers.schedule(timeoutMs, end);
  const unsubscribe = metadata.subscribe((image) => {
    if (isVisible(image)) end();
  });
}

export function topicsHaveLeaders(names: readonly string[]): IsVisible {
  return (image) =>
    names.every((name) => {
      const partitions = image.topics.get(name)?.partitions;
      return partitions !== undefined && partitions.every(({ leader }) => leader !== NO_LEADER);
    });
}

function topicsCreated(
  { validateOnly }: RequestOf<typeof apis.createTopics>,
  { topics }: ResponseOf<typeof apis.createTopics>,
): IsVisible | null {
  const names = topics.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(({ name }) => name);
  return validateOnly || names.length === 0 ? null : topicsHaveLeaders(names);
}

function topicsDeleted({ responses }: ResponseOf<typeof apis.deleteTopics>, before: MetadataImage): IsVisible {
  const deletedTopicIds = responses
    .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
    .map(({ name, topicId }) => before.topics.get(name ?? '')?.id ?? topicId);
  return (image) => deletedTopicIds.every((topicId) => !image.topicNamesById.has(topicId));
}

function partitionsCreated(
  { topics, validateOnly }: RequestOf<typeof apis.createPartitions>,
  { results }: ResponseOf<typeof apis.createPartitions>,
): IsVisible | null {
  if (validateOnly) return null;
  const failed = new Set(results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE).map(({ name }) => name));
  return (image) =>
    topics.every(({ name, count }) => failed.has(name) || (image.topics.get(name)?.partitions.length ?? 0) >= count);
}

interface ConfigResult {
  readonly errorCode: number;
  readonly resourceType: number;
  readonly resourceName: string;
}

function isAltered(results: readonly ConfigResult[], resourceType: number, resourceName: string): boolean {
  return (
    resourceType === ResourceType.TOPIC &&
    results.some(
      (result) =>
        result.errorCode === ErrorCode.NONE &&
        result.resourceType === resourceType &&
        result.resourceName === resourceName,
    )
  );
}

/** Checks that each successfully altered resource has all requested config values. */
function configsVisible<Config>(
  resources: readonly {
    readonly resourceType: number;
    readonly resourceName: string;
    readonly configs: readonly Config[];
  }[],
  results: readonly ConfigResult[],
  isApplied: (set: ConfigMap, config: Config) => boolean,
): IsVisible {
  return (image) =>
    resources.every(({ resourceType, resourceName, configs }) => {
      if (!isAltered(results, resourceType, resourceName)) return true;
      const set = configsOf(image, resourceType, resourceName);
      return configs.every((config) => isApplied(set, config));
    });
}

function configsReplaced(
  { resources, validateOnly }: RequestOf<typeof apis.alterConfigs>,
  { responses }: ResponseOf<typeof apis.alterConfigs>,
): IsVisible | null {
  if (validateOnly) return null;
  return configsVisible(resources, responses, (set, { name, value }) => value === null || set.get(name) === value);
}

function configsAltered(
  { resources, validateOnly }: RequestOf<typeof apis.incrementalAlterConfigs>,
  { responses }: ResponseOf<typeof apis.incrementalAlterConfigs>,
): IsVisible | null {
  if (validateOnly) return null;
  return configsVisible(resources, responses, (set, { name, configOperation, value }) => {
    if (configOperation === OperationType.SET) return set.get(name) === value;
    return configOperation !== OperationType.DELETE || !set.has(name);
  });
}

function aclsCreated(
  { creations }: RequestOf<typeof apis.createAcls>,
  { results }: ResponseOf<typeof apis.createAcls>,
): IsVisible {
  const created = creations.filter((_, index) => results[index]?.errorCode === ErrorCode.NONE).map(aclOfCreation);
  return (image) => {
    const existing = aclKeys(image);
    return created.every((acl) => existing.has(aclKey(acl)));
  };
}

function aclsDeleted({ filterResults }: ResponseOf<typeof apis.deleteAcls>): IsVisible {
  const deleted = new Set(filterResults.flatMap(({ matchingAcls }) => matchingAcls.map(aclKey)));
  return (image) => ![...aclKeys(image)].some((key) => deleted.has(key));
}

function credentialsAltered(
  { deletions, upsertions }: RequestOf<typeof apis.alterUserScramCredentials>,
  { results }: ResponseOf<typeof apis.alterUserScramCredentials>,
): IsVisible {
  const failed = new Set(results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE).map(({ user }) => user));
  return ({ scramCredentials }) =>
    deletions.every((deletion) => failed.has(deletion.name) || !scramCredentials.has(scramKey(deletion))) &&
    upsertions.every((upsertion) => {
      const stored = scramCredentials.get(scramKey(upsertion));
      return failed.has(upsertion.name) || (stored !== undefined && Buffer.compare(stored.salt, upsertion.salt) === 0);
    });
}

function featuresUpdated(
  { featureUpdates, validateOnly }: RequestOf<typeof apis.updateFeatures>,
  { errorCode }: ResponseOf<typeof apis.updateFeatures>,
): IsVisible | null {
  if (validateOnly || errorCode !== ErrorCode.NONE) return null;
  return ({ features }) =>
    featureUpdates.every(({ feature, maxVersionLevel }) => (features.get(feature) ?? 0) === maxVersionLevel);
}
