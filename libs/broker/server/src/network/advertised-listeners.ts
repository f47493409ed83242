import type { BrokerConfigValues } from '../config/definitions.ts';
import { parseListeners } from '../config/listener.ts';
import type { BoundListener } from './socket-server.ts';

export interface AdvertisedListener {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

/**
 * Returns the addresses that clients connect to: `advertised.listeners`, or else the bound listeners. `hostname` is
 * called only if a listener has no specific host, because the lookup can be slow.
 */
export async function advertisedListeners(
  values: BrokerConfigValues,
  bound: readonly BoundListener[],
  hostname: () => Promise<string>,
): Promise<readonly AdvertisedListener[]> {
  const explicitListeners = parseListeners('advertised.listeners', values['advertised.listeners']);
  const configured = parseListeners('listeners', values.listeners);
  const listeners: AdvertisedListener[] = [];
  for (const { name, port } of bound) {
    const advertised = explicitListeners.find((listener) => listener.name === name);
    const host = configured.find((listener) => listener.name === name)?.host ?? '';
    if (advertised !== undefined) {
      listeners.push({
        name,
        host: advertised.host === '' ? await hostname() : advertised.host,
        port: advertised.port === 0 ? port : advertised.port,
      });
    } else listeners.push({ name, host: isWildcardHost(host) ? await hostname() : host, port });
  }
  return listeners;
}

function isWildcardHost(host: string): boolean {
  return host === '' || host === '0.0.0.0' || host === '::';
}
