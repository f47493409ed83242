import { cpSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { markFolder, refuseLinksOfCopy } from './folder-identity.ts';
import { isLock, lockHolder, tryLock } from './folder-lock.ts';
import { endOrphans, runningProcess } from './process-file.ts';
import { startSleeper } from './testing/sleeper.ts';
import { folderOfTest } from './testing.ts';

const copyOf = (original: string, copy = `${original}-copy`) => {
  cpSync(original, copy, { recursive: true, verbatimSymlinks: true });
  return copy;
};

describe('a copy of a folder that is in use', () => {
  it('does not have its lock, which a new name and a link still have', () => {
    const original = join(folderOfTest(), 'data');
    tryLock(join(original, 'lock'));
    renameSync(original, `${original}-renamed`);
    symlinkSync(`${original}-renamed`, `${original}-link`);
    expect(lockHolder(`${original}-renamed/lock`)).toBe(process.pid);
    expect(tryLock(`${original}-link/lock`)).toEqual({ holder: process.pid });
    expect(isLock(tryLock(join(copyOf(`${original}-renamed`, original), 'lock')))).toBe(true);
  });

  it('does not have its processes', async () => {
    const original = join(folderOfTest(), 'data');
    mkdirSync(original);
    const child = await startSleeper(original);
    onTestFinished(() => void child.stop());
    const renamed = `${original}-renamed`;
    renameSync(original, renamed);
    const copy = copyOf(renamed, original);
    expect(runningProcess(renamed, 'sleeper')).toBeDefined();
    expect(runningProcess(copy, 'sleeper')).toBeUndefined();
    expect(await endOrphans(copy)).toEqual([]);
    expect(await endOrphans(renamed)).toEqual(['sleeper']);
  });

  it.runIf(process.platform === 'linux')(
    'ends its processes if the original is gone, as after a move to another disk',
    async () => {
      const original = join(folderOfTest(), 'data');
      mkdirSync(original);
      const child = await startSleeper(original);
      onTestFinished(() => void child.stop());
      const moved = copyOf(original);
      rmSync(original, { recursive: true });
      expect(await endOrphans(moved)).toEqual(['sleeper']);
    },
  );
});

describe.each(['postgres', 'broker-1/orders-0'])('a folder whose %s is a link to another disk', (name) => {
  function linkedFolder(isMarked: boolean) {
    const parent = folderOfTest();
    const folder = join(parent, 'data');
    mkdirSync(join(folder, 'broker-1'), { recursive: true });
    mkdirSync(join(parent, 'disk'));
    symlinkSync(join(parent, 'disk'), join(folder, name));
    writeFileSync(join(folder, 'broker-1.properties'), `log.dirs=${folder}/broker-1\n`);
    if (isMarked) markFolder(folder);
    return folder;
  }

  it.each([true, false])('starts, also under a new name, but its copy does not (marked: %s)', (isMarked) => {
    const folder = linkedFolder(isMarked);
    expect(() => refuseLinksOfCopy(folder)).not.toThrow();
    expect(() => refuseLinksOfCopy(copyOf(folder))).toThrow(`${name} is a link to the original's`);
    renameSync(folder, `${folder}-renamed`);
    expect(() => refuseLinksOfCopy(`${folder}-renamed`)).not.toThrow();
  });

  it('is told from a copy that has taken its name', () => {
    const folder = linkedFolder(true);
    renameSync(folder, `${folder}-renamed`);
    expect(() => refuseLinksOfCopy(copyOf(`${folder}-renamed`, folder))).toThrow('is a copy');
  });
});

it('starts a copy whose links stay inside it', () => {
  const folder = join(folderOfTest(), 'data');
  mkdirSync(join(folder, 'stores'), { recursive: true });
  symlinkSync('stores', join(folder, 'postgres'));
  markFolder(folder);
  expect(() => refuseLinksOfCopy(copyOf(folder))).not.toThrow();
});
