import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { HealthRegistry } from '@seatlog/service';
import type { FastifyRequest } from 'fastify';
import { expect, it } from 'vitest';
import type { QueueLogService } from './queue-log.service.ts';
import { TurnWaits } from './turn-waits.ts';

const DEFAULT_MAX_CONNECTIONS = 10_000;
const BUYERS = 6000;

function limitOf(file: string, pattern: RegExp): number {
  return Number(pattern.exec(readFileSync(join(repositoryRoot, 'infra', file), 'utf8'))?.[1]);
}

/** All buyers ask to wait, and take turns between the APIs. Returns how many of their requests are held back. */
async function countWaiting({ apis, queues }: { apis: number; queues: number }): Promise<number> {
  const queue = {
    phase: 'admitting',
    placeOf: (sessionId: string) => ({ state: 'waiting', number: Number(sessionId) }),
    ahead: (number: number) => number - 1,
  };
  const log = { roomOf: () => ({ queue }) } as unknown as QueueLogService;
  const host = { httpAdapter: { connections: { limit: DEFAULT_MAX_CONNECTIONS } } };
  const processes = Array.from({ length: apis }, () => new TurnWaits(log, new HealthRegistry(), host as never));
  const request = { headers: { prefer: 'wait=4' }, raw: { socket: {} } } as unknown as FastifyRequest;
  const waits = Array.from({ length: BUYERS }, (_, index) => {
    const visitor = { eventId: `date-${index % queues}`, sessionId: String(Math.floor(index / queues) + 1) };
    return processes[index % apis]!.wait(visitor, request);
  });
  queue.phase = 'paused';
  return (await Promise.all(waits)).filter(Boolean).length;
}

it('Q11: leaves half of the requests that Caddy allows an API to other visitors, with any number of queues', async () => {
  const limit = limitOf('public/Caddyfile', /handle @arriving {\s+import booking-api (\d+)/);
  const waiting = await countWaiting({ apis: 1, queues: 4 });
  expect(waiting).toBeGreaterThan(0);
  expect(waiting).toBeLessThanOrEqual(limit / 2);
});

it('Q11: leaves half of the requests that nginx allows all APIs to other visitors, with any number of APIs', async () => {
  const limit = limitOf('nginx/nginx.conf', /limit_conn arriving (\d+)/);
  const waiting = await countWaiting({ apis: 6, queues: 1 });
  expect(waiting).toBeGreaterThan(0);
  expect(waiting).toBeLessThanOrEqual(limit / 2);
});
