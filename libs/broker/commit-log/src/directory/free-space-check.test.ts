import { MemoryFileSystem } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import type { LogError } from '../log-error.ts';
import { checkFreeSpace } from './free-space-check.ts';

function check(files: MemoryFileSystem): LogError | null {
  let outcome: LogError | null | undefined;
  checkFreeSpace(files, '/logs/seats-0', (error) => (outcome = error));
  if (outcome === undefined) throw new Error('the check did not complete');
  return outcome;
}

describe('the check for free space', () => {
  it('F7: reports whether there is space, and leaves no file', () => {
    const files = new MemoryFileSystem({ capacityBytes: 1024 * 1024 });
    files.makeDirectory('/logs/seats-0');
    expect(check(files)).toBeNull();
    files.capacityBytes = 1000;
    expect(check(files)?.code).toBe('LOG_OUT_OF_SPACE');
    expect(files.readDirectory('/logs/seats-0')).toEqual([]);
  });

  it('F8: reports I/O errors and a missing partition directory', () => {
    const files = new MemoryFileSystem();
    expect(check(files)?.code).toBe('LOG_IO_FAILED');
    files.makeDirectory('/logs/seats-0');
    files.fault = ({ name }) => (name === 'write' ? { code: 'EIO' } : undefined);
    expect(check(files)?.code).toBe('LOG_IO_FAILED');
  });
});
