/** Uses the installed tarballs with the tools of ordinary projects: Jest, bundlers, and other settings of TypeScript. */
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { folderOfSuite, folderOfTest } from '@seatlog/local-stack/testing';
import { beforeAll, expect, it } from 'vitest';
import { runIn } from './install.ts';

const NAMES = ['client', 'nest', 'testkit'];

const JEST_TEST = `
const { createClient, KafkaClientError } = require('@seatlog/kafka-client');
const { defineTopic, string } = require('@seatlog/kafka-client/topics');
const { createTestCluster } = require('@seatlog/kafka-testkit');

test.each(['none', 'snappy', 'lz4'])('a group reads a record with the compression %s', async (compression) => {
  const topic = defineTopic({ name: 'orders', key: string, value: string });
  const cluster = await createTestCluster({ listen: true, topics: [{ name: 'orders' }] });
  const client = createClient({ brokers: cluster.bootstrapServers });
  await client.producer({ compression }).send({ topic, key: 'A1', value: 'taken'.repeat(100) });
  for await (const batch of client.consumer({ groupId: 'g', topics: [topic], autoOffsetReset: 'earliest' }).batches()) {
    expect(batch.records.map(({ value }) => value.length)).toEqual([500]);
    break;
  }
  await cluster.close();
  await expect(client.producer({ maxBlockMs: 100 }).send({ topic: 'gone', value: '' })).rejects.toThrow(KafkaClientError);
  await client.close();
}, 60000);`;

/** Prints the codecs with which it could send, and the errors of the others. */
const PRODUCER = `
import { createClient } from '@seatlog/kafka-client';
async function main() {
  const client = createClient({ brokers: process.env.BROKERS });
  await client.admin().createTopics([{ name: 'bundled' }], { ifNotExists: true });
  for (const compression of ['none', 'gzip', 'snappy', 'lz4']) {
    const send = async () => client.producer({ compression }).send({ topic: 'bundled', value: 'taken'.repeat(100) });
    console.log(await send().then(() => compression, ({ message }) => message));
  }
  await client.close();
}
main();`;

const TYPED = `
import { createClient, type KafkaClient } from '@seatlog/kafka-client';
import { defineTopic, string } from '@seatlog/kafka-client/topics';
import { KafkaModule } from '@seatlog/kafka-nest';
import { createTestCluster } from '@seatlog/kafka-testkit';
export async function use(): Promise<unknown> {
  const { clientOptions } = await createTestCluster();
  const client: KafkaClient = createClient(clientOptions);
  const topic = defineTopic({ name: 'a', key: string, value: string });
  // @ts-expect-error: proves that the types were found
  await client.producer().send({ topic, key: 'a', value: 1 });
  return KafkaModule.forRoot({ client: clientOptions });
}`;

export function testOtherTools(project: string, brokers: () => string): void {
  const tools = folderOfSuite();
  const folder = join(project, 'commonjs');
  const tool = (name: string, ...args: string[]) =>
    runIn(folder, join(tools, 'node_modules/.bin', name), args).catch((error) => {
      throw new Error(error.stdout + error.stderr);
    });

  beforeAll(async () => {
    cpSync(join(repositoryRoot, 'scripts/packaging/tools'), tools, { recursive: true });
    await runIn(tools, 'npm', ['ci', '--prefer-offline', '--ignore-scripts', '--no-audit']);
    mkdirSync(folder);
    const files = { 'package.json': '{}', 'orders.test.js': JEST_TEST, 'producer.mjs': PRODUCER, 'typed.ts': TYPED };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  });

  it.each(NAMES)('publint and attw accept kafka-%s', async (name) => {
    const { dependencies } = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'));
    const tarball = join(project, dependencies[`@seatlog/kafka-${name}`].replace('file:', ''));
    expect((await tool('publint', '--strict', '--level=warning', tarball)).stdout).toContain('All good');
    expect((await tool('attw', '--no-definitely-typed', tarball)).stdout).toContain('No problems found');
  });

  it.each([
    ['without any configuration', []],
    ['under fake timers', ['--config={"fakeTimers":{"enableGlobally":true}}']],
  ])('Jest runs the client and the test kit %s', async (_name, args) => {
    const { stderr } = await tool('jest', `--cacheDirectory=${join(tools, 'cache')}`, ...args);
    expect(stderr).toContain('3 passed');
  });

  it('`import` and `require` give the same classes', async () => {
    const compare = `for (const name of ${JSON.stringify(NAMES)}) {
      const required = require('@seatlog/kafka-' + name);
      import('@seatlog/kafka-' + name).then((imported) => console.log(Object.keys(imported).every((key) => imported[key] === required[key])));
    }`;
    expect((await runIn(folder, process.execPath, ['-e', compare])).stdout).toBe('true\n'.repeat(3));
  });

  const esbuild = (format: string) => (file: string) =>
    tool('esbuild', 'producer.mjs', '--bundle', '--platform=node', `--format=${format}`, `--outfile=${file}`);
  const webpack = (file: string) => {
    const options = { mode: 'none', target: 'node', entry: './producer.mjs', output: { path: folder, filename: file } };
    const script = `require(process.argv[1])(${JSON.stringify(options)}, (error, stats) => console.error(error ?? stats.toString('errors-warnings')))`;
    return runIn(folder, process.execPath, ['-e', script, join(tools, 'node_modules/webpack')]);
  };

  it.each([
    ['esbuild.cjs', esbuild('cjs')],
    ['esbuild.mjs', esbuild('esm')],
    ['webpack.cjs', webpack],
  ])('the bundle %s finds the native codecs that are installed beside it', async (file, bundle) => {
    expect((await bundle(file)).stderr).not.toMatch(/warning|error/i);
    const { stdout } = await runIn(folder, process.execPath, [file], { BROKERS: brokers() });
    expect(stdout).toBe('none\ngzip\nsnappy\nlz4\n');
  });

  it('a bundle works without the native codecs, and names the package of one that it needs', async () => {
    const empty = folderOfTest();
    await esbuild('cjs')(join(empty, 'main.cjs'));
    expect(readdirSync(empty)).toEqual(['main.cjs']);
    const { stdout } = await runIn(empty, process.execPath, ['main.cjs'], { BROKERS: brokers(), NODE_PATH: undefined });
    expect(stdout).toMatch(/^none\ngzip\n.*package "snappy".*\n.*package "lz4-napi".*\n$/);
  });

  it.each([
    ['tsc', '--module nodenext'],
    ['tsc', '--module preserve --moduleResolution bundler'],
    ['tsc6', '--module commonjs --moduleResolution node10 --ignoreDeprecations 6.0'],
  ])('%s %s finds the types in a CommonJS project', async (compiler, settings) => {
    const args = `typed.ts --ignoreConfig --noEmit --strict --skipLibCheck --types node ${settings}`.split(' ');
    const { stdout } = await runIn(folder, join(repositoryRoot, 'node_modules/.bin', compiler), args).catch((e) => e);
    expect(stdout).toBe('');
  });
}
