/**
 * Copies the NestJS starter as its README says, installs it outside the repository, and runs its own test.
 *
 * @module-tag long
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { testServices } from '@seatlog/test-services';
import { beforeAll, expect, it } from 'vitest';
import { lockAsRepository, runIn } from './install.ts';

const project = join(folderOfSuite(), 'my sale');
const copyStarter = () => runIn(repositoryRoot, 'npm', ['run', '--silent', 'starter', '--', project]);

beforeAll(async () => {
  await copyStarter();
  lockAsRepository(project);
  await runIn(project, 'npm', ['install', '--prefer-offline', '--ignore-scripts', '--no-audit']);
});

it('passes its own test', async () => {
  await using services = await testServices();
  const env = { DATABASE_URL: services.databaseUrl, REDIS_URL: services.redisUrl, BROKERS: undefined, NO_COLOR: '1' };
  const { stdout } = await runIn(project, 'npm', ['test'], env).catch((error) => {
    throw new Error(error.stdout + error.stderr);
  });
  expect(stdout).toMatch(/Tests +4 passed \(4\)/);
});

it('is not copied over a project', async () => {
  const before = readFileSync(join(project, 'package-lock.json'), 'utf8');
  await expect(copyStarter()).rejects.toMatchObject({ code: 2, stderr: expect.stringContaining('exists already') });
  expect(readFileSync(join(project, 'package-lock.json'), 'utf8')).toBe(before);
});
