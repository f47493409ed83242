import { type ChildProcess, spawn } from 'node:child_process';
import { join } from 'node:path';
import { repositoryRoot } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { onTestFinished, vi } from 'vitest';

export interface CommandExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export class Command {
  readonly #child: ChildProcess;
  #output = '';
  readonly exited: Promise<CommandExit>;

  /** A `detached` command leads a process group, as it does in a terminal. */
  constructor(file: string, parameters: readonly string[], { detached = false } = {}) {
    this.#child = spawn(process.execPath, [join(repositoryRoot, file), ...parameters], {
      detached,
      cwd: repositoryRoot,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      stream?.on('data', (chunk) => {
        this.#output += String(chunk);
      });
    }
    this.exited = new Promise((resolve, reject) => {
      this.#child.once('error', reject);
      this.#child.once('close', (code, signal) => resolve({ code, signal }));
    });
  }

  get pid(): number {
    return this.#child.pid ?? Number.NaN;
  }

  get output(): string {
    return this.#output;
  }

  get lastLine(): string {
    return this.#output.trimEnd().split('\n').at(-1) ?? '';
  }

  /** Parses the last line of the output. The error for invalid JSON contains the whole output. */
  parseResult(): unknown {
    try {
      return JSON.parse(this.lastLine);
    } catch (cause) {
      throw new Error(`the last line is not JSON:\n${this.#output}`, { cause });
    }
  }

  kill(signal: NodeJS.Signals): void {
    this.#child.kill(signal);
  }

  /**
   * Waits until the output contains `text`. Throws if the process ends before that or if the time is over. The error
   * contains the output.
   */
  async waitForOutput(text: string, timeoutMs: number): Promise<void> {
    const hasExited = this.exited.then(() => true);
    const timeout = AbortSignal.timeout(timeoutMs);
    while (!this.#output.includes(text)) {
      const hasEnded = await Promise.race([hasExited, new Promise<false>((resolve) => setTimeout(resolve, 50, false))]);
      if (this.#output.includes(text)) return;
      if (hasEnded || timeout.aborted) throw new Error(`the output does not contain "${text}":\n${this.#output}`);
    }
  }
}

/** Gives the commands of the current test their own run folders and machine lock. Returns the folder of both. */
export function isolateLab(): string {
  const folder = folderOfTest();
  vi.stubEnv('TMPDIR', folder).stubEnv('SEATLOG_LAB_DIR', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  return folder;
}

/** Runs a command until it ends. */
export async function runCommand(
  file: string,
  parameters: readonly string[],
): Promise<Command & { readonly code: number | null }> {
  const command = new Command(file, parameters);
  const { code } = await command.exited;
  return Object.assign(command, { code });
}
