import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const MAX_ERROR_CHARACTERS = 4000;

export class ScriptProcess {
  readonly #process: ChildProcess;
  readonly #ended: Promise<number | null>;
  #errors = '';

  /** Calls `onLine` for each line of JSON with a type, because clients also print warnings. */
  constructor(script: string, options: unknown, onLine: (line: unknown) => void) {
    const child = spawn(process.execPath, [pathOf(script), JSON.stringify(options)], {
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    this.#process = child;
    this.#ended = new Promise((resolve) => {
      child.once('close', resolve);
    });
    createInterface({ input: child.stdout }).on('line', (text) => {
      if (text.startsWith('{"type"')) onLine(JSON.parse(text));
    });
    child.stderr.on('data', (chunk: Buffer) => {
      this.#errors = `${this.#errors}${chunk.toString()}`.slice(-MAX_ERROR_CHARACTERS);
    });
  }

  get ended(): Promise<number | null> {
    return this.#ended;
  }

  get errors(): string {
    return this.#errors;
  }

  async leave(): Promise<number | null> {
    this.#process.kill('SIGTERM');
    return await this.#ended;
  }

  async crash(): Promise<void> {
    this.#process.kill('SIGKILL');
    await this.#ended;
  }
}

export function pathOf(script: string): string {
  return fileURLToPath(new URL(`./clients/${script}`, import.meta.url));
}

/** For scripts. Reads the options, and exits when the parent process has ended. */
export function readScriptOptions(): unknown {
  process.stdin.on('end', () => process.exit(1)).resume();
  return JSON.parse(process.argv[2] ?? '');
}
