// @module-tag long
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { createClient } from '@seatlog/kafka-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { uniqueName, createUniqueTopic, IntegrationCluster } from './test-cluster.ts';

const README = new URL('../../libs/kafka/client/README.md', import.meta.url);
const EXAMPLE = /^## (.+)$|```ts\n([\s\S]*?)```/gm;
/**
 * Topics and groups of the examples. Their names become unique for each run. All examples use the same ones, because
 * later examples need the records of earlier ones.
 */
const NAMES = /'(greetings|readers|reservations|refunds|archive|archiver|orders|db-writer|mailer|notifier)'/g;
const EXAMPLE_TIMEOUT_MS = 120_000;

interface Example {
  readonly title: string;
  readonly code: string;
}

function examples(): readonly Example[] {
  const found: Example[] = [];
  let heading = '';
  for (const [, title, code] of readFileSync(README, 'utf8').matchAll(EXAMPLE)) {
    if (title !== undefined) heading = title;
    if (code === undefined) continue;
    const renamed = code.replaceAll(NAMES, (_, name: string) => `'${uniqueName(name)}'`);
    found.push({ title: `${heading} ${found.length + 1}`, code: renamed });
  }
  return found;
}

let cluster: IntegrationCluster;

beforeAll(async () => {
  cluster = await IntegrationCluster.start();
  // External brokers may not create topics automatically.
  await using client = createClient({ brokers: cluster.address });
  for (const topic of ['reservations', 'refunds', 'archive']) await createUniqueTopic(client, topic);
});

afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
});

describe('the examples of the README', () => {
  it('exist', () => {
    expect(examples().length).toBeGreaterThan(5);
  });

  it.each(examples().map(({ title, code }) => [title, code] as const))('%s', async (_, code) => {
    // Node.js must find the packages of the examples from here.
    const { stderr } = await promisify(execFile)(process.execPath, ['--input-type=module-typescript', '--eval', code], {
      cwd: import.meta.dirname,
      env: { ...process.env, BROKERS: cluster.address },
      timeout: EXAMPLE_TIMEOUT_MS,
    });
    expect(stderr).toBe('');
  });
});
