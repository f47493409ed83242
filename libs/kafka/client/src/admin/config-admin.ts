import { apis, ErrorCode, type ResponseOf } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryEach, toOutcome, type ItemOutcome } from '../cluster/item-retries.ts';
import type { BrokerConnection } from '../network/broker-connection.ts';
import { rejectUnknownOptions, timeLimitOf } from '../options.ts';
import type { TimeLimit } from '../time-limit.ts';
import type { ConfigAlteration, ConfigDescription, ConfigResource, RequestOptions } from './types.ts';

const RESOURCE_TYPES = { topic: 2, broker: 4 } as const;
const SET = 0;
const DELETE = 1;
const APPEND = 2;
const SUBTRACT = 3;
const SOURCES = [
  'UNKNOWN',
  'DYNAMIC_TOPIC_CONFIG',
  'DYNAMIC_BROKER_CONFIG',
  'DYNAMIC_DEFAULT_BROKER_CONFIG',
  'STATIC_BROKER_CONFIG',
  'DEFAULT_CONFIG',
  'DYNAMIC_BROKER_LOGGER_CONFIG',
  'CLIENT_METRICS_CONFIG',
  'GROUP_CONFIG',
];

type ResourceToDescribe = ConfigResource & { readonly names?: readonly string[] };
type DescribeConfigsResult = ResponseOf<typeof apis.describeConfigs>['results'][number];

export async function describeConfigs(
  cluster: Cluster,
  resources: readonly ResourceToDescribe[],
  options: RequestOptions,
): Promise<ConfigDescription[]> {
  const limit = timeLimitOf(cluster.settings, options);
  return retryEach(
    cluster,
    resources,
    limit,
    nameOf,
    async (resource, timeoutMs): Promise<ItemOutcome<ConfigDescription>> => {
      const connection = await connectionFor(cluster, resource, limit);
      const response = await connection.request(
        apis.describeConfigs,
        {
          resources: [
            {
              resourceType: RESOURCE_TYPES[resource.type],
              resourceName: resource.name,
              configurationKeys: resource.names === undefined ? null : [...resource.names],
            },
          ],
          includeSynonyms: true,
        },
        { timeoutMs },
      );
      const result = response.results[0];
      if (result === undefined) return undefined;
      if (result.errorCode === ErrorCode.NONE) return { result: description(resource, result) };
      return failure(result.errorCode, `${nameOf(resource)} cannot be described`, result.errorMessage);
    },
  );
}

export async function alterConfigs(
  cluster: Cluster,
  alterations: readonly ConfigAlteration[],
  options: RequestOptions & { readonly validateOnly?: boolean },
): Promise<void> {
  const limit = timeLimitOf(cluster.settings, options, ['validateOnly']);
  const nameOfItem = ({ resource }: ConfigAlteration): string => nameOf(resource);
  await retryEach(cluster, alterations, limit, nameOfItem, async (alteration, timeoutMs) => {
    const { resource } = alteration;
    const connection =
      resource.type === 'broker'
        ? await connectionFor(cluster, resource, limit)
        : await cluster.controllerConnection(limit);
    const response = await connection.request(
      apis.incrementalAlterConfigs,
      {
        resources: [
          {
            resourceType: RESOURCE_TYPES[resource.type],
            resourceName: resource.name,
            configs: configOperations(alteration),
          },
        ],
        validateOnly: options.validateOnly === true,
      },
      { timeoutMs },
    );
    return toOutcome(response.responses[0], `${nameOf(resource)} was not altered`);
  });
}

function configOperations(alteration: ConfigAlteration) {
  rejectUnknownOptions('alterConfigs', alteration, ['resource', 'set', 'append', 'subtract']);
  const { set = {}, append = {}, subtract = {} } = alteration;
  const list = (values: Readonly<Record<string, string | null>>, operation: number) =>
    Object.entries(values).map(([name, value]) => ({
      name,
      configOperation: value === null ? DELETE : operation,
      value,
    }));
  return [...list(set, SET), ...list(append, APPEND), ...list(subtract, SUBTRACT)];
}

/** Describing and altering a broker's configuration works only on that broker itself. */
async function connectionFor(
  cluster: Cluster,
  { type, name }: ConfigResource,
  limit: TimeLimit,
): Promise<BrokerConnection> {
  const brokerId = Number(name);
  if (type !== 'broker' || name === '') return cluster.anyConnection();
  if (!cluster.metadata.brokers.has(brokerId)) await cluster.refresh(limit);
  return cluster.controlConnection(brokerId);
}

function nameOf({ type, name }: ConfigResource): string {
  return `${type} ${name}`;
}

function description(resource: ConfigResource, result: DescribeConfigsResult): ConfigDescription {
  const sourceName = (source: number): string => SOURCES[source] ?? 'UNKNOWN';
  return {
    resource: { type: resource.type, name: resource.name },
    entries: result.configs.map((config) => ({
      name: config.name,
      value: config.value,
      source: sourceName(config.configSource),
      readOnly: config.readOnly,
      sensitive: config.isSensitive,
      synonyms: config.synonyms.map(({ name, value, source }) => ({
        name,
        value,
        source: sourceName(source),
      })),
    })),
  };
}
