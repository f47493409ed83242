/**
 * Returns the host name to advertise if a listener binds to all interfaces and no address is configured for clients.
 * Falls back to `localhost` if this machine cannot resolve its own name.
 */
import { lookup } from 'node:dns/promises';
import { hostname } from 'node:os';

export async function reachableHostname(): Promise<string> {
  const name = hostname();
  try {
    await lookup(name);
    return name;
  } catch {
    return 'localhost';
  }
}
