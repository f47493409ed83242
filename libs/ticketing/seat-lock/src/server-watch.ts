import type { Redis } from 'ioredis';
import { primariesOf, type RedisClient } from './redis-connection.ts';
import { replyCodeOf } from './seat-lock-error.ts';

/**
 * Notices that Redis may have lost its latest writes, which happens when a server restarts or a replica takes over. It asks
 * the servers, because a proxy can keep a connection open through both, and because a new connection alone loses nothing.
 */
export class ServerWatch {
  readonly #redis: RedisClient;
  /** The last known identity of each primary, by its address. */
  #identities: ReadonlyMap<string, string | undefined> = new Map();

  constructor(redis: RedisClient) {
    this.#redis = redis;
  }

  /** Returns whether a primary is new since the last call. One that does not respond is judged when it responds again. */
  async hasChanged(): Promise<boolean> {
    const known = this.#identities;
    const identities = await Promise.all(
      primariesOf(this.#redis).map(async (node) => {
        const address = `${node.options.host}:${node.options.port}`;
        return [address, await identityOf(node).catch(() => known.get(address))] as const;
      }),
    );
    this.#identities = new Map(identities);
    return identities.some(([address, identity]) => identity !== known.get(address));
  }
}

/** Each start and each promotion changes the replication id. If a server hides it, each connection counts as a new server. */
async function identityOf(node: Redis): Promise<string> {
  const info = await node.info('replication').catch((error: Error) => {
    // An ACL denies the command, or the server has renamed it.
    if (['NOPERM', 'ERR'].includes(replyCodeOf(error.message))) return '';
    throw error;
  });
  return /^master_replid:(\w+)/m.exec(info)?.[1] ?? String(node.stream.localPort);
}
