// @module-tag long
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { combinedNodes, startCluster } from '@seatlog/local-stack';
import { fixtureOfSuite, folderOfSuite } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import type { MovedPartition } from './clients/kafkajs-moves.ts';

const RECORDS = 50;
const SCRIPT_TIMEOUT_MS = 120_000;

const folder = folderOfSuite();
const cluster = fixtureOfSuite(() => startCluster({ dataDirectory: folder, nodes: combinedNodes(3) }));

describe('kafkajs 2.2.4', () => {
  it('moves a partition to another broker and reads its records there', async () => {
    const script = fileURLToPath(new URL('./clients/kafkajs-moves.ts', import.meta.url));
    const args = [script, cluster.bootstrap, 'moved', String(RECORDS)];
    const { stdout } = await promisify(execFile)(process.execPath, args, {
      timeout: SCRIPT_TIMEOUT_MS,
      killSignal: 'SIGKILL',
    });
    const moved = JSON.parse(stdout.trim().split('\n').at(-1) ?? '') as MovedPartition;
    expect(moved).toEqual({
      leader: expect.toSatisfy((leader) => [2, 3].includes(leader)),
      replicas: [3, 2],
      values: Array.from({ length: RECORDS }, (_, index) => `record-${index}`),
    });
  });
});
