import { dirname, extname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import type { CleanerCallback, CleanerRequest, CleanerResponse, CleanerThread } from '@seatlog/commit-log';
import { errorMessage } from '@seatlog/runtime';

/** Longer than the default of `log.cleaner.backoff.ms`, so that a busy broker keeps the compiled code. */
const IDLE_TIMEOUT_MS = 60_000;

/** Beside this file, as a source or as a bundle. */
const SCRIPT = join(dirname(import.meta.filename), `cleaner-worker${extname(import.meta.filename)}`);

interface RunningWorker {
  readonly worker: Worker;
  readonly callbacks: CleanerCallback[];
}

/** Starts a worker thread on demand, and ends it when it is idle, which frees its memory. */
export class NodeCleanerThread implements CleanerThread {
  readonly #script: URL;
  #running: RunningWorker | null = null;
  #idleTimer: NodeJS.Timeout | undefined;

  constructor(script = pathToFileURL(SCRIPT)) {
    this.#script = script;
  }

  request(request: CleanerRequest, done: CleanerCallback): void {
    const { worker, callbacks } = (this.#running ??= this.#start());
    worker.postMessage(request, []);
    callbacks.push(done);
    clearTimeout(this.#idleTimer);
    if (request.type === 'close') this.#idleTimer = setTimeout(() => void this.stop(), IDLE_TIMEOUT_MS).unref();
  }

  /** Pending requests fail. The next request starts a new thread. */
  async stop(): Promise<void> {
    const running = this.#running;
    this.#running = null;
    await running?.worker.terminate();
  }

  #start(): RunningWorker {
    const worker = new Worker(this.#script, { name: 'log-cleaner' });
    const callbacks: CleanerCallback[] = [];
    let message = 'the cleaner thread has ended';
    worker.on('message', (response: CleanerResponse) => callbacks.shift()?.(response));
    worker.on('error', (error) => (message += `: ${errorMessage(error)}`));
    worker.on('exit', () => {
      if (this.#running?.worker === worker) this.#running = null;
      for (const done of callbacks.splice(0)) done({ type: 'failed', code: 'LOG_IO_FAILED', message });
    });
    return { worker, callbacks };
  }
}
