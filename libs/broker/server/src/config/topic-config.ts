/**
 * Effective configs of a topic: its own overrides merged with the defaults of the broker. A `TopicConfig` is
 * immutable; a change creates a new one, which takes effect immediately.
 */
import {
  type BrokerConfig,
  type ConfigEntry,
  ConfigSource,
  type ConfigSynonym,
  ConfigTypeCode,
  listedSynonyms,
} from './broker-config.ts';
import { type BrokerConfigName, type BrokerConfigValues, brokerDefinitions } from './definitions.ts';
import type { DynamicConfigs } from './dynamic-config.ts';
import type { ConfigDefinition } from './value-types.ts';

/** Broker config that provides the default, the type and the bounds of each topic config. */
const brokerConfigNames = {
  'cleanup.policy': 'log.cleanup.policy',
  'compression.type': 'compression.type',
  'delete.retention.ms': 'log.cleaner.delete.retention.ms',
  'file.delete.delay.ms': 'log.segment.delete.delay.ms',
  'flush.messages': 'log.flush.interval.messages',
  'flush.ms': 'log.flush.interval.ms',
  'index.interval.bytes': 'log.index.interval.bytes',
  'max.compaction.lag.ms': 'log.cleaner.max.compaction.lag.ms',
  'max.message.bytes': 'message.max.bytes',
  'message.timestamp.after.max.ms': 'log.message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms': 'log.message.timestamp.before.max.ms',
  'message.timestamp.type': 'log.message.timestamp.type',
  'min.cleanable.dirty.ratio': 'log.cleaner.min.cleanable.ratio',
  'min.compaction.lag.ms': 'log.cleaner.min.compaction.lag.ms',
  'min.insync.replicas': 'min.insync.replicas',
  preallocate: 'log.preallocate',
  'retention.bytes': 'log.retention.bytes',
  'retention.ms': 'log.retention.ms',
  'segment.bytes': 'log.segment.bytes',
  'segment.index.bytes': 'log.index.size.max.bytes',
  'segment.jitter.ms': 'log.roll.jitter.ms',
  'segment.ms': 'log.roll.ms',
  'unclean.leader.election.enable': 'unclean.leader.election.enable',
} as const satisfies Record<string, BrokerConfigName>;

export type TopicConfigName = keyof typeof brokerConfigNames;

export type TopicConfig = {
  readonly [Name in TopicConfigName]: NonNullable<BrokerConfigValues[(typeof brokerConfigNames)[Name]]>;
};

export type TopicConfigOverrides = ReadonlyMap<string, string>;

const topicConfigNames = Object.keys(brokerConfigNames) as readonly TopicConfigName[];

const NO_THROTTLES = 'Replication cannot be throttled; reassign the partitions without --throttle.';

const HOUR_MS = 3_600_000;
const MINUTE_MS = 60_000;

/** Factors that convert broker configs in hours or minutes to the milliseconds of their topic config. */
const unitFactor: Readonly<Partial<Record<BrokerConfigName, number>>> = {
  'log.roll.hours': HOUR_MS,
  'log.roll.jitter.hours': HOUR_MS,
  'log.retention.minutes': MINUTE_MS,
  'log.retention.hours': HOUR_MS,
};

function isTopicConfigName(name: string): name is TopicConfigName {
  return Object.hasOwn(brokerConfigNames, name);
}

function isBrokerConfigName(name: string): name is BrokerConfigName {
  return Object.hasOwn(brokerDefinitions, name);
}

function definitionOf(name: TopicConfigName): ConfigDefinition<unknown> {
  return brokerDefinitions[brokerConfigNames[name]];
}

function brokerChain(name: TopicConfigName): readonly BrokerConfigName[] {
  const first = brokerConfigNames[name];
  return [first, ...brokerDefinitions[first].synonyms.filter(isBrokerConfigName)];
}

/**
 * Converts the value of a broker config to the unit of its topic config. A negative value means unlimited in every
 * unit.
 */
function toTopicUnit(name: BrokerConfigName, value: unknown): unknown {
  const factor = unitFactor[name];
  if (factor === undefined || typeof value !== 'number' || value < 0) return value;
  return Math.min(value * factor, Number.MAX_SAFE_INTEGER);
}

function inheritedValue(broker: BrokerConfig, name: TopicConfigName): unknown {
  const chain = brokerChain(name);
  const configured = chain.find((candidate) => broker.configured(candidate) !== undefined);
  const source = configured ?? chain.find((candidate) => broker.values[candidate] !== null);
  return source === undefined ? null : toTopicUnit(source, broker.values[source]);
}

export interface TopicConfigProblem {
  readonly name: string;
  readonly message: string;
}

export function checkTopicConfig(overrides: TopicConfigOverrides): TopicConfigProblem | null {
  for (const [name, text] of overrides) {
    const message = isTopicConfigName(name) ? checkValue(name, definitionOf(name), text) : unknownName(name);
    if (message !== null) return { name, message };
  }
  return null;
}

