import { Worker } from 'node:worker_threads';

/** Kills this process when its parent has ended. A thread watches, because a simulation blocks the event loop. */
export function endWithParent(): void {
  const watch = `setInterval(() => process.ppid === ${process.ppid} || process.kill(process.pid, 'SIGKILL'), 200)`;
  new Worker(watch, { eval: true }).unref();
}
