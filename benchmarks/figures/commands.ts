/** Runs each command once, however many blocks need its output. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { fingerprint } from '@seatlog/load-tests';
import { repositoryRoot } from '@seatlog/local-stack';

export const OUTPUTS = path.join(repositoryRoot, '.cache', 'figures', String(fingerprint().commit));

export interface Output<Report> {
  readonly text: string;
  /** The last line. */
  readonly report: Report;
}

export class Commands {
  readonly #folder: string | null;
  readonly #outputs = new Map<string, string>();

  /** With a folder, the outputs are also kept there. */
  constructor(folder: string | null) {
    this.#folder = folder;
  }

  /** Like `npm run bench -- ARGS`. */
  bench<Report>(args: string): Output<Report> {
    return this.#run(args.replace(/^\S+/, 'benchmarks/$&.ts'));
  }

  /** Like `seatlog ARGS`. Throws if an audit or a drill finds anything. */
  seatlog<Report>(args: string): Output<Report> {
    return this.#run(`apps/cli/bin/seatlog.mjs ${args}`);
  }

  #run<Report>(command: string): Output<Report> {
    const key = command.replaceAll(/\W+/g, '-');
    const output = this.#outputs.get(key) ?? this.#readOrExecute(command, key);
    this.#outputs.set(key, output);
    const lines = output.trimEnd().split('\n');
    return { text: lines.slice(0, -1).join('\n'), report: JSON.parse(lines.at(-1) ?? '') as Report };
  }

  #readOrExecute(command: string, key: string): string {
    const file = this.#folder === null ? null : path.join(this.#folder, key);
    if (file !== null && existsSync(file)) return readFileSync(file, 'utf8');
    console.error(`— ${command}`);
    const { status, stdout } = spawnSync(
      process.execPath,
      ['--disable-warning=ExperimentalWarning', ...command.split(' ')],
      {
        cwd: repositoryRoot,
        encoding: 'utf8',
        maxBuffer: Infinity,
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    if (status !== 0) throw new Error(`${command} failed:\n${stdout}`);
    if (file !== null) {
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, stdout);
    }
    return stdout;
  }
}
