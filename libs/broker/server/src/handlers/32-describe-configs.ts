/**
 * DescribeConfigs 1-4: the configs of a topic or of this broker, with value, source and type, and on request with
 * synonyms and documentation.
 *
 * If the keys are null or empty, all configs are returned. A broker can describe only itself and the cluster-wide
 * broker defaults (empty name).
 */
import { apis, ErrorCode, type RequestOf, type ResponseInput } from '@seatlog/kafka-protocol';
import { configsOf, ResourceType, validateTopicName } from '@seatlog/metadata-quorum';
import { type ConfigEntry, ConfigSource } from '../config/broker-config.ts';
import { describeBrokerConfig, dynamicConfigsOf } from '../config/dynamic-config.ts';
import { describeTopicConfig, topicConfigNameOf } from '../config/topic-config.ts';
import { ZERO_COPY_STATUS, zeroCopyStatus } from '../network/system-calls.ts';
import type { BrokerServices } from '../requests/services.ts';
import { defineHandler } from '../requests/handler.ts';

type DescribeConfigsRequest = RequestOf<typeof apis.describeConfigs>;
type Resource = DescribeConfigsRequest['resources'][number];
type DescribedResource = ResponseInput<typeof apis.describeConfigs>['results'][number];

interface Lookup {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly entries: readonly ConfigEntry[];
}

export const describeConfigs = defineHandler(apis.describeConfigs, (services) => (request, _context, respond) => {
  const results = request.resources.map((resource) => result(request, resource, describeResource(services, resource)));
  respond({ throttleTimeMs: 0, results });
});

function describeResource(
  services: BrokerServices,
  { resourceType, resourceName, configurationKeys }: Resource,
): Lookup {
  switch (resourceType) {
    case ResourceType.TOPIC:
      return describeTopic(services, resourceName);
    case ResourceType.BROKER:
      return describeBroker(services, resourceName, configurationKeys ?? []);
    default:
      return failed(ErrorCode.INVALID_REQUEST, `Resources of type ${resourceType} have no configs.`);
  }
}

function describeTopic({ config, metadata: { image, nodeId } }: BrokerServices, name: string): Lookup {
  const problem = validateTopicName(name);
  if (problem !== null) return failed(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
  if (!image.topics.has(name)) return failed(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${name} does not exist.`);
  return found(
    describeTopicConfig(config, configsOf(image, ResourceType.TOPIC, name), dynamicConfigsOf(image, nodeId)),
  );
}

function describeBroker(
  { clock, config, systemCalls, metadata: { image, nodeId } }: BrokerServices,
  name: string,
  keys: readonly string[],
): Lookup {
  const isCluster = name === '';
  if (!isCluster && name !== String(nodeId)) {
    return failed(ErrorCode.INVALID_REQUEST, `Broker ${nodeId} can describe only its own configs.`);
  }
  const dynamic = dynamicConfigsOf(image, isCluster ? null : nodeId);
  const entries = describeBrokerConfig(config, dynamic, (each) => topicConfigNameOf(each) !== undefined);
  if (isCluster) return found(entries.filter(({ source }) => source === ConfigSource.DYNAMIC_DEFAULT_BROKER));
  // `seatlog doctor` asks for these by name. They are derived from the entry of a string config.
  const template = entries.find((entry) => entry.name === 'log.dir');
  if (template === undefined) return found(entries);
  const statuses = [
    {
      name: ZERO_COPY_STATUS,
      value: zeroCopyStatus(config.values, systemCalls),
      documentation: 'on, off, or why zero-copy is not available.',
    },
    {
      name: 'seatlog.clock.ms',
      value: String(clock.now()),
      documentation: 'The time of the broker, in milliseconds since 1970.',
    },
  ].filter((status) => keys.includes(status.name));
  return found([
    ...entries,
    ...statuses.map((status) => ({ ...template, ...status, source: ConfigSource.DEFAULT, synonyms: [] })),
  ]);
}

function found(entries: readonly ConfigEntry[]): Lookup {
  return { errorCode: ErrorCode.NONE, errorMessage: null, entries };
}

function failed(errorCode: number, errorMessage: string): Lookup {
  return { errorCode, errorMessage, entries: [] };
}

function result(request: DescribeConfigsRequest, resource: Resource, lookup: Lookup): DescribedResource {
  const { resourceType, resourceName, configurationKeys } = resource;
  const keys = configurationKeys === null || configurationKeys.length === 0 ? null : new Set(configurationKeys);
  return {
    errorCode: lookup.errorCode,
    errorMessage: lookup.errorMessage,
    resourceType,
    resourceName,
    configs: lookup.entries
      .filter(({ name }) => keys === null || keys.has(name))
      .map((entry) => ({
        name: entry.name,
        value: entry.value,
        readOnly: entry.readOnly,
        configSource: entry.source,
        isSensitive: entry.isSensitive,
        synonyms: request.includeSynonyms ? entry.synonyms : [],
        configType: entry.type,
        documentation: request.includeDocumentation ? entry.documentation : null,
      })),
  };
}
