import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readTextFile } from './text-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'seatlog-text-'));
const file = join(folder, 'text');
afterAll(() => rmSync(folder, { recursive: true }));

it('reads a file of many chunks, up to its limit', () => {
  writeFileSync(file, `\ufeff${'ü\r\n'.repeat(100_000)}`);
  expect(readTextFile(file, { maxBytes: 400_003 })).toBe('ü\n'.repeat(100_000));
  expect(() => readTextFile(file, { maxBytes: 400_002 })).toThrow('larger than the limit of 400002 bytes');
});

it.each([
  [folder, 'FILE_IS_FOLDER'],
  [join(folder, 'missing'), 'FILE_NOT_FOUND'],
  ['/dev/zero', 'FILE_TOO_LARGE'],
])('names what cannot be read (%#)', (path, code) => {
  expect(() => readTextFile(path)).toThrow(expect.objectContaining({ code, message: expect.stringContaining(path) }));
});
