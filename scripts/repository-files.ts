import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import ignore from 'ignore';
import { root } from './steps.ts';

/**
 * Returns the relative paths of all files that the root's .gitignore does not exclude. It does not ask git, because a copy
 * from a ZIP file is not a git repository.
 */
export function repositoryFiles(): string[] {
  const rules = ignore()
    .add(readFileSync(path.join(root, '.gitignore'), 'utf8'))
    .add('.git');
  const filesIn = (folder: string): string[] =>
    readdirSync(path.join(root, folder), { withFileTypes: true }).flatMap((entry) => {
      const name = folder + entry.name;
      if (entry.isDirectory()) return rules.ignores(`${name}/`) ? [] : filesIn(`${name}/`);
      return entry.isFile() && !rules.ignores(name) ? name : [];
    });
  return filesIn('').sort();
}
