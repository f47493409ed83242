/** Merges the sources of the configuration into one text per config, in the spelling that Kafka's tools can read. */
import { bareValue, isEncodedKey, trimSpaces } from '@seatlog/runtime';
import { ConfigError } from './config-error.ts';
import { brokerDefinitions } from './definitions.ts';
import type { ConfigDefinition } from './value-types.ts';

export interface ConfigSources {
  readonly file?: ReadonlyMap<string, string>;
  readonly environment?: ReadonlyMap<string, string>;
  readonly overrides?: ReadonlyMap<string, string>;
}

const definitions = new Map<string, ConfigDefinition<unknown>>(Object.entries(brokerDefinitions));
const UNSET_BROKER_ID = '-1';

/** Later sources take precedence. Throws a `ConfigError` for an invalid value. */
export function configuredTexts({ file, environment, overrides }: ConfigSources): Map<string, string> {
  const configured = new Map<string, string>();
  for (const [name, text] of new Map([...(file ?? []), ...(environment ?? []), ...(overrides ?? [])])) {
    const canonical = canonicalText(name, text, definitions.get(name));
    if (canonical !== null) configured.set(name, canonical);
  }
  deriveNodeId(configured);
  deriveListeners(configured);
  return configured;
}

/** Returns null for an empty value of a config without a default, which leaves it unset. */
function canonicalText(name: string, spelled: string, definition?: ConfigDefinition<unknown>): string | null {
  // Quotes can be part of a password.
  const text = name.endsWith('.password') ? trimSpaces(spelled) : bareValue(spelled);
  if (definition === undefined) return text;
  // The value of any other config can appear in a message, and in the response to DescribeConfigs.
  if (definition.type !== 'password' && (text.includes('PRIVATE KEY-----') || isEncodedKey(text)))
    throw new ConfigError(name, 'has a private key as its value; put that into ssl.keystore.key');
  if (text === '' && definition.defaultText === null) return null;
  const parsed = definition.parse(text, true);
  if ('problem' in parsed) throw new ConfigError(name, parsed.problem);
  const plain = definition.parse(text);
  return 'value' in plain && String(plain.value) === String(parsed.value) ? text : String(parsed.value);
}

/** As in Kafka, `broker.id` is another name of `node.id`. */
function deriveNodeId(configured: Map<string, string>): void {
  const text = configured.get('broker.id') ?? '';
  if (text === '' || text === UNSET_BROKER_ID) return;
  const brokerId = canonicalText('broker.id', text, brokerDefinitions['node.id']) ?? text;
  const nodeId = configured.get('node.id') ?? brokerId;
  if (Number(nodeId) !== Number(brokerId)) {
    throw new ConfigError('broker.id', `is ${brokerId}, but node.id is ${nodeId}; both name this node, so remove one`);
  }
  configured.set('node.id', nodeId);
}

/** Like Kafka's Docker images, listens on all interfaces if only `advertised.listeners` is set. */
function deriveListeners(configured: Map<string, string>): void {
  const advertised = configured.get('advertised.listeners');
  if (advertised === undefined || advertised === '' || configured.has('listeners')) return;
  configured.set('listeners', advertised.replace(/:\/\/(\[[^\]]{0,99}\]|[^:,]*):/g, '://0.0.0.0:'));
}