function unknownName(name: string): string {
  return isThrottle(name) ? NO_THROTTLES : `Unknown topic config name: ${name}`;
}

function isThrottle(name: string): boolean {
  return /^(leader|follower)\.replication\.throttled\.|^replica\.alter\.log\.dirs\.io\.max\./.test(name);
}

function checkValue(name: string, definition: ConfigDefinition<unknown>, text: string): string | null {
  // The text is stored as it is, and other readers trim only ASCII spaces.
  const parsed = /[^\t\n\r -~]/.test(text)
    ? { problem: 'it has an invisible or non-ASCII character' }
    : definition.parse(text);
  return 'problem' in parsed ? `Invalid value ${text} for configuration ${name}: ${parsed.problem}` : null;
}

/** Returns the topic config whose default this broker config is. Only such broker configs can be altered. */
export function topicConfigNameOf(brokerName: string): TopicConfigName | undefined {
  return topicConfigNames.find((name) => brokerConfigNames[name] === brokerName);
}

/** Returns why a broker config cannot be set to this value while the broker runs, or null. */
export function checkDynamicConfig(name: string, text: string): string | null {
  const topicName = topicConfigNameOf(name);
  if (topicName !== undefined) return checkValue(name, definitionOf(topicName), text);
  if (isThrottle(name)) return NO_THROTTLES;
  const instead = topicConfigNames.map(brokerChain).find((chain) => chain.some((each) => each === name))?.[0];
  return `${name} cannot be changed at runtime; ${instead === undefined ? 'set it in server.properties and restart' : `set ${instead}`}.`;
}

/**
 * Returns the effective configs of a topic. Invalid overrides and dynamic configs are replaced by the default of
 * the broker, because they can only come from a metadata log that another version wrote.
 */
export function topicConfigOf(
  broker: BrokerConfig,
  overrides: TopicConfigOverrides,
  dynamic: DynamicConfigs = [],
): TopicConfig {
  const values: Record<string, unknown> = {};
  for (const name of topicConfigNames) {
    const text = overrides.get(name) ?? dynamicDefaults(dynamic, name)[0]?.value ?? undefined;
    const parsed = text === undefined ? undefined : definitionOf(name).parse(text);
    values[name] = parsed && 'value' in parsed ? parsed.value : inheritedValue(broker, name);
  }
  // The cast is safe: each value was parsed by the definition of its own key, and each unset config has a synonym with
  // a default.
  return Object.freeze(values) as TopicConfig;
}

function dynamicDefaults(dynamic: DynamicConfigs, name: TopicConfigName): readonly ConfigSynonym[] {
  return dynamic.filter((each) => each.name === brokerConfigNames[name]);
}

function inheritedSynonyms(broker: BrokerConfig, chain: readonly BrokerConfigName[]): readonly ConfigSynonym[] {
  const configured = chain.flatMap((name) => {
    const value = broker.configured(name);
    return value === undefined ? [] : [{ name, value, source: ConfigSource.STATIC_BROKER }];
  });
  const defaults = chain.flatMap((name) => {
    const value = brokerDefinitions[name].defaultText;
    return value === null ? [] : [{ name, value, source: ConfigSource.DEFAULT }];
  });
  return [...configured, ...defaults];
}

function inheritedText(broker: BrokerConfig, name: TopicConfigName, effective: ConfigSynonym): string | null {
  if (!isBrokerConfigName(effective.name) || unitFactor[effective.name] === undefined) return effective.value;
  return String(inheritedValue(broker, name));
}

export function describeTopicConfig(
  broker: BrokerConfig,
  overrides: TopicConfigOverrides,
  dynamic: DynamicConfigs = [],
): readonly ConfigEntry[] {
  return topicConfigNames.map((name) => {
    const override = overrides.get(name);
    const brokerSynonyms = [...dynamicDefaults(dynamic, name), ...inheritedSynonyms(broker, brokerChain(name))];
    const synonyms = [
      ...(override === undefined ? [] : [{ name, value: override, source: ConfigSource.DYNAMIC_TOPIC }]),
      ...listedSynonyms(brokerConfigNames[name], brokerSynonyms),
    ];
    const source = synonyms[0]?.source ?? ConfigSource.DEFAULT;
    const definition = definitionOf(name);
    return {
      name,
      value: override ?? (brokerSynonyms[0] === undefined ? null : inheritedText(broker, name, brokerSynonyms[0])),
      readOnly: false,
      source,
      isSensitive: false,
      type: ConfigTypeCode[definition.type],
      documentation: definition.documentation,
      synonyms,
    };
  });
}

export function isListConfig(name: string): boolean {
  return isTopicConfigName(name) && definitionOf(name).type === 'list';
}
