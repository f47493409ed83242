import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync } from 'node:fs';
import path from 'node:path';
import { demoFolders, FileTail, formatLogEntry, parseLogLine } from '@seatlog/demo';
import {
  announceRestart,
  endProcess,
  isAlive,
  overridesOf,
  print,
  programFile,
  type ProgramOverride,
  runningProcess,
  setOverrides,
  until,
} from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import { readRunningStack, type RunningStack } from '@seatlog/ticketing-stack';
import { root } from '../steps.ts';
import { bundleOf } from './bundler.ts';
import { APPS, type DevOptions } from './options.ts';

/** A process that a debugger holds does not stop by itself. */
const STOP_MS = 5000;
const POLL_MS = 50;
const LOG_POLL_MS = 200;
const PROBE_TIMEOUT_MS = 1000;
/** The demo starts a process again within this time, unless the console has stopped it. */
const RESPAWN_MS = 3000;
/** A service that cannot do its work warns at every attempt. The same warning is shown once in this time. */
const REPEAT_WARNING_MS = 30_000;
/** Clients have found a restarted broker after this time. */
const RECONNECT_MS = 2000;
/** These tell browsers the addresses of the pages. */
const SERVERS_OF_PAGES = ['booking-api', 'console'];

const programOf = (processName: string): string => processName.replace(/-\d+$/, '');

interface FoundDemo extends RunningStack {
  readonly folder: string;
}

/**
 * The demo that runs the edited code. To load new code, a process is stopped, and the demo starts it again with the same
 * port and variables. A second instance would share its consumer group with the old code, and no browser would reach it.
 */
export class Demo implements AsyncDisposable {
  readonly appsToFollow: readonly string[] = APPS;
  readonly #options: DevOptions;
  readonly #ended = new AbortController();
  readonly #cleanUps = new AsyncDisposableStack();
  /** The warnings that were shown lately. */
  readonly #warnings = new Set<string>();
  /** Every process warns about a broker that restarts, so warnings are hidden until this time. */
  #quietUntil = 0;
  #found: FoundDemo | undefined;
  #child: ChildProcess | undefined;

