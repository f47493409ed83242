import { execFile } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repositoryRoot } from '@seatlog/local-stack';

export function runIn(cwd: string, program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
  // `npm test` sets variables that would make npm install into the repository, and Seatlog resolve paths against it.
  // Nx sets one that would colour the output.
  const inherited = { ...process.env, npm_config_local_prefix: undefined, INIT_CWD: undefined, FORCE_COLOR: undefined };
  return promisify(execFile)(program, args, { cwd, env: { ...inherited, ...env } });
}

/** Returns the paths of the libraries' tarballs. `npm test` packs them once. Without it, they are packed into `folder`. */
export async function packedLibraries(folder: string): Promise<string[]> {
  const packed = process.env['TEST_TARBALLS'];
  if (packed !== undefined) return readdirSync(packed).map((file) => join(packed, file));
  const { stdout } = await runIn(repositoryRoot, 'npm', ['run', '--silent', 'pack', '--', folder]);
  return stdout.trim().split('\n');
}

/** Third-party packages get the versions in the repository's lock file, so that a new release cannot fail a test. */
export function lockAsRepository(project: string): void {
  const locked = Object.entries(JSON.parse(readFileSync(join(repositoryRoot, 'package-lock.json'), 'utf8')).packages);
  const packages = Object.fromEntries(locked.filter(([location]) => /^node_modules\/(?!@seatlog)/.test(location)));
  writeFileSync(join(project, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages }));
}

export async function install(project: string, tarballs: readonly string[], dependencies = {}): Promise<void> {
  lockAsRepository(project);
  writeFileSync(join(project, 'package.json'), JSON.stringify({ type: 'module', dependencies }));
  await runIn(project, 'npm', ['install', '--prefer-offline', '--ignore-scripts', '--no-audit', ...tarballs]);
}
