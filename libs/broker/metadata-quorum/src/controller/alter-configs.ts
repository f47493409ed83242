/**
 * Changes the configs of topics, of one broker, or of all brokers (a broker resource with an empty name). The changes
 * to one resource are atomic; resources are independent of each other.
 */
import { type apis, ErrorCode, type RequestData } from '@seatlog/kafka-protocol';
import type { MetadataImage } from '../image/metadata-image.ts';
import { configKey, configsOf, ResourceType } from '../image/metadata-image.ts';
import { applyRecords } from '../image/image-draft.ts';
import type { ConfigRecord, MetadataRecord } from '../records/metadata-record.ts';
import type { ConfigSchema } from './config-schema.ts';
import type { ControllerResult, ItemError } from './controller-result.ts';
import { ApiError, findDuplicates, runForItem } from './controller-result.ts';
import { generateLeaderAndIsrUpdates } from './leadership-rules.ts';

export const ConfigOperation = { SET: 0, DELETE: 1, APPEND: 2, SUBTRACT: 3 } as const;

export type AlterConfigsRequest = RequestData<typeof apis.incrementalAlterConfigs>;
export type LegacyAlterConfigsRequest = RequestData<typeof apis.alterConfigs>;
export type AlterConfigsResource = AlterConfigsRequest['resources'][number];
export type AlterableConfig = AlterConfigsResource['configs'][number];

export interface AlterConfigsResourceResult extends ItemError {
  readonly resourceType: number;
  readonly resourceName: string;
}

export function incrementalAlterConfigs(
  image: MetadataImage,
  request: AlterConfigsRequest,
  schema: ConfigSchema,
): ControllerResult<readonly AlterConfigsResourceResult[]> {
  const keyOf = ({ resourceType, resourceName }: AlterConfigsResource): string => configKey(resourceType, resourceName);
  const duplicates = findDuplicates(request.resources.map(keyOf));
  const resources = new Map(request.resources.map((resource) => [keyOf(resource), resource]));
  const records: MetadataRecord[] = [];
  const response = Array.from(resources, ([key, resource]) => ({
    resourceType: resource.resourceType,
    resourceName: resource.resourceName,
    ...runForItem(() => {
      if (duplicates.has(key)) {
        throw new ApiError(ErrorCode.INVALID_REQUEST, 'The request contains this resource more than once.');
      }
      records.push(...alterResource(image, resource, schema));
    }),
  }));
  return { records: request.validateOnly ? [] : records, response };
}

export function legacyAlterConfigs(
  image: MetadataImage,
  request: LegacyAlterConfigsRequest,
  schema: ConfigSchema,
): ControllerResult<readonly AlterConfigsResourceResult[]> {
  const resources = request.resources.map(({ resourceType, resourceName, configs }): AlterConfigsResource => {
    const newNames = new Set(configs.map((config) => config.name));
    const removedNames = [...configsOf(image, resourceType, resourceName).keys()].filter((name) => !newNames.has(name));
    return {
      resourceType,
      resourceName,
      configs: [
        ...configs.map(({ name, value }) => ({ name, value, configOperation: ConfigOperation.SET })),
        ...removedNames.map((name) => ({ name, value: null, configOperation: ConfigOperation.DELETE })),
      ],
    };
  });
  return incrementalAlterConfigs(image, { resources, validateOnly: request.validateOnly }, schema);
}

