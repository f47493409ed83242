// @module-tag long
// Installs the output of `npm run pack` into an empty project outside the repository, and uses it.
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type BrokerServer, createClusterSecurity, repositoryRoot, startBroker } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { install, packedLibraries, runIn } from './install.ts';
import { MINIMAL_SALE, sellMinimalSale } from './minimal-sale.ts';
import { testOtherTools } from './other-tools.ts';

const COMPILER_OPTIONS = {
  strict: true,
  module: 'nodenext',
  target: 'es2022',
  types: ['node'],
  experimentalDecorators: true,
};

const project = folderOfSuite();
const data = folderOfSuite();
let broker: BrokerServer;
let securedBroker: BrokerServer;
let securityVariables: NodeJS.ProcessEnv;

const run = runIn.bind(null, project);
const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');
const writeJson = (file: string, data: object): void => writeFileSync(join(project, file), JSON.stringify(data));

async function installTarballs(): Promise<void> {
  const { dependencies } = JSON.parse(read(MINIMAL_SALE, 'package.json'));
  await install(project, await packedLibraries(project), { '@types/node': '*', ...dependencies });
}

beforeAll(installTarballs);

beforeAll(async () => {
  copyFileSync(join(import.meta.dirname, 'round-trip.cjs'), join(project, 'round-trip.cjs'));
  for (const name of ['client', 'nest', 'testkit']) {
    const readme = read(project, `node_modules/@seatlog/kafka-${name}/README.md`);
    const examples = Array.from(readme.matchAll(/```ts\n(.*?)```/gs), ([, code = '']) => code);
    expect(examples.length, name).toBeGreaterThan(1);
    for (const [index, code] of examples.entries()) writeFileSync(join(project, `${name}${index || ''}.ts`), code);
  }
  // This compiles every example of the READMEs. Without skipLibCheck, it also checks all declarations in the packages.
  writeJson('tsconfig.json', { compilerOptions: COMPILER_OPTIONS });
  await run(join(repositoryRoot, 'node_modules/.bin/tsc'), ['--singleThreaded']);
});

beforeAll(async () => {
  const properties = { 'offsets.topic.num.partitions': '1', 'group.initial.rebalance.delay.ms': '0' };
  const security = await createClusterSecurity(data);
  securityVariables = security.environment;
  broker = await startBroker({ dataDirectory: data, properties });
  securedBroker = await startBroker({
    dataDirectory: data,
    name: 'secured',
    properties: { ...properties, ...security.properties },
  });
});

afterAll(() => Promise.all([broker?.stop(), securedBroker?.stop()]));

it('installs no private packages and no TypeScript sources', () => {
  const scope = join(project, 'node_modules/@seatlog');
  expect(readdirSync(scope).sort()).toEqual(['kafka-client', 'kafka-nest', 'kafka-testkit']);
  expect(
    readdirSync(scope, { recursive: true, encoding: 'utf8' }).filter((file) => /(?<!\.d)\.ts$/.test(file)),
  ).toEqual([]);
});

it.each(['nest', 'testkit'])('kafka-%s does not make npm ask a registry for the client', (name) => {
  const manifest = JSON.parse(read(project, `node_modules/@seatlog/kafka-${name}/package.json`));
  expect(Object.keys(manifest.dependencies).join()).not.toContain('@seatlog/');
  expect(manifest.peerDependenciesMeta).toEqual({ '@seatlog/kafka-client': { optional: true } });
});

it('examples/minimal-sale sells a seat once and charges once, also after a retry and the loss of the lock', () =>
  sellMinimalSale(project, broker.address));

describe('with other tools,', { tags: 'long' }, () => {
  testOtherTools(project, () => broker.address);
});

it('produces and consumes over TLS and SCRAM, with each codec', async () => {
  const env = { BROKERS: securedBroker.address, ...securityVariables };
  const { stdout, stderr } = await run(process.execPath, ['round-trip.cjs', 'round-trip'], env);
  expect(stdout, stderr).toBe('gzip,snappy,lz4,zstd,none');
});

it('has source maps that lead to the sources', async () => {
  const script = `require('@seatlog/kafka-client').createClient({ brokers: 'localhost:1' }).producer({ compression: 'rar' })`;
  await expect(run(process.execPath, ['--enable-source-maps', '-e', script])).rejects.toMatchObject({
    stderr: expect.stringMatching(/producer-options\.ts:\d+/),
  });
});

it('runs the examples of the client and the NestJS module', async () => {
  const env = { BROKERS: broker.address };
  expect((await run(process.execPath, ['client.js'], env)).stdout).toContain('hello');
  const application = run(process.execPath, ['nest.js'], env);
  onTestFinished(() => void application.child.kill('SIGKILL'));
  application.child.stdout?.on('data', (text: string) => text.includes('received hello') && application.child.kill());
  await expect(application).rejects.toMatchObject({ signal: 'SIGTERM' });
});

it('runs the example of the test kit', async () => {
  expect((await run(process.execPath, ['testkit.js'])).stderr).toBe('');
});
