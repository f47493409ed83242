/**
 * Builds the configuration from the defaults, the properties file, `KAFKA_*` variables and overrides; later sources
 * take precedence. An unknown key causes a warning that suggests the closest known name. Invalid values and
 * inconsistent configs throw a `ConfigError` that names the key.
 */
import { describeHiddenLines, isPrintableName } from '@seatlog/runtime';
import { type BrokerConfig, type ConfigEntry, ConfigSource, ConfigTypeCode, listedSynonyms } from './broker-config.ts';
import { votersFromBootstrapServers } from './bootstrap-servers.ts';
import { type ConfigSources, configuredTexts } from './configured-texts.ts';
import { ConfigError } from './config-error.ts';
import { type BrokerConfigName, type BrokerConfigValues, brokerDefinitions } from './definitions.ts';
import { nearestName } from './nearest-name.ts';
import { hasNoEffect } from './no-effect.ts';
import { nodeRoles } from './node-roles.ts';
import { checkRelations, relationWarnings } from './relations.ts';
import { isListenerConfig } from './security-definitions.ts';

export interface LoadedConfig {
  readonly config: BrokerConfig;
  readonly warnings: readonly string[];
}

const configNames = Object.keys(brokerDefinitions) as readonly BrokerConfigName[];

export function loadConfig(sources: ConfigSources): LoadedConfig {
  const configured = configuredTexts(sources);
  if (sources.file?.size === 0 && configured.size === 0) {
    throw new ConfigError('--config', 'the file sets no config; omit --config to start with the defaults');
  }
  const voters = votersFromBootstrapServers(
    typedValues(configured),
    configured.get('controller.quorum.bootstrap.servers'),
  );
  if (voters !== null) configured.set('controller.quorum.voters', voters);
  const values = typedValues(configured);
  checkRelations(values);
  const warnings = [
    ...(sources.file?.size === 0 ? ['The configuration file sets no config.'] : []),
    ...commentWarnings(sources.file),
    ...unknownConfigWarnings(configured, values, sources.file),
    ...relationWarnings(values),
  ];
  return { config: freezeConfig(values, configured), warnings };
}

function typedValues(configured: ReadonlyMap<string, string>): BrokerConfigValues {
  const values = Object.fromEntries(configNames.map((name) => [name, parseValue(name, configured.get(name))]));
  // The cast is safe: each value was parsed by the definition of its own key.
  return Object.freeze(values) as BrokerConfigValues;
}

function parseValue(name: BrokerConfigName, text: string | undefined): unknown {
  const definition = brokerDefinitions[name];
  if (text === undefined) return definition.defaultValue;
  const parsed = definition.parse(text);
  if ('problem' in parsed) throw new ConfigError(name, parsed.problem);
  return parsed.value;
}

function commentWarnings(file: ConfigSources['file']): string[] {
  return [...(file ?? [])]
    .filter(([name, text]) => isKnown(name) && /\s#/.test(text))
    .map(([name]) => `The # in ${name} is part of its value. A comment needs a line of its own.`);
}

function unknownConfigWarnings(
  configured: ReadonlyMap<string, string>,
  values: BrokerConfigValues,
  file: ConfigSources['file'],
): string[] {
  const listenerNames = [
    ...nodeRoles(values).clientListeners.map(({ name }) => name),
    ...values['controller.listener.names'],
  ];
  const warnings: string[] = [];
  let hidden = 0;
  for (const name of configured.keys()) {
    if (Object.hasOwn(brokerDefinitions, name) || hasNoEffect(name) || isListenerConfig(name, listenerNames)) continue;
    const nearest = nearestName(name, configNames);
    if (nearest === null && file?.has(name) && !isPrintableName(name)) hidden += 1;
    else warnings.push(`Unknown config ${name} is ignored.${nearest === null ? '' : ` Did you mean ${nearest}?`}`);
  }
  return hidden === 0 ? warnings : [...warnings, `In the configuration file, ${describeHiddenLines(hidden)}`];
}

function freezeConfig(values: BrokerConfigValues, configured: ReadonlyMap<string, string>): BrokerConfig {
  const entries = Object.freeze(configNames.map((name) => describe(name, configured)));
  return Object.freeze({
    values,
    configured: (name: string) => configured.get(name),
    describe: () => entries,
  });
}

function describe(name: BrokerConfigName, configured: ReadonlyMap<string, string>): ConfigEntry {
  const definition = brokerDefinitions[name];
  const isSensitive = definition.type === 'password';
  const redact = (text: string | null): string | null => (isSensitive ? null : text);
  const chain: readonly BrokerConfigName[] = [name, ...definition.synonyms.filter(isKnown)];
  const synonyms = [
    ...chain.flatMap((candidate) => {
      const text = configured.get(candidate);
      return text === undefined ? [] : [{ name: candidate, value: redact(text), source: ConfigSource.STATIC_BROKER }];
    }),
    ...chain.flatMap((candidate) => {
      const text = brokerDefinitions[candidate].defaultText;
      return text === null ? [] : [{ name: candidate, value: redact(text), source: ConfigSource.DEFAULT }];
    }),
  ];
  const configuredText = configured.get(name);
  const source = configuredText === undefined ? ConfigSource.DEFAULT : ConfigSource.STATIC_BROKER;
  return {
    name,
    value: redact(configuredText ?? definition.defaultText),
    readOnly: true,
    source,
    isSensitive,
    type: ConfigTypeCode[definition.type],
    documentation: definition.documentation,
    synonyms: listedSynonyms(name, synonyms),
  };
}

function isKnown(name: string): name is BrokerConfigName {
  return Object.hasOwn(brokerDefinitions, name);
}
