// @module-tag long
import { execFileSync, spawnSync } from 'node:child_process';
import { chmodSync, chownSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { folderOfTest } from '../testing.ts';
import { distributionSources, installedWithoutRedis } from './apt-options.ts';
import { findOnPath } from './program-path.ts';
import { installHint, redisProgram } from './redis-program.ts';

describe('Redis program', () => {
  it('is found on the PATH, Redis before Valkey, and only if it is executable', () => {
    const folder = folderOfTest();
    const [one, two] = [join(folder, 'one'), join(folder, 'two')];
    for (const [directory, name, mode] of [
      [one, 'valkey-server', 0o755],
      [one, 'redis-server', 0o644],
      [two, 'redis-server', 0o755],
    ] as const) {
      mkdirSync(directory, { recursive: true });
      writeFileSync(join(directory, name), '');
      chmodSync(join(directory, name), mode);
    }
    const names = ['redis-server', 'valkey-server'];
    expect(findOnPath(names, `${one}:${two}`)).toBe(join(two, 'redis-server'));
    expect(findOnPath(names, `:${one}`)).toBe(join(one, 'valkey-server'));
    expect(findOnPath(names, '')).toBeUndefined();
  });

  function putOnPath(...scripts: readonly string[]): string[] {
    const folders = scripts.map(() => folderOfTest());
    vi.stubEnv('PATH', folders.join(':'));
    onTestFinished(() => void vi.unstubAllEnvs());
    return folders.map((folder, index) => {
      writeFileSync(join(folder, 'redis-server'), `#!/bin/sh\n${scripts[index]}\n`, { mode: 0o755 });
      return join(folder, 'redis-server');
    });
  }

  it('is not one that is too old or does not run', async () => {
    const [old, broken, usable] = putOnPath('echo Redis server v=5.0.14', 'exit 127', 'echo Redis server v=6.0.16');
    const messages: string[] = [];
    expect((await redisProgram((message) => messages.push(message))).command).toBe(usable);
    expect(messages).toEqual([
      `looking for another Redis, because ${old} is Redis 5.0.14, and the oldest supported version is 6.0`,
      `looking for another Redis, because ${broken} does not run`,
    ]);
  });

  it('is refused with the reason if there is no other', async () => {
    putOnPath('echo Redis server v=4.0.9');
    await expect(redisProgram()).rejects.toThrow(/is Redis 4\.0\.9.*Install Redis/s);
  });

  it('has installation instructions for each system', () => {
    expect(installHint('darwin')).toContain('brew install redis');
    expect(installHint('linux')).toContain('dnf install');
    expect(installHint('freebsd')).toContain('REDIS_URL');
  });

  it('is downloaded from the distribution without root access and without using the package lists of the system', {
    tags: ['long', 'debian'],
    timeout: 180_000,
  }, () => {
    const folder = folderOfTest();
    if (process.getuid?.() === 0) chownSync(folder, 65534, 65534);
    const script = `
        import { debianRedis } from ${JSON.stringify(join(import.meta.dirname, 'debian-redis.ts'))};
        console.log(JSON.stringify(await debianRedis(process.argv[1], console.error)));`;
    const { stdout, stderr } = spawnSync(
      process.execPath,
      ['--input-type=module', '-e', script, join(folder, 'cache')],
      { encoding: 'utf8', ...(process.getuid?.() === 0 ? { uid: 65534, gid: 65534 } : {}) },
    );
    expect(stderr).toContain('downloading Redis');
    const { command, libraryPath } = JSON.parse(stdout) as { command: string; libraryPath: string };
    expect(command.startsWith(folder)).toBe(true);
    const version = execFileSync(command, ['--version'], {
      encoding: 'utf8',
      env: { LD_LIBRARY_PATH: libraryPath },
    });
    expect(version).toMatch(/v=\d+\.\d+/);
    expect(existsSync(join(folder, 'cache', 'lists'))).toBe(false);
  });
});

it('apt-get sees the installed libraries, but neither Redis nor what depends on it', () => {
  const library = 'Package: libjemalloc2\nStatus: install ok installed\nVersion: 5.3.0-1\n';
  const status = [
    `${library}Depends: libc6\nDescription: a library\n Version: 2 of the text\n`,
    'Package: redis-tools\nStatus: install ok installed\nVersion: 6:8.2.0\n',
    'Package: cache-tools\nProvides: redis-tools\n',
    'Package: monitor\nDepends: redis-tools (>= 6:8)\n',
  ].join('\n');
  expect(installedWithoutRedis(status)).toBe(`${library}\nPackage: monitor\n`);
});

describe('package sources', () => {
  it('are those of the distribution from the system’s configuration, in both formats, without third parties', () => {
    const folder = folderOfTest();
    mkdirSync(join(folder, 'sources.list.d'));
    const write = (file: string, lines: readonly string[]): void => writeFileSync(join(folder, file), lines.join('\n'));
    write('sources.list', [
      '# deb http://old.example/debian bookworm main',
      'deb http://mirror.example/debian bookworm-updates main',
      'deb-src http://mirror.example/debian bookworm main',
    ]);
    write('sources.list.d/debian.sources', [
      'Types: deb',
      '# a comment',
      'URIs: http://mirror.example/debian',
      'Suites: bookworm bookworm-security',
      'Components: main contrib',
      'Signed-By: /usr/share/keyrings/debian.gpg',
      '',
      'Types: deb',
      'Enabled: no',
      'URIs: http://off.example/debian',
      'Suites: bookworm',
      'Components: main',
    ]);
    write('sources.list.d/third.list', ['deb [arch=amd64] https://vendor.example/apt vendor-bookworm main']);
    expect(distributionSources('bookworm', folder).trim().split('\n').toSorted()).toEqual([
      'deb [signed-by=/usr/share/keyrings/debian.gpg] http://mirror.example/debian bookworm main contrib',
      'deb [signed-by=/usr/share/keyrings/debian.gpg] http://mirror.example/debian bookworm-security main contrib',
      'deb http://mirror.example/debian bookworm-updates main',
    ]);
  });
});
