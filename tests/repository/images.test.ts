// Checks infra/docker/Dockerfile and .dockerignore against the repository, and against what docker-compose.yml starts
// from the images.
import { execSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { default as dockerignore } from '@balena/dockerignore';
import { folderOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, describe, expect, it } from 'vitest';
import { parseMount, builtServicesOf, readCompose, readText, repository, type Service } from './compose-file.ts';
import { Dockerfile, type Stage } from './dockerfile.ts';

const FILE = 'infra/docker/Dockerfile';
const dockerfile = new Dockerfile(readText(FILE));
/** Without the command line, which has the image of the stage. */
const ownServices = builtServicesOf(readCompose('docker-compose.yml')).filter(
  ([, { profiles }]) => profiles === undefined,
);

interface Manifest {
  readonly name: string;
  readonly workspaces?: readonly string[];
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
}

const manifestOf = (folder: string): Manifest => JSON.parse(readText(path.join(folder, 'package.json'))) as Manifest;

const workspaces: readonly string[] = (manifestOf('.').workspaces ?? []).flatMap((pattern) =>
  globSync(`${pattern}/package.json`, { cwd: repository }).map((file) => path.posix.dirname(file)),
);
const folderOf = new Map(workspaces.map((folder) => [manifestOf(folder).name, folder]));

function runtimeWorkspaces(folder: string, found = new Set<string>()): ReadonlySet<string> {
  if (found.has(folder)) return found;
  found.add(folder);
  for (const dependency of Object.keys(manifestOf(folder).dependencies ?? {})) {
    const needed = folderOf.get(dependency);
    if (needed !== undefined) runtimeWorkspaces(needed, found);
  }
  return found;
}

const context = dockerignore.default().add(readText('.dockerignore'));
const isSent = (file: string): boolean => !context.ignores(file);

const imageOf = (service: Service): readonly Stage[] => dockerfile.stageChain(service.build?.target ?? '');

const programOf = (service: Service): string => service.command?.find((word) => word.startsWith('apps/')) ?? '';

describe('the images', () => {
  const built = folderOfSuite();
  const shell = (command: string): string => execSync(command, { cwd: built, encoding: 'utf8' });

  // Runs the stage `programs` on empty files, with the names that the build leaves.
  beforeAll(() => {
    const sent = globSync('apps/*/{*.json,*/main.?s}', { cwd: repository }).filter(isSent);
    const compiled = workspaces.filter((folder) => manifestOf(folder).scripts?.['build'] !== undefined);
    for (const file of [...sent, ...compiled.map((folder) => `${folder}/dist/main.js`)]) {
      mkdirSync(path.join(built, path.dirname(file)), { recursive: true });
      writeFileSync(path.join(built, file), '');
    }
    for (const command of dockerfile.stages.get('programs')?.commands ?? []) shell(command);
  });

  it('contain the pages, and no sources of compiled applications', () => {
    expect(shell('ls apps/web apps/booking-api')).toBe('apps/booking-api:\ndist\n\napps/web:\ndist\n');
  });

  it('are each built by one service, and neither pulled nor built again by a later `up`', () => {
    const all = Object.values(readCompose('docker-compose.yml').services);
    const images = all
      .filter(({ build, profiles }) => build !== undefined && profiles === undefined)
      .map(({ image }) => image);
    const used = new Set(all.map(({ image }) => image).filter((image) => image.startsWith('seatlog-')));
    expect(images.toSorted()).toEqual([...used].toSorted());
    expect(ownServices.filter(([, service]) => service.pull_policy !== 'never')).toEqual([]);
  });

  it.each(ownServices)('of %s are a stage of the Dockerfile, and do not run as root', (_, service) => {
    expect(service.build).toMatchObject({ context: '.', dockerfile: FILE });
    const users = imageOf(service).map(({ user }) => user);
    expect(users.find((user) => user !== null)).toBe('node');
  });

  it.each(ownServices)('of %s contain its program and the script for its health check', (_, service) => {
    const copies = imageOf(service).flatMap((stage) => stage.copies);
    const program = programOf(service);
    const copy = copies.find(({ target }) => program.startsWith(`${target}/`));
    expect(copy).toBeDefined();
    expect(existsSync(path.join(copy?.from === 'programs' ? built : repository, program))).toBe(true);
    expect(copies.flatMap(({ sources }) => sources)).toContain('infra/docker/health-check.sh');
  });

  it.each(ownServices)('of %s contain its packages, and the sources of the libraries that it uses', (_, service) => {
    const app = programOf(service).split('/').slice(0, 2).join('/');
    const copies = imageOf(service).flatMap((stage) => stage.copies);
    const packages = copies
      .flatMap(({ from }) => dockerfile.stageChain(from ?? ''))
      .flatMap(({ commands }) => commands);
    const installation = packages.find((command) => command.startsWith('npm ci --omit=dev'));
    expect(shell(`echo ${installation}`)).toMatch(new RegExp(`--workspace=(${app}|${manifestOf(app).name})\\s`));
    const needed = [...runtimeWorkspaces(app)].filter((folder) => folder.startsWith('libs/'));
    expect(needed.length).toBeGreaterThan(1);
    const sent = copies.filter(({ from }) => from === null).flatMap(({ sources }) => sources);
    expect(needed.filter((folder) => !sent.includes('libs') && !sent.includes(folder))).toEqual([]);
    expect(needed.filter((folder) => !isSent(`${folder}/src/index.ts`))).toEqual([]);
    // The build removes some manifests before it installs packages. None of them may be needed.
    const removed = /\brm -r ([^&]*)/.exec(packages.join(' '))?.[1]?.trim().split(' ') ?? [];
    expect(removed.length).toBeGreaterThan(0);
    expect(removed.filter((folder) => runtimeWorkspaces(app).has(folder))).toEqual([]);
  });

  it.each(ownServices)('of %s have a folder for each volume, owned by their user', (_, service) => {
    const commands = imageOf(service).flatMap((stage) => stage.commands);
    const createdFolders = commands
      .filter((command) => command.startsWith('install --directory --owner=node'))
      .join(' ');
    // The stores own the passwords, and the operator the backups.
    const mounts = (service.volumes ?? []).map(parseMount);
    const folders = mounts.flatMap(({ volume, folder }) => (['passwords', './backups'].includes(volume) ? [] : folder));
    expect(folders.filter((folder) => !createdFolders.split(' ').includes(folder))).toEqual([]);
  });

  it('are based on one image with a fixed version, and have the client programs of the PostgreSQL in Compose', () => {
    const images = new Set(dockerfile.images);
    expect([...images]).toEqual([
      'node:26-bookworm-slim',
      readCompose('docker-compose.yml').services['postgres']?.image,
    ]);
  });
});

describe('the build context', () => {
  it('contains everything that the Dockerfile copies', () => {
    const copied = [...dockerfile.stages.values()]
      .flatMap((stage) => stage.copies)
      .flatMap(({ from, sources }) => (from === null ? sources : []))
      .filter((source) => source !== '.');
    expect(copied.length).toBeGreaterThan(3);
    expect(copied.filter((source) => !existsSync(path.join(repository, source)) || !isSent(source))).toEqual([]);
  });

  it('contains the manifests of all workspaces, because npm installs nothing if one is missing', () => {
    const manifests = [
      'package.json',
      'package-lock.json',
      '.npmrc',
      ...workspaces.map((one) => `${one}/package.json`),
    ];
    expect(manifests.filter((file) => !isSent(file))).toEqual([]);
  });

  it('contains what is needed to compile the applications', () => {
    const needed = [
      'tsconfig.base.json',
      'apps/booking-api/tsconfig.json',
      'libs/ticketing/seat-lock/src/lua/acquire.lua',
    ];
    expect(needed.filter((file) => !existsSync(path.join(repository, file)) || !isSent(file))).toEqual([]);
  });

  it('contains no secrets, data, history, installed packages, results or tests', () => {
    const unwanted = [
      '.env',
      'apps/booking-api/.env.local',
      '.git/config',
      '.data/one-node/token-secret',
      'node_modules/pg/package.json',
      'apps/booking-api/node_modules/x/package.json',
      'apps/booking-api/dist/main.js',
      'libs/broker/server/src/requests/router.test.ts',
      'tests/repository/rules.test.ts',
      'load-tests/results/run.json',
      'libs/testing/test-services/src/index.ts',
    ];
    expect(unwanted.filter((file) => isSent(file))).toEqual([]);
  });
});
