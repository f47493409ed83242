// A temporary repository with the real rule files, for tests that plant violations and run the checks on them.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import os from 'node:os';
import path from 'node:path';

const repository = path.resolve(import.meta.dirname, '..', '..');
const ruleFiles = ['.dependency-cruiser.mjs', '.oxlintrc.json', 'tsconfig.base.json', 'tsconfig.json'];

export interface ToolResult {
  readonly exitCode: number;
  readonly output: string;
}

export interface PlantedProject {
  /** Path from the root, such as `libs/kafka/protocol`. */
  readonly folder: string;
  /** Package name without `@seatlog/`. */
  readonly name: string;
  readonly group: string;
  /** Package names without `@seatlog/`. */
  readonly dependencies?: readonly string[];
}

export class PlantedRepository implements Disposable {
  readonly #root = fs.mkdtempSync(path.join(os.tmpdir(), 'seatlog-planted-'));

  constructor(projects: readonly PlantedProject[]) {
    for (const file of ruleFiles) fs.copyFileSync(path.join(repository, file), path.join(this.#root, file));
    const workspaces = projects.map(({ folder }) => folder);
    this.#write('package.json', JSON.stringify({ name: 'planted', private: true, type: 'module', workspaces }));
    fs.mkdirSync(path.join(this.#root, 'node_modules', '@seatlog'), { recursive: true });
    for (const folder of ['@types', 'undici-types']) this.#link(folder);
    for (const folder of ['libs', 'apps']) fs.mkdirSync(path.join(this.#root, folder), { recursive: true });
    for (const project of projects) this.#addProject(project);
  }

  plant(file: string, source: string): this {
    this.#write(file, source);
    return this;
  }

  checkImports(): ToolResult {
    return this.#run('depcruise', ['--config', '.dependency-cruiser.mjs', 'libs', 'apps']);
  }

  /** Prints one line per finding. */
  lint(): ToolResult {
    return this.#run('oxlint', ['--quiet', '--format=unix', '.']);
  }

  [Symbol.dispose](): void {
    fs.rmSync(this.#root, { recursive: true, force: true });
  }

  #addProject({ folder, name, group, dependencies = [] }: PlantedProject): void {
    const manifest = {
      name: `@seatlog/${name}`,
      type: 'module',
      exports: { '.': './src/index.ts', './topics': './src/topics.ts', './embedded': './src/embedded.ts' },
      nx: { tags: [`group:${group}`] },
      dependencies: Object.fromEntries(dependencies.map((dependency) => [`@seatlog/${dependency}`, '*'])),
    };
    this.#write(`${folder}/package.json`, JSON.stringify(manifest));
    this.#write(`${folder}/src/index.ts`, 'export const value = 1;\n');
    fs.symlinkSync(path.join(this.#root, folder), path.join(this.#root, 'node_modules', manifest.name));
  }

  #write(file: string, text: string): void {
    const target = path.join(this.#root, file);
    fs.mkdirSync(path.dirname(target), { recursive: true });
    fs.writeFileSync(target, text);
  }

  #link(folder: string): void {
    const source = path.join(repository, 'node_modules', folder);
    if (fs.existsSync(source)) fs.symlinkSync(source, path.join(this.#root, 'node_modules', folder));
  }

  #run(tool: string, parameters: readonly string[]): ToolResult {
    const result = spawnSync(path.join(repository, 'node_modules', '.bin', tool), [...parameters], {
      cwd: this.#root,
      encoding: 'utf8',
      // Nx sets FORCE_COLOR, which overrides NO_COLOR.
      env: { ...process.env, FORCE_COLOR: undefined, NO_COLOR: '1' },
    });
    return { exitCode: result.status ?? -1, output: result.stdout + result.stderr };
  }
}
