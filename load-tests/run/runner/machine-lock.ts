/** Allows one run per machine. The lock is in the temporary directory (`TMPDIR`), so it covers all checkouts. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isLock, lockHolder, tryLock } from '@seatlog/local-stack';
import { CommandError, systemSleep } from '@seatlog/runtime';
import type { LabEventBody } from '../run-folder/events.ts';
import type { RunFolder } from '../run-folder/run-folder.ts';

const POLL_MS = 500;

const lockFile = (): string => join(tmpdir(), 'seatlog-lab.lock');
const nameFile = (): string => join(tmpdir(), 'seatlog-lab.run');

export function activeRun(): { readonly run: string; readonly pid: number } | null {
  const pid = lockHolder(lockFile());
  if (pid === null) return null;
  return { run: existsSync(nameFile()) ? readFileSync(nameFile(), 'utf8') : 'unknown', pid };
}

/** Keeps a second process from executing the same run. */
export function lockFolder(folder: RunFolder): Disposable {
  const lock = tryLock(folder.lockFile);
  if (!isLock(lock)) throw new CommandError(`The run ${folder.id} is already running, in process ${lock.holder}.`);
  return { [Symbol.dispose]: () => lock.release() };
}

/**
 * A load test of a running shop does not lock the machine, so that shards can share one. A run that the console has started
 * also waits until the demo has stopped, which begins only when the run has the machine.
 */
export async function lockMachineFor(
  folder: RunFolder,
  signal: AbortSignal,
  emit: (event: LabEventBody) => void,
): Promise<Disposable | null> {
  if (folder.plan().load?.target) return null;
  using locks = new DisposableStack();
  locks.use(await lockMachine(folder.id, signal, (message) => emit({ type: 'progress', message })));
  while (lockHolder(folder.launcherLockFile) !== null) await systemSleep(POLL_MS, signal);
  return locks.move();
}

/** Waits until no other run uses the machine, and calls `onWait` once for each run that it waits for. */
export async function lockMachine(
  name: string,
  signal: AbortSignal,
  onWait: (message: string) => void,
): Promise<Disposable> {
  let lock = tryLock(lockFile());
  for (let announced = 0; !isLock(lock); lock = tryLock(lockFile())) {
    if (lock.holder !== announced)
      onWait(
        `waiting for the run ${activeRun()?.run ?? 'unknown'} (process ${lock.holder}), which is using this machine`,
      );
    announced = lock.holder;
    await systemSleep(POLL_MS, signal);
  }
  using locks = new DisposableStack();
  locks.adopt(lock, (held) => held.release());
  rmSync(nameFile(), { force: true });
  writeFileSync(nameFile(), name, { flag: 'wx' });
  locks.defer(() => rmSync(nameFile(), { force: true }));
  return locks.move();
}
