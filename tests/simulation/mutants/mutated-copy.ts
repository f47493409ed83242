// Copies the libraries that a simulation consists of, and applies one mutant. The copy is in the cache directory of
// the repository, so that external packages resolve as usual.
import fs from 'node:fs';
import path from 'node:path';
import { libraryPath } from '../libraries.ts';
import type { Mutant } from './mutants.ts';

const repository = path.resolve(import.meta.dirname, '..', '..', '..');
/** Projects that import one another. Their other imports resolve to the originals. */
const COPIED_PROJECTS = [...fs.globSync('libs/broker/*', { cwd: repository }), 'libs/kafka/client'];

export class MutatedCopy implements Disposable {
  readonly folder: string;
  readonly library: string;

  constructor(mutant: Mutant) {
    this.folder = path.join(repository, '.cache', 'mutants', `${mutant.id}-${process.pid}`);
    this.library = libraryPath(mutant.simulation ?? 'nodes', this.folder);
    fs.rmSync(this.folder, { recursive: true, force: true });
    const scope = path.join(this.folder, 'node_modules', '@seatlog');
    fs.mkdirSync(scope, { recursive: true });
    for (const name of COPIED_PROJECTS) {
      const target = path.join(this.folder, name);
      const isSource = (file: string): boolean => !file.includes('node_modules');
      fs.cpSync(path.join(repository, name), target, { recursive: true, filter: isSource });
      const manifest = JSON.parse(fs.readFileSync(path.join(target, 'package.json'), 'utf8')) as { name: string };
      fs.symlinkSync(target, path.join(scope, path.basename(manifest.name)), 'dir');
    }
    const edited = path.join(this.folder, mutant.file);
    fs.writeFileSync(edited, applyMutant(mutant, fs.readFileSync(edited, 'utf8')));
  }

  [Symbol.dispose](): void {
    fs.rmSync(this.folder, { recursive: true, force: true });
  }
}

/**
 * Throws if the code to replace does not occur exactly once. The mutant must then be adapted to the changed source.
 */
export function applyMutant({ id, file, find, replace }: Mutant, source: string): string {
  const times = source.split(find).length - 1;
  if (times !== 1)
    throw new Error(
      `Mutant ${id} does not match the source. Its code occurs ${times} times in ${file}, expected once:\n${find}`,
    );
  return source.replace(find, () => replace);
}
