/**
 * Bundles programs for development, with source maps. Loading a service's thousands of files takes seconds, and so does
 * bundling them. The packages of others are therefore bundled once, and an edit bundles only the sources of the checkout.
 */
import { hash } from 'node:crypto';
import fs from 'node:fs';
import { isBuiltin } from 'node:module';
import path from 'node:path';
import { print } from '@seatlog/local-stack';
import { errorMessage } from '@seatlog/runtime';
import { build, type Plugin } from 'rolldown';
import { copySwaggerUi, keepLocations, programOptions, THREADS } from '../packaging/program-bundles.ts';
import { root } from '../steps.ts';

const FOLDER = path.join(root, '.cache', 'dev');
const PACKAGES = path.join(FOLDER, 'packages');
const PACKAGE_LIST = path.join(PACKAGES, 'list.json');

export const bundleOf = (program: string): string => path.join(FOLDER, program, 'main.js');
const entryOf = (packageFile: string): string => hash('sha256', packageFile).slice(0, 16);

export class Bundler {
  /** By program: the files of its last build. A program whose build has failed has no entry. */
  readonly #sources = new Map<string, readonly string[]>();
  /** The files of packages that the sources import. */
  readonly #packages = new Set<string>();

  isAffected(program: string, files: readonly string[]): boolean {
    const sources = this.#sources.get(program);
    if (sources === undefined) return true;
    // No module imports a Lua script. The library around its folder reads it.
    const paths = files.map((file) => (file.endsWith('.lua') ? file.replace(/(?<=\/src\/)(?!.*\/src\/).*/, '') : file));
    return sources.some((source) => paths.some((changed) => source.startsWith(changed)));
  }

  /** Returns the programs that it has built, and prints the errors of the others. */
  async build(programs: readonly string[]): Promise<readonly string[]> {
    const errors = new Set<string>();
    for (const program of programs) {
      this.#sources.delete(program);
      await this.#buildProgram(program).catch((error: unknown) => errors.add(errorMessage(error)));
    }
    await this.#buildPackages().catch((error: unknown) => {
      errors.add(errorMessage(error));
      this.#packages.clear();
      for (const program of programs) this.#sources.delete(program);
    });
    for (const error of errors) print(`  ✗ ${error}`);
    return programs.filter((program) => this.#sources.has(program));
  }

  async #buildProgram(program: string): Promise<void> {
    const dir = path.join(FOLDER, program);
    let sources: string[] = [];
    const listSources: Plugin = {
      name: 'list-sources',
      buildEnd() {
        sources = [...this.getModuleIds()];
      },
    };
    await build({
      ...programOptions,
      input: { main: `./apps/${program}/src/main.ts`, ...THREADS[program] },
      plugins: [keepLocations(dir), linkPackages(this.#packages), listSources],
      // A debugger can stop only at code that is there.
      treeshake: false,
      output: { dir, chunkFileNames: '[name].js', keepNames: true, minify: false, sourcemap: true },
    });
    this.#sources.set(program, sources);
  }

  /** Does nothing unless the lock file has changed, or the sources import a further package. */
  async #buildPackages(): Promise<void> {
    const lock = hash('sha256', root + fs.readFileSync(path.join(root, 'package-lock.json'), 'utf8'));
    const lists = fs.existsSync(PACKAGE_LIST) ? fs.readFileSync(PACKAGE_LIST, 'utf8') : '{}';
    const bundled = new Set((JSON.parse(lists) as Record<string, string[]>)[lock]);
    if (this.#packages.isSubsetOf(bundled)) return;
    const files = [...bundled.union(this.#packages)];
    await build({
      ...programOptions,
      input: Object.fromEntries(files.map((file) => [entryOf(file), `\0entry:${file}.mjs`])),
      plugins: [exportWholePackages, copySwaggerUi],
      // Running processes may still load the files of the last build, unless the packages were installed again.
      output: {
        dir: PACKAGES,
        cleanDir: bundled.size === 0,
        keepNames: true,
        comments: false,
        strictExecutionOrder: true,
      },
    });
    fs.writeFileSync(PACKAGE_LIST, JSON.stringify({ [lock]: files }));
  }
}

/** The bundle of a package exports one object with all of its exports, because those of CommonJS have no static names. */
const exportWholePackages: Plugin = {
  name: 'export-whole-packages',
  resolveId: { filter: { id: /^\Wentry:/ }, handler: (id) => id },
  load: {
    filter: { id: /^\Wentry:/ },
    handler: (id) => `export * as all from ${JSON.stringify(id.slice('\0entry:'.length, -'.mjs'.length))};`,
  },
};

/** Replaces each imported package by a module that exports the members of that object, and adds its file to `found`. */
function linkPackages(found: Set<string>): Plugin {
  return {
    name: 'link-packages',
    resolveId: {
      filter: { id: /^(?!node:|@seatlog\/|@oxc-project\/)[@a-z]/ },
      async handler(specifier, importer) {
        if (specifier.startsWith('members:')) return `\0${specifier}`;
        if (specifier.startsWith('bundle:'))
          return { id: path.join(PACKAGES, `${specifier.split(':')[1]}.js`), external: 'absolute' };
        const resolved = isBuiltin(specifier) ? null : await this.resolve(specifier, importer);
        if (resolved === null || !resolved.id.includes('/node_modules/')) return resolved;
        found.add(resolved.id);
        return `\0package:${entryOf(resolved.id)}`;
      },
    },
    load: {
      filter: { id: /^\W(package|members):/ },
      handler(id) {
        const [kind, entry] = id.slice(1).split(':');
        const all = `require('bundle:${entry}').all`;
        // Rolldown looks up the exports of a CommonJS module when the program runs.
        return kind === 'members'
          ? `module.exports = ${all};`
          : `export * from 'members:${entry}'; export default ${all}.default;`;
      },
    },
  };
}
