// @module-tag long
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createTestCluster } from '@seatlog/kafka-testkit';
import ts from 'typescript';
import { expect, it } from 'vitest';

it('runs the producer example in the README', async () => {
  await using cluster = await createTestCluster({ listen: true, topics: [{ name: 'orders' }] });
  const [, code = ''] =
    /^## Producers and typed topics\n\n```ts\n([^]*?)^```/m.exec(
      readFileSync(new URL('../README.md', import.meta.url), 'utf8'),
    ) ?? [];
  const { outputText } = ts.transpileModule(code, {
    compilerOptions: {
      module: ts.ModuleKind.ESNext,
      target: ts.ScriptTarget.ES2025,
      experimentalDecorators: true,
      emitDecoratorMetadata: true,
    },
  });
  const child = spawn(process.execPath, ['--input-type=module', '--eval', outputText], {
    // The imports are resolved from here.
    cwd: import.meta.dirname,
    env: { ...process.env, BROKERS: cluster.bootstrapServers },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString('utf8');
  });
  await expect.poll(() => output).toContain('ticket for seat A-1-1');
  child.kill('SIGTERM');
  expect(await once(child, 'close')).toEqual([null, 'SIGTERM']);
});
