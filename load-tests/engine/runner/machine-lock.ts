/** Allows one run per machine. The lock is in the temporary directory (`TMPDIR`), so it covers all checkouts. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isLock, lockHolder, tryLock } from '@seatlog/local-stack';
import { CommandError } from '@seatlog/runtime';
import type { RunFolder } from '../run-folder/run-folder.ts';

const lockFile = (): string => join(tmpdir(), 'seatlog-lab.lock');
const nameFile = (): string => join(tmpdir(), 'seatlog-lab.run');

export function activeRun(): { readonly run: string; readonly pid: number } | null {
  const pid = lockHolder(lockFile());
  if (pid === null) return null;
  return { run: existsSync(nameFile()) ? readFileSync(nameFile(), 'utf8') : 'unknown', pid };
}

/** Call it before you create a run folder, so that a rejected run leaves nothing behind. */
export function checkMachineIsFree(): void {
  const active = activeRun();
  if (active !== null) throw machineIsBusy(active.run, active.pid);
}

/** A load test of a running shop only locks its folder, so that shards can share a machine. */
export function lockMachine(folder: RunFolder): Disposable {
  using locks = new DisposableStack();
  const hasTarget = folder.plan().load?.target !== undefined;
  for (const file of hasTarget ? [folder.lockFile] : [folder.lockFile, lockFile()]) {
    const lock = tryLock(file);
    if (!isLock(lock)) throw machineIsBusy(activeRun()?.run ?? folder.id, lock.holder);
    locks.defer(() => lock.release());
  }
  if (hasTarget) return locks.move();
  rmSync(nameFile(), { force: true });
  writeFileSync(nameFile(), folder.id, { flag: 'wx' });
  locks.defer(() => rmSync(nameFile(), { force: true }));
  return locks.move();
}

function machineIsBusy(run: string, pid: number): CommandError {
  return new CommandError(`The run ${run} is using this machine. Wait for it, or interrupt it with: kill -INT ${pid}`);
}
