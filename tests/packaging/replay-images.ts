/**
 * Executes the stages of a Dockerfile without a container engine. Each stage is a folder that stands for the root of
 * its file system. The Node.js, npm and shell of this machine stand for the base image, and there is only one user.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, cpSync, mkdirSync, openSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { default as dockerignore } from '@balena/dockerignore';
import { CommandError } from '@seatlog/local-stack';
import { type Copy, Dockerfile, parseCopy } from '../repository/dockerfile.ts';
import type { LocalImage } from './local-compose.ts';

export interface ReplayOptions {
  /** The build context. */
  readonly context: string;
  /** Relative to the context. */
  readonly dockerfile: string;
  /** Must be outside the repository, or Node.js would find a missing package in the repository's node_modules. */
  readonly folder: string;
  readonly signal: AbortSignal;
  readonly print: (line: string) => void;
}

interface StageState {
  readonly root: string;
  workdir: string;
  readonly environment: Record<string, string>;
}

const WITHOUT_EFFECT_ON_FILES: ReadonlySet<string> = new Set(['CMD', 'EXPOSE', 'LABEL', 'USER']);
const COPY_OPTIONS = { recursive: true, verbatimSymlinks: true } as const;
const LOG_TAIL_LINES = 30;

export class ImageReplay {
  readonly #options: ReplayOptions;
  readonly #dockerfile: Dockerfile;
  readonly #stages = new Map<string, StageState>();
  readonly #context: string;

  constructor(options: ReplayOptions) {
    const { context, dockerfile, folder } = options;
    this.#options = options;
    this.#dockerfile = new Dockerfile(readFileSync(path.join(context, dockerfile), 'utf8'));
    this.#context = path.join(folder, 'context');
    copyContext(context, this.#context);
  }

  /** Executes the stage and those that it needs, each once. */
  async build(target: string): Promise<LocalImage> {
    const { root, workdir, environment } = await this.#stage(target);
    return {
      workingDirectory: path.join(root, workdir),
      environment,
      command: this.#dockerfile.defaultCommand(target),
    };
  }

  async #stage(name: string): Promise<StageState> {
    const finished = this.#stages.get(name);
    if (finished !== undefined) return finished;
    const stage = this.#dockerfile.stages.get(name);
    if (stage === undefined) throw new CommandError(`The Dockerfile has no stage ${name}`);
    const base = this.#dockerfile.stages.has(stage.base) ? await this.#stage(stage.base) : undefined;
    const root = path.join(this.#options.folder, 'stages', name);
    mkdirSync(root, { recursive: true });
    if (base !== undefined) cpSync(base.root, root, COPY_OPTIONS);
    const state = { root, workdir: base?.workdir ?? '/', environment: { ...base?.environment } };
    for (const [keyword, rest] of stage.instructions) await this.#execute(state, keyword, rest);
    this.#stages.set(name, state);
    this.#options.print(`  ✓ stage ${name}`);
    return state;
  }

  async #execute(state: StageState, keyword: string, rest: string): Promise<void> {
    if (keyword === 'WORKDIR') {
      state.workdir = path.posix.resolve(state.workdir, rest);
      mkdirSync(path.join(state.root, state.workdir), { recursive: true });
    } else if (keyword === 'ENV' && /^\w+=[^\s"'$]*$/.test(rest)) {
      state.environment[rest.slice(0, rest.indexOf('='))] = rest.slice(rest.indexOf('=') + 1);
    } else if (keyword === 'COPY') await this.#copy(state, parseCopy(rest));
    else if (keyword === 'RUN') await this.#run(state, rest);
    else if (!WITHOUT_EFFECT_ON_FILES.has(keyword)) throw new CommandError(`Cannot replay ${keyword} ${rest}`);
  }

  async #copy({ root, workdir }: StageState, { from, sources, target }: Copy): Promise<void> {
    const origin = from === null ? this.#context : (await this.#stage(from)).root;
    const destination = path.join(root, path.posix.resolve(workdir, target));
    for (const source of sources.map((one) => path.join(origin, one))) {
      const isFileIntoFolder = !statSync(source).isDirectory() && /(^\.|\/)$/.test(target);
      cpSync(source, isFileIntoFolder ? path.join(destination, path.basename(source)) : destination, COPY_OPTIONS);
    }
  }

  async #run({ root, workdir, environment }: StageState, command: string): Promise<void> {
    // This machine does not have the image's users. Absolute paths must stay inside the stage.
    const local = command
      .replace(/^install --directory( --(owner|group)=\S+)*/, 'mkdir -p')
      .replaceAll(/(?<=^|[\s=<>])\//g, '"$STAGE_ROOT"/');
    // A new container has nothing in npm's cache. Other commands use this machine's cache, which only saves time.
    const cache = command.includes('--offline')
      ? { npm_config_cache: path.join(this.#options.folder, 'empty-cache') }
      : { npm_config_prefer_offline: 'true' };
    const logFile = path.join(this.#options.folder, 'build.log');
    const log = openSync(logFile, 'w');
    const shell = spawn('/bin/sh', ['-c', local], {
      cwd: path.join(root, workdir),
      env: { ...buildEnvironment(), ...cache, ...environment, STAGE_ROOT: root },
      stdio: ['ignore', log, log],
      signal: this.#options.signal,
    });
    closeSync(log);
    const [code] = (await once(shell, 'exit')) as [number | null];
    if (code === 0) return;
    const tail = readFileSync(logFile, 'utf8').trimEnd().split('\n').slice(-LOG_TAIL_LINES).join('\n');
    throw new CommandError(`RUN ${command} failed:\n${tail}`);
  }
}

/** Copies what `.dockerignore` lets through. A pattern can include a file of an excluded folder. */
function copyContext(context: string, target: string): void {
  const patterns = readFileSync(path.join(context, '.dockerignore'), 'utf8');
  const ignore = dockerignore.default().add(patterns);
  const included = patterns.split('\n').flatMap((line) => (line.startsWith('!') ? [line.slice(1).split('/')] : []));
  const mayContainIncluded = (file: string): boolean => {
    const depth = file.split('/').length;
    return included.some((parts) => parts.length > depth && path.matchesGlob(file, parts.slice(0, depth).join('/')));
  };
  const filter = (source: string): boolean => {
    const file = path.relative(context, source);
    return file === '' || !ignore.ignores(file) || (mayContainIncluded(file) && statSync(source).isDirectory());
  };
  cpSync(context, target, { ...COPY_OPTIONS, filter });
}

/** Keeps what npm needs to reach its registry, but nothing that points into the repository. */
function buildEnvironment(): NodeJS.ProcessEnv {
  const needed = /^(HOME|TMPDIR|NODE_EXTRA_CA_CERTS|(https?|no)_proxy|npm_config_(registry|cache|cafile|userconfig))$/i;
  const folders = (process.env['PATH'] ?? '').split(path.delimiter).filter((one) => !one.endsWith('node_modules/.bin'));
  return {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => needed.test(name))),
    PATH: [path.dirname(process.execPath), ...folders].join(path.delimiter),
  };
}
