/**
 * Downloads a private copy of Redis from the packages of Debian or Ubuntu. This needs no root access, installs nothing
 * and does not change the system's package lists: apt-get only downloads and uses separate state and cache
 * directories, and dpkg-deb unpacks. Libraries that are already installed are not downloaded.
 *
 * The copy is in `<folder>/<distribution>-<release>-<architecture>/` and can be deleted at any time.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseEnv, promisify } from 'node:util';
import { acquireLock } from '../folder-lock.ts';
import { LocalStackError } from '../local-stack-error.ts';
import { aptOptions, distributionSources, installedWithoutRedis } from './apt-options.ts';
import { findOnPath } from './program-path.ts';
import type { RedisProgram } from './redis-program.ts';
import { versionOf } from './redis-version.ts';

const run = promisify(execFile);

/** Also applies to waiting for another process that is downloading, possibly from a slow mirror. */
const DOWNLOAD_TIMEOUT_MS = 180_000;
const PACKAGES = ['redis-server', 'redis-tools'] as const;

export interface Distribution {
  readonly id: string;
  readonly release: string;
  readonly codename: string;
}

export function isDebianLike(): boolean {
  return (
    process.platform === 'linux' &&
    existsSync('/etc/debian_version') &&
    findOnPath(['apt-get'], process.env['PATH'] ?? '') !== undefined &&
    findOnPath(['dpkg-deb'], process.env['PATH'] ?? '') !== undefined
  );
}

export async function debianRedis(folder: string, onProgress: (message: string) => void): Promise<RedisProgram> {
  const distribution = thisDistribution();
  const name = `${distribution.id}-${distribution.release}-${process.arch}`;
  const copy = join(folder, name);
  const program = (): RedisProgram => ({
    command: join(copy, 'usr/bin/redis-server'),
    libraryPath: libraryFolders(copy).join(':'),
    origin: `package of ${distribution.id} ${distribution.release}, unpacked in ${copy}`,
  });
  // A copy stops working if the system loses a library that it had during the download.
  const runs = async (): Promise<boolean> => (await versionOf(program())) !== undefined;
  if (!(await runs())) {
    const lock = await acquireLock(join(folder, `${name}.lock`), DOWNLOAD_TIMEOUT_MS, 'the download of Redis');
    try {
      if (!(await runs())) await downloadCopy(copy, distribution, onProgress);
    } finally {
      lock.release();
    }
  }
  return program();
}

async function downloadCopy(
  copy: string,
  distribution: Distribution,
  onProgress: (message: string) => void,
): Promise<void> {
  onProgress(`downloading Redis from the packages of ${distribution.id} ${distribution.release} (once, about 13 MB)`);
  const work = `${copy}.fetch`;
  rmSync(work, { recursive: true, force: true });
  for (const part of ['lists/partial', 'archives/partial', 'unpacked']) {
    mkdirSync(join(work, part), { recursive: true });
  }
  writeFileSync(join(work, 'sources.list'), distributionSources(distribution.codename));
  try {
    writeFileSync(join(work, 'status'), installedWithoutRedis(readFileSync('/var/lib/dpkg/status', 'utf8')));
    await download(work);
    const archives = join(work, 'archives');
    for (const archive of readdirSync(archives).filter((file) => file.endsWith('.deb'))) {
      await run('dpkg-deb', ['-x', join(archives, archive), join(work, 'unpacked')]);
    }
    if (!existsSync(join(work, 'unpacked/usr/bin/redis-server'))) {
      throw new Error('the packages do not contain usr/bin/redis-server');
    }
    rmSync(copy, { recursive: true, force: true });
    renameSync(join(work, 'unpacked'), copy);
  } catch (cause) {
    const output = (cause as { stderr?: string }).stderr?.trim().split('\n').slice(-5).join('\n') ?? String(cause);
    throw new LocalStackError('REDIS_FETCH_FAILED', `Cannot download Redis: ${output}`, {
      hint: 'Check the network, install Redis (apt-get install redis-server), or set REDIS_URL.',
      cause,
    });
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

/**
 * An unreachable source makes the update fail. This is an error only if the packages cannot be downloaded afterwards.
 */
async function download(work: string): Promise<void> {
  const options = aptOptions(work);
  const environment = { env: { ...process.env, LC_ALL: 'C' }, timeout: DOWNLOAD_TIMEOUT_MS };
  const update = await run('apt-get', [...options, 'update'], environment).catch((error: unknown) => error);
  try {
    await run(
      'apt-get',
      [...options, '--yes', '--download-only', '--no-install-recommends', 'install', ...PACKAGES],
      environment,
    );
  } catch (error) {
    throw update instanceof Error ? update : error;
  }
}

function libraryFolders(copy: string): readonly string[] {
  return ['usr/lib', 'lib'].flatMap((base) => {
    const folder = join(copy, base);
    if (!existsSync(folder)) return [];
    const tuples = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    return [folder, ...tuples.map((entry) => join(folder, entry.name))];
  });
}

function thisDistribution(): Distribution {
  const fields = parseEnv(readFileSync('/etc/os-release', 'utf8'));
  // A derived distribution such as Linux Mint has a codename of its own, but gets Redis from the sources of its base.
  const codename = fields['UBUNTU_CODENAME'] ?? fields['DEBIAN_CODENAME'] ?? fields['VERSION_CODENAME'] ?? '';
  return { id: fields['ID'] ?? 'debian', release: fields['VERSION_ID'] ?? codename, codename };
}
