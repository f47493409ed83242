import { hash } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { Redis } from '../sale/redis.js';

/** As long as Stripe remembers its idempotency keys. */
const REMEMBER_MS = 86_400_000;

/**
 * Idempotency key: every retry of a request gets the same order id. The lock, the payment and the database all
 * recognize that id, so a buyer whose response was lost gets one order and pays once.
 */
export function orderIdOf(idempotencyKey: string, buyer: string): string {
  return hash('sha256', JSON.stringify([idempotencyKey, buyer])).slice(0, 32);
}

/** Remembers the requests that have got their seat locks. Their orders may be in the log, so a retry needs no lock. */
@Injectable()
export class IdempotencyKeys {
  constructor(private readonly redis: Redis) {}

  async recognize(id: string, body: object): Promise<'new' | 'retry' | 'another request'> {
    const checksum = await this.redis.get(`request:${id}`);
    if (checksum === null) return 'new';
    return checksum === checksumOf(body) ? 'retry' : 'another request';
  }

  async remember(id: string, body: object): Promise<void> {
    await this.redis.set(`request:${id}`, checksumOf(body), 'PX', REMEMBER_MS, 'NX');
  }
}

/** The order of the fields does not count. */
function checksumOf(body: object): string {
  const fields = Object.entries(body).sort(([a], [b]) => (a < b ? -1 : 1));
  return hash('sha256', JSON.stringify(fields));
}
