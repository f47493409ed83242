/**
 * Several booking APIs at one address. All listen on the shop's port, and the kernel spreads the connections over them.
 * Each also has a port of its own, for its probes and for the requests of the others.
 */
import { MAX_APIS } from '@seatlog/contracts';
import { freePort, localUrl } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';

interface ApiProcesses {
  /** The own port of each process. */
  readonly ports: readonly number[];
  readonly environment: Readonly<Record<string, string>>;
}

export function checkApiCount(count: number, platform: NodeJS.Platform = process.platform): void {
  if (count > MAX_APIS) throw new CommandError(`--apis can be at most ${MAX_APIS}, not ${count}.`);
  // macOS would give all connections of a shared port to one process.
  if (count === 1 || platform === 'linux') return;
  throw new CommandError(
    'Several API processes can share a port only on Linux. Remove --apis, or use Docker Compose:\n' +
      `  docker compose -f docker-compose.yml -f infra/scale/compose.yml up --wait --scale booking-api=${count}`,
  );
}

/** `shopPort` must be free, because several processes would share it with another shop without an error. */
export async function planApis(count: number, shopPort: number): Promise<ApiProcesses> {
  if (count === 1) return { ports: [shopPort], environment: {} };
  const ports: number[] = [];
  while (ports.length < count) ports.push(await freePort());
  return { ports, environment: { SHARED_HTTP_PORT: String(shopPort), PEER_URLS: ports.map(localUrl).join(',') } };
}
