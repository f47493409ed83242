/**
 * Runs an object in a child process and calls its methods, so that the runner's work does not delay a load generator.
 * Arguments, results and events are copied with the structured clone algorithm. The child exits with its parent.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { basename } from 'node:path';

interface Call {
  readonly id: number;
  readonly method: string;
  readonly args: readonly unknown[];
}

type ChildMessage<Event> =
  | { readonly type: 'result'; readonly id: number; readonly value: unknown }
  | { readonly type: 'error'; readonly id: number; readonly reason: string }
  | { readonly type: 'event'; readonly event: Event };

type Method<Target, Name extends keyof Target> = Extract<Target[Name], (...args: never[]) => unknown>;

export class RemoteObject<Target, Event = never> implements AsyncDisposable {
  onEvent: (event: Event) => void = () => undefined;
  readonly #child: ChildProcess;
  readonly #exited = Promise.withResolvers<void>();
  readonly #calls = new Map<number, PromiseWithResolvers<unknown>>();
  #nextId = 0;
  #end: Error | undefined;

  /** `file` is a program that calls `serveObject`. `explainExit` words the error of all calls after its exit. */
  constructor(
    file: string,
    nodeOptions: readonly string[] = [],
    explainExit = (how: string): string => `${basename(file)} exited (${how})`,
  ) {
    this.#child = fork(file, {
      execArgv: [...nodeOptions],
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
      serialization: 'advanced',
      // Ctrl-C signals the whole process group, but the parent decides what to do.
      detached: true,
    });
    const onEnd = (error: Error): void => {
      this.#end = error;
      for (const call of this.#calls.values()) call.reject(error);
      this.#exited.resolve();
    };
    this.#child.on('message', (message) => this.#onMessage(message as ChildMessage<Event>));
    this.#child.on('error', onEnd);
    this.#child.on('exit', (code, signal) => onEnd(new Error(explainExit(signal ?? `code ${code}`))));
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  /** Rejects if the method throws or the process exits. */
  async call<Name extends keyof Target & string>(
    method: Name,
    ...args: Parameters<Method<Target, Name>>
  ): Promise<Awaited<ReturnType<Method<Target, Name>>>> {
    if (this.#end) throw this.#end;
    const id = this.#nextId++;
    const call = Promise.withResolvers<unknown>();
    this.#calls.set(id, call);
    this.#child.send({ id, method, args } satisfies Call, (error) => {
      // A closed channel means that the process is exiting, which rejects the call with a better reason.
      if (error !== null && this.#child.connected && !('syscall' in error)) call.reject(error);
    });
    return (await call.promise.finally(() => this.#calls.delete(id))) as Awaited<ReturnType<Method<Target, Name>>>;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL');
    await this.#exited.promise;
  }

  #onMessage(message: ChildMessage<Event>): void {
    if (message.type === 'event') this.onEvent(message.event);
    else if (message.type === 'result') this.#calls.get(message.id)?.resolve(message.value);
    else this.#calls.get(message.id)?.reject(new Error(message.reason));
  }
}

/** Executes the calls of the parent's `RemoteObject` on the object that `create` returns. */
export function serveObject(create: (emit: (event: unknown) => void) => object): void {
  const send = (message: ChildMessage<unknown>): void => {
    if (process.connected) process.send?.(message);
  };
  const target = create((event) => send({ type: 'event', event }));
  const execute = async ({ id, method, args }: Call): Promise<void> => {
    try {
      send({ type: 'result', id, value: await Reflect.apply(Reflect.get(target, method), target, args) });
    } catch (error) {
      send({ type: 'error', id, reason: error instanceof Error ? error.message : String(error) });
    }
  };
  process.on('message', (call: Call) => void execute(call));
  process.once('disconnect', () => process.exit());
}
