import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { LogOutput, MAX_BUFFERED_BYTES } from './log-output.ts';

class Disk {
  text = '';
  freeBytes = Number.POSITIVE_INFINITY;

  readonly write = (bytes: Uint8Array): number => {
    if (this.freeBytes === 0) throw Object.assign(new Error('no space'), { code: 'ENOSPC' });
    const taken = Buffer.from(bytes.subarray(0, this.freeBytes));
    this.text += taken.toString();
    this.freeBytes -= taken.length;
    return taken.length;
  };
}

describe('a log on a full disk', () => {
  function logWith(freeBytes: number) {
    const disk = Object.assign(new Disk(), { freeBytes });
    return { disk, log: new LogOutput(disk.write, disk.write, (message) => `${message}\n`) };
  }

  it('completes a partial line when there is space, without waiting for another line', async () => {
    const { disk, log } = logWith(3);
    log.write('first\n');
    log.write('second\n');
    expect(disk.text).toBe('fir');
    disk.freeBytes = 100;
    await expect.poll(() => disk.text, { timeout: 60_000 }).toBe('first\nsecond\n');
  });

  it('drops the lines above its limit, and writes their number in their place', () => {
    const { disk, log } = logWith(0);
    const line = `${'x'.repeat(MAX_BUFFERED_BYTES / 4 - 1)}\n`;
    for (let count = 0; count < 7; count += 1) log.write(line);
    disk.freeBytes = Number.POSITIVE_INFINITY;
    log.write('next\n');
    expect(disk.text.replaceAll(line, '.')).toBe(
      "....dropped 3 of the log's lines, because stdout did not take them (ENOSPC)\nnext\n",
    );
  });
});

describe('the log of a process', () => {
  function startLogging(lines: number) {
    const program = `
      import { standardLog } from ${JSON.stringify(join(import.meta.dirname, 'log-output.ts'))};
      const log = standardLog((message) => message + '\\n');
      for (let count = 0; count < ${lines}; count += 1) log.write('x'.repeat(999) + '\\n');
      process.exit(7);`;
    return spawn(process.execPath, ['--input-type=module', '-e', program]);
  }

  it('has its last lines after an exit', async () => {
    expect(await text(startLogging(5).stdout)).toHaveLength(5000);
  });

  it.each([
    ['stalls', 'pause', 'EAGAIN'],
    ['has gone', 'destroy', 'EPIPE'],
  ] as const)('lets the process go on if its reader %s, and reports the loss on stderr', async (_, action, code) => {
    const child = startLogging(5000);
    child.stdout[action]();
    const [exit, errors] = await Promise.all([once(child, 'exit'), text(child.stderr)]);
    expect(exit).toEqual([7, null]);
    expect(errors).toMatch(new RegExp(`dropping log lines.*\ndropped \\d+ .*\\(${code}\\)\n$`));
  });
});
