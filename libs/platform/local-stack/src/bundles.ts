/**
 * The bundles of a checkout. A program starts from its bundle with a quarter of the CPU time, because Node.js otherwise
 * resolves, reads and compiles hundreds of files. The name of their folder is a hash of the state of all sources, so
 * after any change, no outdated bundle is found.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './repository.ts';

/** What the apps and the bundles are built from. */
const INPUTS = ['apps', 'libs', 'load-tests', 'scripts', 'package.json', 'package-lock.json', 'tsconfig.base.json'];
const IGNORED = /^(node_modules|dist|results|\..*|.*\.(md|test\.tsx?))$/;
/** No bundle contains the experiments, and the lab writes its kept runs and their reports there. */
const EXPERIMENTS = 'load-tests/experiments';
/** A demo that is running may still load parts of an older bundle. */
const KEPT_BUNDLES = 5;

const parentOf = (root: string): string => join(root, '.cache', 'bundles');

/** Returns the folder for the bundles of the current sources, whether or not they are built. */
export function bundleFolder(root = repositoryRoot): string {
  const hash = createHash('sha256');
  const add = (path: string): void => {
    if (path === EXPERIMENTS) return;
    const stats = statSync(join(root, path), { throwIfNoEntry: false });
    if (stats?.isDirectory() === true) {
      for (const name of readdirSync(join(root, path)).toSorted()) if (!IGNORED.test(name)) add(`${path}/${name}`);
    }
    // The change time also reveals a tool that restores the modification time.
    else hash.update(`${path} ${stats?.size} ${stats?.ctimeMs}\n`);
  };
  INPUTS.forEach(add);
  return join(parentOf(root), hash.digest('hex').slice(0, 16));
}

/** Returns null unless the current sources have bundles. */
export function currentBundles(root = repositoryRoot): string | null {
  if (!existsSync(parentOf(root))) return null;
  const folder = bundleFolder(root);
  return existsSync(folder) ? folder : null;
}

export function removeOldBundles(root = repositoryRoot): void {
  const folders = readdirSync(parentOf(root)).map((name) => join(parentOf(root), name));
  const timeOf = (folder: string): number => statSync(folder, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  for (const folder of folders.toSorted((a, b) => timeOf(b) - timeOf(a)).slice(KEPT_BUNDLES))
    rmSync(folder, { recursive: true, force: true });
}
