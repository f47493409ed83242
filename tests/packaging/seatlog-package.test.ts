// @module-tag long
/** Installs the `seatlog` package outside of the checkout, and runs the smoke sale from it. Requires built apps. */
import { cpSync, existsSync, globSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { loggingProcessesIn, reportLogTails } from '../log-tails.ts';
import { processesOf } from '../processes-of.ts';
import { install, runIn } from './install.ts';

const project = folderOfSuite();
const work = folderOfSuite();
const cache = folderOfSuite();
const installed = join(project, 'node_modules/seatlog');
let filesAtFirst: string[];

const seatlog = (...args: string[]) =>
  runIn(work, join(project, 'node_modules/.bin/seatlog'), args, {
    XDG_CACHE_HOME: cache,
    NODE_COMPILE_CACHE: undefined,
  });
const manifestOf = (folder: string) => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
const listFiles = () =>
  readdirSync(installed, { recursive: true, encoding: 'utf8' }).map(
    (file) => `${file} ${statSync(join(installed, file)).mtimeMs}`,
  );

beforeAll(async () => {
  // The `prepare` script would also build the apps, which other tests are running.
  if (process.env['TEST_BUNDLES'] !== 'true')
    await runIn(repositoryRoot, process.execPath, ['scripts/packaging/seatlog-package.ts']);
  const { stdout } = await runIn(project, 'npm', ['pack', '--ignore-scripts', '--silent', repositoryRoot]);
  await install(project, [`./${stdout.trim()}`]);
  filesAtFirst = listFiles();
  const redis = join(repositoryRoot, '.cache/redis');
  if (existsSync(redis)) cpSync(redis, join(cache, 'seatlog/redis'), { recursive: true, verbatimSymlinks: true });
});

it('has no sources, and needs only native packages, in the versions that the workspaces use', () => {
  expect(filesAtFirst.filter((file) => /\.tsx? /.test(file))).toEqual([]);
  const { dependencies, optionalDependencies } = manifestOf(installed);
  const used = ['libs/kafka/protocol', 'libs/platform/local-stack', 'libs/broker/server']
    .map((folder) => manifestOf(join(repositoryRoot, folder)))
    .flatMap((manifest) => Object.entries({ ...manifest.dependencies, ...manifest.optionalDependencies }))
    .filter(([name]) => !name.startsWith('@seatlog/'));
  expect(used).toEqual(expect.arrayContaining(Object.entries({ ...dependencies, ...optionalDependencies })));
});

it('has the experiments of the lab, and the studies', async () => {
  expect((await seatlog('lab', 'list')).stdout).toContain('acks-price');
  expect((await seatlog('load', 'on-sale', '--dry-run')).stdout).toContain('failover:');
});

it('writes an event file with its schema', async () => {
  await seatlog('events', 'init');
  expect(readdirSync(work)).toEqual(expect.arrayContaining(['event.schema.json', 'my-event.yaml']));
});

it("can load all that its programs import on demand, such as Stripe's SDK", async () => {
  const folder = join(installed, 'dist/seatlog');
  const imports = globSync(join(folder, '*.js')).flatMap(
    (file) => readFileSync(file, 'utf8').match(/\bimport\("\.\/[^"]+\.js"\)/g) ?? [],
  );
  expect(imports.join()).toContain('stripe-gateway');
  await runIn(folder, process.execPath, ['--eval', [...new Set(imports)].map((call) => `await ${call}`).join(';')]);
});

describe('the smoke sale on brokers with TLS, SCRAM and ACLs', () => {
  const data = join(work, '.data/smoke');
  let output: string;
  let summary: ReturnType<typeof JSON.parse>;

  beforeAll(async () => {
    ({ stdout: output } = await seatlog('demo', '--smoke', '--secure').catch((error) => {
      throw new Error(`${error.message}\n${error.stdout}`);
    }));
    summary = JSON.parse(output.trimEnd().split('\n').at(-1) ?? '');
  }, 600_000);
  beforeEach(() => reportLogTails(() => loggingProcessesIn(data)));

  it('passes the audit', () => {
    expect(summary, output).toMatchObject({ ok: true, doubleSold: 0, lost: 0, failures: [], violations: [] });
  });

  it('sells at least 500 seats to at least 50 buyers, and completes every accepted order', () => {
    expect(summary.confirmed).toBeGreaterThanOrEqual(500);
    expect(summary.buyers).toBeGreaterThanOrEqual(50);
    expect(summary.confirmed + summary.rejected + summary.cancelled).toBe(summary.accepted);
    expect(summary.refunded).toBe(summary.rejected + summary.cancelled);
  });

  it('F20: survives the loss of a partition leader during the sale', () => {
    expect(summary.killed?.process).toMatch(/^broker-[123]$/);
    expect(`broker-${summary.killed?.nextLeader}`).not.toBe(summary.killed?.process);
    expect(summary.killed).toMatchObject({ electionMs: expect.any(Number), fullIsrAfterMs: expect.any(Number) });
    expect(output).toContain('all replicas are in sync again');
  });

  it('records all responses in the working directory', () => {
    const lines = readFileSync(join(data, 'smoke-journal.jsonl'), 'utf8').trimEnd().split('\n');
    expect(lines.filter((line) => line.includes('"type":"accepted"')).length).toBeGreaterThan(200);
  });

  it('leaves no processes behind, and writes nothing into the package', () => {
    expect(processesOf(data)).toEqual([]);
    expect(listFiles()).toEqual(filesAtFirst);
    expect(readdirSync(join(cache, 'seatlog'))).toContain('compiled');
  });
});
