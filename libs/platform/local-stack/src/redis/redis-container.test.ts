import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { folderOfTest } from '../testing.ts';
import { REDIS_IMAGE, RedisContainers } from './redis-container.ts';

/** Puts scripts in the place of the engines' clients. They record their arguments. */
function engines(scripts: Record<string, string>) {
  const folder = folderOfTest();
  for (const [name, script] of Object.entries(scripts)) {
    writeFileSync(join(folder, name), `#!/bin/sh\necho "${name} $*" >> "${folder}/calls"\n${script}\n`, {
      mode: 0o755,
    });
  }
  const calls = () => readFileSync(join(folder, 'calls'), 'utf8').trim().split('\n');
  return { find: () => RedisContainers.find({ PATH: folder }, () => {}), calls };
}

const server = { args: ['--port', '7000'], folder: '/data/redis', passwordFile: '/data/password', port: 7000 };

describe('Redis in a container', () => {
  it('is published on loopback only, writes files as this user, and gets signals through the engine', async () => {
    const { find, calls } = engines({ docker: '[ "$1" != image ]' });
    const { args = [], sendSignal } = (await find())?.server(server) ?? {};
    expect(args).toEqual(
      expect.arrayContaining(['--publish=127.0.0.1:7000:7000', `--user=${process.getuid?.()}:${process.getgid?.()}`]),
    );
    expect(args).toContain('--volume=/data/password:/data/password:ro');
    expect(args.slice(-3)).toEqual([REDIS_IMAGE, '--port', '7000']);
    expect(sendSignal?.('SIGSTOP')).toBe(true);
    const name = args.find((argument) => argument.startsWith('--name='))?.slice('--name='.length);
    expect(calls().slice(-2)).toEqual([`docker pull --quiet ${REDIS_IMAGE}`, `docker kill --signal=SIGSTOP ${name}`]);
  });

  it('uses rootless Podman if Docker does not respond', async () => {
    const containers = await engines({ docker: 'exit 1', podman: 'echo "    rootless: true"' }).find();
    expect(containers?.engine).toMatch(/podman$/);
    expect(containers?.server(server).args.join(' ')).not.toContain('--user');
  });

  it('is not available without an engine, and names the cause of a failed pull', async () => {
    expect(await engines({ docker: 'exit 1' }).find()).toBeUndefined();
    const offline = engines({ docker: '[ "$1" = info ] || { echo no route >&2; exit 1; }' });
    await expect(offline.find()).rejects.toThrow('no route');
  });
});
