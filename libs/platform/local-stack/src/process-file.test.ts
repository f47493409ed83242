import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { endOrphans, removeProcessRecord, writeProcessRecord } from './process-file.ts';
import { processStartTime } from './process-identity.ts';
import { startSleeper } from './testing/sleeper.ts';
import { folderOfTest } from './testing.ts';

describe('process files', () => {
  it('are used to end the process', async () => {
    const folder = folderOfTest();
    const child = await startSleeper(folder);
    expect(await endOrphans(folder)).toEqual(['sleeper']);
    expect(processStartTime(child.pid)).toBeUndefined();
    expect(await child.exited).toEqual({ code: null, signal: 'SIGTERM' });
    expect(await endOrphans(folder)).toEqual([]);
  });

  it('are never used to end a different process with the same pid', async () => {
    const folder = folderOfTest();
    const child = await startSleeper(folder);
    const file = join(folder, 'processes/sleeper.json');
    const record = JSON.parse(readFileSync(file, 'utf8')) as Record<string, unknown>;
    writeFileSync(file, JSON.stringify({ ...record, startTime: 'some other boot/1' }));
    expect(await endOrphans(folder)).toEqual([]);
    expect(child.isRunning).toBe(true);
    await child.stop();
  });

  it('are ignored if they are invalid', async () => {
    const folder = folderOfTest();
    mkdirSync(join(folder, 'processes'));
    writeFileSync(join(folder, 'processes/broken.json'), '{"pid":');
    writeFileSync(join(folder, 'processes/odd.json'), '{"pid":"1"}');
    expect(await endOrphans(folder)).toEqual([]);
  });

  it('are removed only if the pid matches', () => {
    const folder = folderOfTest();
    writeProcessRecord(folder, 'self', process.pid, 'SIGTERM');
    const file = join(folder, 'processes/self.json');
    removeProcessRecord(folder, 'self', process.pid + 1);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ pid: process.pid });
    removeProcessRecord(folder, 'self', process.pid);
    expect(() => readFileSync(file)).toThrow('ENOENT');
  });
});
