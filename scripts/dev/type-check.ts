import { execFile } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { print } from '@seatlog/local-stack';
import { root, toolPath } from '../steps.ts';

/**
 * Prints the type errors of apps and of everything that they import. Unlike `tsc --watch`, it runs only on request, so
 * that it takes no CPU time from a restart, and no memory between edits.
 */
export class TypeCheck {
  readonly #projects: readonly string[];
  readonly #signal: AbortSignal;
  #isQueued = false;
  #latest: Promise<void> = Promise.resolve();
  #lastErrors: string | null = null;

  constructor(apps: readonly string[], signal: AbortSignal) {
    const programs = apps.filter((app) => app !== 'web');
    const entries = programs.map((program) => `apps/${program}/src/main.ts`);
    this.#projects = [
      ...(programs.length > 0 ? [writeProject(programs.length > 1 ? 'services' : programs.join(), '.', entries)] : []),
      ...(apps.includes('web') ? [writeProject('web', 'apps/web', ['apps/web/src'])] : []),
    ];
    this.#signal = signal;
  }

  /** Starts a check in the background, after the one that is running. */
  request(): void {
    if (this.#isQueued || this.#projects.length === 0) return;
    this.#isQueued = true;
    this.#latest = this.#latest.then(() => this.#check());
  }

  async #check(): Promise<void> {
    this.#isQueued = false;
    let errors = '';
    for (const project of this.#projects) errors += await errorsOf(project, this.#signal);
    if (this.#signal.aborted || this.#isQueued) return;
    if (errors !== '') print(`  ✗ Type errors:\n${errors}`);
    else if (this.#lastErrors !== '') print('  ✓ no type errors');
    this.#lastErrors = errors;
  }
}

function writeProject(name: string, base: string, sources: readonly string[]): string {
  const file = path.join(root, '.cache', 'dev', 'types', `${name}.json`);
  const project = {
    extends: path.join(root, base, 'tsconfig.json'),
    compilerOptions: { incremental: true },
    include: sources.map((source) => path.join(root, source)),
    exclude: [path.join(root, '**/*.test.ts')],
  };
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, JSON.stringify(project));
  return file;
}

function errorsOf(project: string, signal: AbortSignal): Promise<string> {
  const command = ['-n', '19', toolPath('tsc'), '-p', project, '--singleThreaded'];
  return new Promise((resolve) => {
    execFile('nice', command, { cwd: root, signal }, (error, stdout) =>
      resolve(error === null ? '' : stdout || error.message),
    );
  });
}