function alterResource(
  image: MetadataImage,
  resource: AlterConfigsResource,
  schema: ConfigSchema,
): readonly MetadataRecord[] {
  checkResource(image, resource);
  for (const name of findDuplicates(resource.configs.map((config) => config.name))) {
    throw new ApiError(ErrorCode.INVALID_REQUEST, `The request contains config ${name} more than once.`);
  }
  const { resourceType, resourceName } = resource;
  const before = configsOf(image, resourceType, resourceName);
  const after = new Map(before);
  for (const alteration of resource.configs) applyAlteration(after, alteration, resourceType, schema);
  const problem = schema.validate(resourceType, resourceName, after);
  if (problem !== null) {
    // Same codes as Kafka, because tools rely on the difference.
    const code = resourceType === ResourceType.BROKER ? ErrorCode.INVALID_REQUEST : ErrorCode.INVALID_CONFIG;
    throw new ApiError(code, problem);
  }
  const changes = resource.configs
    .filter(({ name }) => before.get(name) !== after.get(name))
    .map(
      ({ name }): ConfigRecord => ({
        type: 'ConfigRecord',
        resourceType,
        resourceName,
        name,
        value: after.get(name) ?? null,
      }),
    );
  return [...changes, ...partitionChangesAfter(image, resource, changes, schema)];
}

function checkResource(image: MetadataImage, { resourceType, resourceName }: AlterConfigsResource): void {
  switch (resourceType) {
    case ResourceType.TOPIC:
      if (image.topics.has(resourceName)) return;
      if (resourceName === '') throw new ApiError(ErrorCode.INVALID_REQUEST, 'The topic name must not be empty.');
      throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${resourceName} does not exist.`);
    case ResourceType.BROKER:
      if (resourceName === '') return;
      if (/^\d+$/.test(resourceName) && image.brokers.has(Number(resourceName))) return;
      throw new ApiError(ErrorCode.INVALID_REQUEST, `Broker ${resourceName} is not registered.`);
    case ResourceType.GROUP:
    case ResourceType.CLIENT_METRICS:
    case ResourceType.BROKER_LOGGER:
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        `Resource type ${resourceType} has no configs on this broker; use a topic or a broker resource.`,
      );
    default:
      throw new ApiError(ErrorCode.INVALID_REQUEST, `Unknown resource type ${resourceType}.`);
  }
}

function applyAlteration(
  configs: Map<string, string>,
  { name, configOperation, value }: AlterableConfig,
  resourceType: number,
  schema: ConfigSchema,
): void {
  if (configOperation === ConfigOperation.DELETE) {
    configs.delete(name);
    return;
  }
  if (value === null) throw new ApiError(ErrorCode.INVALID_REQUEST, `Config ${name} must have a value.`);
  switch (configOperation) {
    case ConfigOperation.SET:
      configs.set(name, value);
      return;
    case ConfigOperation.APPEND:
    case ConfigOperation.SUBTRACT: {
      if (!schema.isList(resourceType, name)) {
        throw new ApiError(
          ErrorCode.INVALID_CONFIG,
          `Config ${name} is not a list, so APPEND and SUBTRACT are not allowed.`,
        );
      }
      const current = items(configs.get(name) ?? schema.defaultValue(resourceType, name) ?? '');
      const named = items(value);
      const result =
        configOperation === ConfigOperation.APPEND
          ? [...current, ...named.filter((item) => !current.includes(item))]
          : current.filter((item) => !named.includes(item));
      configs.set(name, result.join(','));
      return;
    }
    default:
      throw new ApiError(ErrorCode.INVALID_REQUEST, `Unknown config operation ${configOperation}.`);
  }
}

function items(list: string): readonly string[] {
  return list
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}

/** Returns the partition changes that follow from a new `min.insync.replicas`. */
function partitionChangesAfter(
  image: MetadataImage,
  { resourceType, resourceName }: AlterConfigsResource,
  changes: readonly ConfigRecord[],
  schema: ConfigSchema,
): readonly MetadataRecord[] {
  if (!changes.some(({ name }) => name === 'min.insync.replicas')) return [];
  const after = applyRecords(image, changes);
  const named = after.topics.get(resourceName);
  const topics = resourceType === ResourceType.TOPIC ? new Map(named && [[resourceName, named]]) : after.topics;
  return generateLeaderAndIsrUpdates({ ...after, topics }, schema, () => ({}));
}
