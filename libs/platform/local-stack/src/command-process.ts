/**
 * A command line of a user, which a shell runs. Programs such as `npm` or `go run` start the real one as a child, so
 * every signal goes to the whole process group, and nothing of that group outlives the shell.
 */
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
    return this.isRunning && signalGroup(this.pid, signal);
  }

  override stop(): Promise<ProcessExit> {
    if (!this.isRunning) return this.#stopping ?? this.exited;
    return (this.#stopping ??= this.#stopGroup().finally(() => (this.#stopping = undefined)));
  }

  /** A shell ends at once, while its children may still be shutting down. */
  async #stopGroup(): Promise<ProcessExit> {
    const { pid } = this;
    const exit = await super.stop();
    await until('the group has ended', () => !signalGroup(pid, 0), { timeoutMs: STOP_WITHIN_MS }).catch(() =>
      signalGroup(pid, 'SIGKILL'),
    );
    return exit;
  }

  #guardGroup(): void {
    const { pid } = this;
    const release = guard(-pid, 'SIGKILL');
    void this.exited.then(async () => {
      if (this.#stopping === undefined) signalGroup(pid, 'SIGKILL');
      else await this.#stopping;
      release();
    });
  }
}

/** Returns false if the group has no process. */
function signalGroup(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(-pid, signal);
  } catch {
    return false;
  }
}
