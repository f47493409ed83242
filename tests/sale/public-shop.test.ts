// @module-tag long
/** Starts each service with settings that a public shop must refuse. It exits before it connects to anything. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { programFile, repositoryRoot } from '@seatlog/local-stack';
import { expect, it } from 'vitest';

const SHOP = {
  PUBLIC_SHOP: 'true',
  BROKERS: '127.0.0.1:1',
  DATABASE_URL: 'postgres://seatlog@127.0.0.1:1/seatlog?sslmode=disable',
  REDIS_URL: 'redis://127.0.0.1:1',
  TOKEN_SECRET: 'a secret of thirty-two characters',
  SHOP_URL: 'https://tickets.example.org',
  CONSOLE_URL: 'https://tickets.example.org',
  REPLICATION_FACTOR: '1',
  HTTP_PORT: '0',
};

it.each([
  [
    'booking-api',
    {
      MAX_HELD_SEATS_PER_ADDRESS: '0',
      MAX_FREE_SEATS_PER_ADDRESS: '0',
      MAX_DRAWN_PLACES_PER_ADDRESS: '0',
      MAX_HELD_SEATS_PER_SESSION: '0',
      MAX_SEATS_PER_SESSION: '0',
      CLIENT_ADDRESS_HEADER: '',
      SEATLOG_LAB: '1',
      PRODUCER_ACKS: '1',
      PARTITION_KEY: 'user',
    },
  ],
  ['console', { PROTECT_CONSOLE: 'false', SEATLOG_LAB: '1', STAGE_URL: 'http://127.0.0.1:1' }],
  ['fulfilment', { MAX_MAILS_PER_RECIPIENT: '0', MAX_MAILS_PER_ADDRESS: '0' }],
  ['provision', { DATABASE_URL: 'postgres://seatlog@127.0.0.1:1/seatlog', SEED_DEMO_EVENT: 'true' }],
] as const)('E14: %s refuses to start, and names each variable with its remedy', (service, variables) => {
  const file = service === 'provision' ? join(repositoryRoot, 'apps/provision/src/main.ts') : programFile(service);
  const { status, stdout, stderr } = spawnSync(process.execPath, [file], {
    env: { ...SHOP, ...variables },
    encoding: 'utf8',
    timeout: 60_000,
  });
  expect(status, stdout + stderr).toBe(78);
  const { fields, msg } = JSON.parse(stdout) as { fields: string[]; msg: string };
  expect(fields).toEqual(Object.keys(variables));
  expect(msg.split('For a public shop, ')).toHaveLength(fields.length + 1);
});
