/** Listeners in Kafka's format: `NAME://host:port`, with an IPv6 host in brackets. */
import { quoted } from '@seatlog/runtime';
import { ConfigError } from './config-error.ts';

export interface Listener {
  readonly name: string;
  /** Empty for all interfaces. */
  readonly host: string;
  readonly port: number;
}

function parseListener(key: string, text: string): Listener {
  const match = /^([A-Za-z][\w-]*):\/\/(\[[0-9a-fA-F:.%]*\]|[^:/[\]\s]*):(\d{1,5})$/.exec(text);
  const [, name, host, port] = match ?? [];
  if (name === undefined || host === undefined || port === undefined || Number(port) > 65_535) {
    throw new ConfigError(key, `${quoted(text)} is not of the form NAME://host:port`);
  }
  return { name: name.toUpperCase(), host: host.replace(/^\[|\]$/g, ''), port: Number(port) };
}

export function parseListeners(key: string, texts: readonly string[]): readonly Listener[] {
  const listeners = texts.map((text) => parseListener(key, text));
  const seen = new Set<string>();
  for (const listener of listeners) {
    if (seen.has(listener.name)) throw new ConfigError(key, `duplicate listener name ${listener.name}`);
    seen.add(listener.name);
  }
  return listeners;
}

export function parseEndpoint(key: string, text: string): { readonly host: string; readonly port: number } {
  const { host, port } = parseListener(key, `HTTP://${text}`);
  return { host, port };
}
