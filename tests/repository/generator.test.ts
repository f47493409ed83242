// @module-tag long
// Runs `npx nx g consumer` on a copy of the files that it changes, and then the test of the new service.
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { readCompose, readText, repository } from './compose-file.ts';

const SERVICES = 'libs/ticketing/contracts/src/services.ts';
const MANIFESTS = ['infra/kubernetes/ticketing/deployments.yaml', 'infra/kafka/strimzi/users.yaml'];
const PROMETHEUS = 'infra/monitoring/prometheus.yml';
const SETTINGS = [
  'package.json',
  'package-lock.json',
  'tsconfig.base.json',
  'docker-compose.yml',
  'infra/own/authority.yml',
];

mkdirSync(join(repository, '.cache'), { recursive: true });
const copy = mkdtempSync(join(repository, '.cache/generator-'));
afterAll(() => rmSync(copy, { recursive: true }));
const stack = ['package.json', 'generator'].map((file) => `libs/ticketing/stack/${file}`);
for (const file of [SERVICES, PROMETHEUS, ...MANIFESTS, ...SETTINGS, ...stack]) {
  cpSync(join(repository, file), join(copy, file), { recursive: true });
}
symlinkSync(join(repository, 'node_modules'), join(copy, 'node_modules'));
writeFileSync(join(copy, 'nx.json'), '{ "analytics": false, "useDaemonProcess": false }');

/** Returns the output of a tool, also if it fails. */
function run(tool: string, ...args: string[]): Promise<string> {
  const env = { ...process.env, NX_WORKSPACE_ROOT_PATH: copy, NX_ISOLATE_PLUGINS: 'false' };
  return new Promise((resolve) => {
    execFile(join(repository, 'node_modules/.bin', tool), args, { cwd: copy, env }, (_, out, error) =>
      resolve(out + error),
    );
  });
}

const generate = (name: string) => run('nx', 'g', 'consumer', name, '--no-interactive');
const output = await generate('generated-service');
if (!output.includes('Write your code')) throw new Error(output);
writeFileSync(
  join(copy, 'tsconfig.json'),
  JSON.stringify({ extends: './tsconfig.base.json', include: ['apps', SERVICES] }),
);
// It runs beside the tests, and the last one waits for it.
const typeErrors = run('tsc', '--noEmit', '--singleThreaded');
describe('the generated service', async () => {
  await import(join(copy, 'apps/generated-service/src/orders.service.test.ts'));
});

it('adds the service to the table, to Compose, to Prometheus and to Kubernetes', async () => {
  const { shopGroups } = await import(join(copy, SERVICES));
  expect(shopGroups.at(-1)).toMatchObject({ service: 'generated-service', topic: 'payment-events' });
  const { services } = readCompose(relative(repository, join(copy, 'docker-compose.yml')));
  expect(services['generated-service']).toEqual({
    ...services['reservation-worker'],
    scale: undefined,
    cpu_shares: 1024,
    environment: expect.objectContaining({ LOG_LEVEL: null, REDIS_URL: 'redis://redis:6379', HTTP_PORT: '8080' }),
    command: expect.arrayContaining(['apps/generated-service/dist/main.js']),
  });
  const [prometheus] = parseAllDocuments(readFileSync(join(copy, PROMETHEUS), 'utf8'));
  expect(prometheus?.toJS().scrape_configs[0].static_configs[0].targets).toContain('generated-service:8080');
  for (const file of MANIFESTS) {
    const last = parseAllDocuments(readFileSync(join(copy, file), 'utf8')).at(-1);
    expect(last?.toJS().metadata.name).toBe('generated-service');
  }
});

// A fork has its service behind these lines, so a change of them would be a conflict in its next merge.
it('keeps the last line of each file that it appends to', () => {
  expect(MANIFESTS.map((file) => readText(file).trimEnd().split('\n').at(-1)?.trim())).toEqual([
    "- { name: MAP_URL, value: 'http://seat-projector' }",
    '- { resource: { type: cluster }, operations: [Describe] }',
  ]);
});

it('lets the service accept the locked packages, and later ones', () => {
  const { packages } = JSON.parse(readText('package-lock.json'));
  const { dependencies } = JSON.parse(readFileSync(join(copy, 'apps/generated-service/package.json'), 'utf8'));
  for (const [name, range] of Object.entries<string>(dependencies).filter(([, each]) => each !== '*')) {
    const [major] = packages[`node_modules/${name}`].version.split('.');
    expect(range, name).toMatch(`^${major}.`);
  }
});

it('refuses a name that is invalid or in use', async () => {
  expect(await generate('Loyalty Points')).toContain('is not a valid name');
  expect(await generate('mail')).toContain('already called "mail"');
});

it('compiles the service and its test', async () => expect(await typeErrors).toBe(''));
