/**
 * A command line of a user, which a shell runs. Programs such as `npm` or `go run` start the real one as a child, so
 * every signal goes to the process groups of all descendants, and nothing of them outlives the shell.
 */
import { spawnSync } from 'node:child_process';
import { guard } from './exit-guard.ts';
import { type ProcessExit, type ProcessSpecification, StackProcess } from './managed-process.ts';
import { until } from './until.ts';

/** Enough for a consumer to leave its group. */
const STOP_WITHIN_MS = 3000;
/** `$0` is the command line. The loop ends the group if its owner was killed, which a foreign program does not notice. */
const SCRIPT =
  '(while kill -0 "$SEATLOG_PARENT_PID"; do sleep 1; done; kill -9 0) >/dev/null 2>&1 & /bin/sh -c "$0"; exit $?';

export interface CommandSpecification
  extends Pick<ProcessSpecification, 'name' | 'environment' | 'dataDirectory' | 'workingDirectory'> {
  readonly commandLine: string;
}

/** `start` resolves as soon as the shell runs. */
export class CommandProcess extends StackProcess {
  #stopping: Promise<ProcessExit> | undefined;
  /** As of the last signal. */
  #groups: readonly number[] = [];

  constructor({ commandLine, ...specification }: CommandSpecification) {
    super({
      ...specification,
      command: '/bin/sh',
      args: ['-c', SCRIPT, commandLine],
      stopWithinMs: STOP_WITHIN_MS,
      ready: () => Promise.resolve(this.#guardGroup()),
    });
  }

  override kill(signal: NodeJS.Signals = 'SIGKILL'): boolean {
    if (!this.isRunning) return false;
    this.#groups = [...new Set([...groupsBelow(this.pid), ...this.#groups])].filter((group) =>
      signalGroup(group, signal),
    );
    return this.#groups.length > 0;
  }

  override stop(): Promise<ProcessExit> {
    if (!this.isRunning) return this.#stopping ?? this.exited;
    return (this.#stopping ??= this.#stopGroup().finally(() => (this.#stopping = undefined)));
  }

  /** A shell ends at once, while its children may still be shutting down. */
  async #stopGroup(): Promise<ProcessExit> {
    const exit = await super.stop();
    const groups = this.#groups;
    const haveEnded = (): boolean => !groups.some((group) => signalGroup(group, 0));
    await until('the groups have ended', haveEnded, { timeoutMs: STOP_WITHIN_MS }).catch(() => {
      for (const group of groups) signalGroup(group, 'SIGKILL');
    });
    return exit;
  }

  #guardGroup(): void {
    const { pid } = this;
    this.#groups = [];
    const release = guard(-pid, 'SIGKILL');
    void this.exited.then(async () => {
      if (this.#stopping === undefined) signalGroup(pid, 'SIGKILL');
      else await this.#stopping;
      release();
    });
  }
}

/** Returns the group that `leader` leads, and those of its descendants. pnpm, for example, gives each script its own. */
function groupsBelow(leader: number): number[] {
  const { output } = spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid=', '-o', 'pgid='], { encoding: 'utf8' });
  const rows = (output?.[1] ?? '').matchAll(/(\d+) +(\d+) +(\d+)/g).map((row) => row.slice(1).map(Number));
  const children = Map.groupBy(rows, ([, parent]) => parent);
  const below = (parent: number): number[] =>
    (children.get(parent) ?? []).flatMap(([pid = -1, , group = leader]) => [group, ...below(pid)]);
  return [leader, ...below(leader)];
}

/** Returns false if the group has no process. */
function signalGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-pid, signal);
  } catch {
    return false;
  }
}
