// @module-tag long
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { describe, expect, it } from 'vitest';
import { repositoryFiles } from '../../scripts/repository-files.ts';
import { readText, repository } from './compose-file.ts';

/** The modules are plain JavaScript without types, so they are called in another process. */
function evaluate(expression: string): unknown {
  const script = `import { forLocalServers } from './scripts/toolchain/shell-variables.mjs';
    import { isInstalled, npmOptions } from './scripts/toolchain/packages.mjs';
    console.log(JSON.stringify(${expression}));`;
  return JSON.parse(
    execFileSync(process.execPath, ['--input-type=module', '-e', script], { cwd: repository, encoding: 'utf8' }),
  );
}

describe('the toolchain', () => {
  it.each(['24.22.3', '26.9.0'])('refuses Node.js %s, and names the one to install', (version) => {
    const old = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${version}" })`;
    const { status, stderr } = spawnSync(process.execPath, ['--import', old, 'apps/cli/bin/seatlog.mjs', '--help'], {
      cwd: repository,
      encoding: 'utf8',
    });
    const oldest = JSON.parse(readText('package.json')).engines.node.replace('>=', '');
    expect(stderr).toContain(`Seatlog requires Node.js ${oldest} or later`);
    expect(oldest.split('.')[0]).toBe(readText('.nvmrc').trim());
    expect(status).toBe(1);
  });

  // With .nvmrc, the action would take an older minor version that the runner has cached.
  it.for(['tests', 'platforms'])('lets the workflow %s take its Node.js from package.json', (workflow) => {
    const files = readText(`.github/workflows/${workflow}.yml`).match(/(?<=node-version-file: )[\w.]+/g);
    expect(new Set(files)).toEqual(new Set(['package.json']));
  });

  it('installs the optional packages of this platform, also after an installation that has omitted them', () => {
    const root = folderOfTest();
    const packages = { 'node_modules/binary': { optional: true, os: [process.platform], cpu: [process.arch] } };
    writeFileSync(join(root, 'package-lock.json'), JSON.stringify({ packages }));
    mkdirSync(join(root, 'node_modules'));
    const isInstalledWith = (present: object): unknown => {
      writeFileSync(join(root, 'node_modules/.package-lock.json'), JSON.stringify({ packages: present }));
      return evaluate(`isInstalled(${JSON.stringify(root)})`);
    };
    expect([isInstalledWith({}), isInstalledWith(packages)]).toEqual([false, true]);
    expect(evaluate(`npmOptions('.')`)).toContain('--include=optional');
  });
});

describe('a copy of the repository', () => {
  const files = repositoryFiles();

  it('lists its files as .gitignore says, without git', () => {
    expect(files).toEqual(expect.arrayContaining(['.ci/run', 'README.md']));
    expect(files.filter((file) => /(^|\/)(dist|node_modules|\.git|\.cache)\//.test(file))).toEqual([]);
  });

  it('creates the mount points of the dev container before Docker does', () => {
    const text = readText('.devcontainer/devcontainer.json');
    const folders = text.match(/(?<=containerWorkspaceFolder\}\/)[^",]+/g);
    expect(text).toContain(`"initializeCommand": "mkdir -p ${folders?.join(' ')}`);
  });
});

describe('a shell that is set up for other work', () => {
  const adapted = (variables: object): unknown => evaluate(`forLocalServers(${JSON.stringify(variables)})`);

  it('keeps its proxy and its exceptions, and reaches loopback directly', () => {
    const proxy = { https_proxy: 'http://proxy.test' };
    const exceptions = '.corp.test,localhost,127.0.0.1,::1,[::1]';
    expect(adapted({ ...proxy, NO_PROXY: '.corp.test' })).toEqual({
      ...proxy,
      NO_PROXY: exceptions,
      no_proxy: exceptions,
    });
    expect(adapted({ ...proxy, no_proxy: '*' })).toEqual({ ...proxy, no_proxy: '*' });
  });

  it('keeps the variables of PostgreSQL only together with DATABASE_URL', () => {
    const variables = { PGSSLMODE: 'require', PGOPTIONS: '-c role=other', DATABASE_URL: 'postgres://db.test/shop' };
    expect(adapted(variables)).toEqual(variables);
    expect(adapted({ ...variables, DATABASE_URL: '' })).toEqual({ DATABASE_URL: '' });
  });
});
