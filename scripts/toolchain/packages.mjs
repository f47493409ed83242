// ensurePackages(root) runs `npm ci` if node_modules does not match package-lock.json. If several commands start
// at the same time, one of them installs the packages and the others wait.
import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { withLock } from './lock.mjs';

/**
 * Returns the options for an installation. They override what a calling npm passes in the environment, such as `--global`,
 * and the user's `omit`: the binaries of PostgreSQL and the build tools are optional packages.
 */
export function npmOptions(folder) {
  const location = ['--no-global', '--location=project', '--no-dry-run', `--prefix=${folder}`];
  const included = ['--include=dev', '--include=optional', '--include=peer'];
  return [...location, ...included, '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
}

export function ensurePackages(root) {
  if (isInstalled(root)) return;
  withLock(path.join(root, '.cache', 'toolchain', 'packages.lock'), () => {
    if (isInstalled(root)) return;
    process.stderr.write('Installing packages ...\n');
    execFileSync('npm', ['ci', ...npmOptions(root)], {
      cwd: root,
      stdio: ['ignore', 'ignore', 'inherit'],
      env: { ...process.env, PATH: `${path.dirname(process.execPath)}${path.delimiter}${process.env.PATH ?? ''}` },
    });
  });
}

/** npm lists the installed packages in node_modules/.package-lock.json, and writes this file at the end. */
export function isInstalled(root) {
  const installedLock = path.join(root, 'node_modules', '.package-lock.json');
  if (!fs.existsSync(installedLock)) return false;
  const wanted = packagesOf(path.join(root, 'package-lock.json'));
  const present = packagesOf(installedLock);
  // The user has installed with `omit=optional`.
  if (hasNativePackage(wanted) && !hasNativePackage(present)) return false;
  return Object.entries(wanted).every(([location, entry]) => {
    if (!location.includes('node_modules/')) return true;
    const found = present[location];
    // npm omits optional packages for other platforms.
    if (found === undefined) return entry.optional === true || entry.devOptional === true || entry.peer === true;
    return found.version === entry.version && found.resolved === entry.resolved;
  });
}

function hasNativePackage(packages) {
  return Object.values(packages).some(
    ({ optional, os, cpu }) => optional && os?.includes(process.platform) && cpu?.includes(process.arch),
  );
}

function packagesOf(file) {
  return JSON.parse(fs.readFileSync(file, 'utf8')).packages;
}
