/** Starts a Redis Cluster of three primaries for a test. A node that restarts keeps its slots and loses its data. */
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { FIRST_PORT, freePort, isPortFree } from '../free-port.ts';
import type { Machine } from '../network/machines.ts';
import { until } from '../until.ts';
import type { ContainerNetwork } from './redis-container.ts';
import { redisProgram } from './redis-program.ts';
import { type RedisServer, startRedis } from './start-redis.ts';

const SLOTS = 16_384;
const PRIMARIES = 3;
/** The distance from a node's port to that of its cluster bus. Before Redis 7, it cannot be configured. */
const BUS_OFFSET = 10_000;

export interface RedisClusterOptions {
  /** Adds one replica per primary, on the next machine. It takes over after this time. Default: no replicas. */
  readonly failoverAfterMs?: number;
  /** One for each primary. Default: all nodes listen on loopback. */
  readonly machines?: readonly Machine[];
}

export interface RedisCluster extends AsyncDisposable {
  /** Names all nodes. */
  readonly url: string;
  /** The primaries in the order of their slots, then their replicas. */
  readonly nodes: readonly RedisServer[];
}

export async function startRedisCluster({
  failoverAfterMs,
  machines,
}: RedisClusterOptions = {}): Promise<RedisCluster> {
  const folder = mkdtempSync(join(tmpdir(), 'seatlog-redis-cluster-'));
  const password = randomUUID();
  const nodes: RedisServer[] = [];
  const clients: Redis[] = [];
  let network: ContainerNetwork | undefined;
  const stop = async () => {
    await Promise.all(nodes.map((node) => node.stop()));
    await network?.stop();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    const ports = await Promise.all(
      Array.from({ length: PRIMARIES * (failoverAfterMs === undefined ? 1 : 2) }, nodePort),
    );
    const { container } = await redisProgram();
    network = await container?.startNetwork(ports, folder);
    for (const [index, port] of ports.entries()) {
      const settings = {
        'cluster-enabled': 'yes',
        'cluster-require-full-coverage': 'no',
        'cluster-node-timeout': failoverAfterMs ?? 15_000,
        'repl-diskless-sync-delay': 0,
        masterauth: password,
      };
      const machine = machines?.[index < PRIMARIES ? index : (index + 1) % PRIMARIES];
      const dataDirectory = join(folder, String(index));
      const node = await startRedis({ dataDirectory, port, durable: false, password, settings, machine, network });
      nodes.push(node);
      const client = new Redis(node.url);
      clients.push(client);
      if (index < PRIMARIES) await client.cluster('ADDSLOTS', slotsOf(index));
      for (const other of clients.slice(0, index)) {
        await other.call('CLUSTER', 'MEET', new URL(node.url).hostname, node.port);
      }
    }
    await untilFormed(clients);
  } catch (error) {
    await stop();
    throw error;
  } finally {
    for (const client of clients) client.disconnect();
  }
  const others = nodes.slice(1).map((node) => `addr=${new URL(node.url).host}`);
  return { url: `${nodes[0]?.url}?${others.join('&')}`, nodes, [Symbol.asyncDispose]: stop };
}

/** Returns a port below those that `freePort` assigns, whose bus port is free as well. */
async function nodePort(): Promise<number> {
  for (;;) {
    const port = (await freePort()) - BUS_OFFSET;
    if (port < FIRST_PORT && (await isPortFree(port))) return port;
  }
}

function slotsOf(primary: number): number[] {
  const first = (index: number): number => Math.ceil((SLOTS * index) / PRIMARIES);
  return Array.from({ length: first(primary + 1) - first(primary) }, (_, index) => first(primary) + index);
}

async function untilFormed(clients: readonly Redis[]): Promise<void> {
  for (const [index, client] of clients.entries()) {
    await until('a Redis node knows all slots', async () => {
      const info = await client.cluster('INFO');
      return info.includes('cluster_state:ok') && info.includes(`cluster_slots_ok:${SLOTS}`);
    });
    const primary = clients[index - PRIMARIES];
    if (primary === undefined) continue;
    await client.cluster('REPLICATE', await primary.cluster('MYID'));
    await until('a Redis replica is in sync', async () => (await client.info()).includes('master_link_status:up'));
  }
}