  constructor(options: DevOptions) {
    const { app, data, demoArguments } = options;
    this.#options = options;
    this.#found = this.#find();
    if (this.#found === undefined) return;
    const { folder, owner } = this.#found;
    if (demoArguments.length > (data === undefined ? 0 : 2))
      throw new CommandError(`A demo is running in ${folder}. Stop it to use ${demoArguments.join(' ')}.`);
    if (app !== undefined && app !== 'web' && this.#processesOf(app).length === 0)
      throw new CommandError(`The demo in ${folder} runs without ${app}.`);
    print(`Using the demo in ${folder}.`);
    // Another terminal may follow some of them already.
    this.appsToFollow = (app === undefined ? APPS : [app]).filter(
      (one) => !overridesOf(owner.pid, one).some(({ file }) => one === 'web' || file !== undefined),
    );
  }

  get isRunning(): boolean {
    return this.#found !== undefined;
  }

  get ended(): AbortSignal {
    return this.#ended.signal;
  }

  get exitCode(): number {
    return this.#child?.exitCode ?? 0;
  }

  /** Returns undefined while the demo starts. */
  get operatorSecret(): string | undefined {
    return this.#found?.endpoints.operatorSecret;
  }

  urlOf(processName: string): string | undefined {
    const { apps, brokerHttpUrls } = this.#found?.endpoints ?? {};
    return apps?.[processName] ?? brokerHttpUrls?.[Number(/^broker-(\d+)$/.exec(processName)?.[1]) - 1];
  }

  /** Resolves when the demo runs the bundles of the programs, and knows the addresses of the pages. */
  async serve(
    programs: readonly string[],
    pageUrls: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void> {
    const { app = '', inspect } = this.#options;
    const environment = { WARM_UP_ORDERS: process.env['WARM_UP_ORDERS'] || '0' };
    const overrides: ProgramOverride[] = [
      ...programs.map((name) => ({ name, file: bundleOf(name), environment, nodeArguments: ['--enable-source-maps'] })),
      ...(this.appsToFollow.includes('web') ? ['web', ...SERVERS_OF_PAGES] : []).map((name) => ({
        name,
        environment: pageUrls,
      })),
      ...(inspect === undefined ? [] : [{ name: app, nodeArguments: [inspect], onlyFirst: true }]),
    ];
    if (this.#found === undefined) return this.#start(overrides, pageUrls, signal);
    const changed = [...new Set(overrides.map(({ name }) => name))];
    this.#cleanUps.defer(() => this.#leave(programs, changed));
    this.#cleanUps.use(setOverrides(this.#found.owner.pid, overrides));
    this.#follow(this.#found);
    await this.restart(changed, signal);
  }

  /** Returns whether processes were restarted, and all of them are ready. */
  async restart(programs: readonly string[], signal: AbortSignal): Promise<boolean> {
    const names = programs.flatMap((program) => this.#processesOf(program));
    const { brokers = [], services = [] } = Object.groupBy(names, (name) =>
      programOf(name) === 'broker' ? 'brokers' : 'services',
    );
    // One at a time, so that the cluster stays available, also if the new code cannot start. One that is down goes first.
    const isUp = (name: string): number => Number(runningProcess(this.#found?.folder ?? '', name) !== undefined);
    for (const name of brokers.toSorted((one, other) => isUp(one) - isUp(other))) {
      this.#quietUntil = Infinity;
      const result = await this.#restartProcess(name, signal);
      this.#quietUntil = performance.now() + RECONNECT_MS;
      if (result === 'failed') return false;
    }
    this.#warnings.clear();
    const results = await Promise.all(services.map((name) => this.#restartProcess(name, signal)));
    return names.length > 0 && !results.includes('failed');
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanUps.disposeAsync();
  }

  #find(pid?: number): FoundDemo | undefined {
    const { data } = this.#options;
    for (const folder of data === undefined ? demoFolders() : [data]) {
      const stack = readRunningStack(folder);
      if (stack !== undefined && stack.owner.pid === (pid ?? stack.owner.pid)) return { ...stack, folder };
    }
    return undefined;
  }

  /** Includes the workers that the control room has added. */
  #processesOf(program: string): string[] {
    const { folder, processes } = this.#found ?? {};
    const running = globSync('processes/*.json', { cwd: folder }).map((file) => path.basename(file, '.json'));
    return [...new Set([...Object.keys(processes ?? {}), ...running])]
      .filter((name) => programOf(name) === program)
      .sort();
  }

  async #start(
    overrides: readonly ProgramOverride[],
    pageUrls: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<void> {
    const command = [programFile('seatlog'), 'demo', '--no-build', ...this.#options.demoArguments];
    const child = spawn(process.execPath, [...process.execArgv, ...command], {
      env: { ...process.env, ...pageUrls },
      stdio: 'inherit',
    });
    const exited = once(child, 'exit').finally(() => this.#ended.abort());
    this.#child = child;
    this.#cleanUps.use(setOverrides(child.pid ?? 0, overrides));
    this.#cleanUps.defer(async () => {
      child.kill();
      await exited;
    });
    const isOver = (): unknown => signal.aborted || (this.#found = this.#find(child.pid));
    await until('the demo runs', isOver, { intervalMs: LOG_POLL_MS, timeoutMs: Infinity });
    if (this.#found !== undefined) this.#follow(this.#found);
  }

  /** The demo goes on with the edited code, but without the debugger and the servers of the pages. */
  async #leave(built: readonly string[], changed: readonly string[]): Promise<void> {
    if (this.ended.aborted) return;
    const workspaces = built.map((program) => `--workspace=apps/${program}`);
    if (built.length > 0) spawnSync('npm', ['run', 'build', '--if-present', ...workspaces], { cwd: root });
    const names = changed.flatMap((program) => this.#processesOf(program));
    await Promise.all(names.map((name) => this.#stopProcess(name)));
  }

  async #stopProcess(name: string): Promise<void> {
    if (this.#found === undefined) return;
    const running = runningProcess(this.#found.folder, name);
    if (running === undefined) return;
    announceRestart(this.#found.owner.pid, running.pid);
    await endProcess(running, 'SIGTERM', STOP_MS);
  }

  async #restartProcess(name: string, signal: AbortSignal): Promise<'ready' | 'stopped' | 'failed'> {
    if (this.#found === undefined || signal.aborted) return 'failed';
    const { folder, owner } = this.#found;
    await this.#stopProcess(name);
    const respawned = () => {
      const running = runningProcess(folder, name);
      // After crashes, the demo waits for up to half a minute. This signal ends that wait.
      if (running === undefined && isAlive(owner)) process.kill(owner.pid, 'SIGUSR2');
      return running;
    };
    const started = await until(`${name} starts`, respawned, { signal, timeoutMs: RESPAWN_MS }).catch(() => null);
    if (started === null) {
      print(`  ! ${name} is stopped. It loads the new code when it starts.`);
      return 'stopped';
    }
    const url = this.urlOf(name);
    if (url === undefined) return 'ready';
    const health = `${url}/${programOf(name) === 'broker' ? 'healthz' : 'health/ready'}`;
    const isReady = async (): Promise<boolean> =>
      (await fetch(health, { headers: { connection: 'close' }, signal: AbortSignal.timeout(PROBE_TIMEOUT_MS) })).ok;
    const abortReason = (): string | null => (isAlive(started) ? null : 'it has exited');
    return until(`${name} is ready`, isReady, { signal, intervalMs: POLL_MS, abortReason }).then(
      () => 'ready',
      () => 'failed',
    );
  }

  #isNewWarning(name: string, text: string): boolean {
    // Attempts, offsets and ids differ between the repetitions.
    const warning = `${name} ${text.replace(/[\w.-]*\d[\w.-]*/g, '')}`;
    if (performance.now() < this.#quietUntil || this.#warnings.has(warning)) return false;
    this.#warnings.add(warning);
    setTimeout(() => this.#warnings.delete(warning), REPEAT_WARNING_MS).unref();
    return true;
  }

  /** Prints new lines of the logs, and notices when the demo ends. */
  #follow({ folder, owner }: FoundDemo): void {
    const { app } = this.#options;
    const names = [...new Set([app ?? '', ...this.appsToFollow])].flatMap((program) => this.#processesOf(program));
    const tails = names.map((name) => ({ name, tail: new FileTail(path.join(folder, 'logs', `${name}.log`)) }));
    for (const { tail } of tails) tail.read(0);
    const timer = setInterval(() => {
      for (const { name, tail } of tails) {
        const entries = tail.read().map(parseLogLine);
        const shown = entries.filter(({ level, text }) => {
          if (programOf(name) === app || ['', 'error', 'fatal'].includes(level)) return true;
          return level === 'warn' && this.#isNewWarning(name, text);
        });
        for (const entry of shown) process.stdout.write(formatLogEntry(entry, name));
      }
      if (this.#child === undefined && !isAlive(owner)) this.#ended.abort();
    }, LOG_POLL_MS);
    this.#cleanUps.defer(() => clearInterval(timer));
  }
}
