/**
 * The broker's configuration: one frozen object, parsed at startup. Values have Kafka's config names and the types of
 * `definitions.ts`: `config.values['num.partitions']` is a number. Changes at runtime are in `dynamic-config.ts`.
 */
import type { BrokerConfigValues } from './definitions.ts';

export const ConfigSource = {
  DYNAMIC_TOPIC: 1,
  DYNAMIC_BROKER: 2,
  DYNAMIC_DEFAULT_BROKER: 3,
  STATIC_BROKER: 4,
  DEFAULT: 5,
} as const;

export const ConfigTypeCode = {
  boolean: 1,
  string: 2,
  int: 3,
  short: 4,
  long: 5,
  double: 6,
  list: 7,
  password: 9,
} as const;

export interface ConfigSynonym {
  readonly name: string;
  /** Null if sensitive or unset. */
  readonly value: string | null;
  readonly source: number;
}

/**
 * Returns the synonyms that DescribeConfigs lists for `name`: like Kafka, those from `name` itself on. If `name` is
 * unset, its fallbacks are not listed (log.retention.hours for log.retention.ms).
 */
export function listedSynonyms(name: string, synonyms: readonly ConfigSynonym[]): readonly ConfigSynonym[] {
  const own = synonyms.findIndex((synonym) => synonym.name === name);
  return own === -1 ? [] : synonyms.slice(own);
}

/**
 * A config in a DescribeConfigs response. `synonyms` begins with the effective value and is empty if the config is
 * unset.
 */
export interface ConfigEntry {
  readonly name: string;
  readonly value: string | null;
  readonly readOnly: boolean;
  readonly source: number;
  readonly isSensitive: boolean;
  readonly type: number;
  readonly documentation: string;
  readonly synonyms: readonly ConfigSynonym[];
}

export interface BrokerConfig {
  readonly values: BrokerConfigValues;
  /**
   * Returns the text that the file, the environment or an override sets for `name`; undefined if the default applies.
   */
  configured(name: string): string | undefined;
  describe(): readonly ConfigEntry[];
}
