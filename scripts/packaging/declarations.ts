import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { root } from '../steps.ts';
import { entryPoints, isPrivate, sourceOf, withPrivateDependencies, type Workspace } from './workspaces.ts';

const SPECIFIER = /(?<=from |import\()['"]([^'"\n]+)['"]/g;

/** Writes declarations in the layout of the repository. */
export function emitDeclarations(workspaces: readonly Workspace[], folder: string): void {
  const specifiers = workspaces
    .flatMap(withPrivateDependencies)
    .flatMap(({ name, exports }) => Object.keys(exports).map((subpath) => path.join(name, subpath)));
  const config = {
    extends: path.join(root, 'tsconfig.base.json'),
    compilerOptions: {
      typeRoots: [path.join(root, 'node_modules', '@types')],
      declaration: true,
      emitDeclarationOnly: true,
      rootDir: root,
      outDir: folder,
      // The compiler emits nothing for files that it finds through node_modules.
      paths: Object.fromEntries(specifiers.map((specifier) => [specifier, [path.join(root, sourceOf(specifier))]])),
    },
    files: workspaces.flatMap(entryPoints).map((file) => path.join(root, file)),
  };
  fs.mkdirSync(folder, { recursive: true });
  fs.writeFileSync(path.join(folder, 'tsconfig.json'), JSON.stringify(config));
  const tsc = path.join(root, 'node_modules', '.bin', 'tsc');
  const { status, stdout, stderr } = spawnSync(tsc, ['-p', folder, '--singleThreaded'], {
    cwd: root,
    encoding: 'utf8',
  });
  if (status !== 0) throw new Error(`The packages do not compile:\n${stdout}${stderr}`);
}

/**
 * Copies the declarations that the entry points need, and turns imports of private workspaces into relative ones. They
 * count as CommonJS, and those for `import` only export them again, so that a class is one type in both formats.
 */
export function copyDeclarations(workspace: Workspace, from: string, to: string): void {
  const sources = new Set(entryPoints(workspace));
  for (const source of sources) {
    const file = source.replace(/\.ts$/, '.d.ts');
    const folder = path.dirname(source);
    const text = fs.readFileSync(path.join(from, file), 'utf8').replaceAll(SPECIFIER, (quoted, specifier: string) => {
      if (!specifier.startsWith('.') && !isPrivate(specifier)) return quoted;
      const imported = isPrivate(specifier) ? sourceOf(specifier) : path.join(folder, specifier);
      sources.add(imported);
      return `'./${path.relative(folder, imported).replace(/\.ts$/, '.js')}'`;
    });
    fs.mkdirSync(path.join(to, folder), { recursive: true });
    fs.writeFileSync(path.join(to, file), text);
  }
  fs.writeFileSync(path.join(to, 'package.json'), '{ "type": "commonjs" }\n');
  for (const source of entryPoints(workspace)) {
    const name = path.basename(source, '.ts');
    fs.writeFileSync(path.join(to, path.dirname(source), `${name}.d.mts`), `export * from './${name}.js';\n`);
  }
}
