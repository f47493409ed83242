/** Turns the argument of `seatlog restore` into a file that pg_restore can read several times. */
import { createReadStream, createWriteStream, existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { errorMessage, OperationError } from '@seatlog/runtime';
import type { Caller } from '../backup/caller.ts';
import { OTHER_FILE } from '../backup/dump-file.ts';

/** By the first bytes of the file. */
const DECOMPRESSORS = [
  ['\x1f\x8b', createGunzip],
  ['\x28\xb5\x2f\xfd', createZstdDecompress],
] as const;

export async function openBackup(
  path: string,
  temporaryFolder: string,
  { stdin, signal }: Caller['terminal'],
): Promise<string> {
  if (path === '-' && stdin.isTTY === true) throw new OperationError('the standard input is a terminal', OTHER_FILE);
  let file = resolve(path);
  try {
    // The directory format of pg_dump.
    if (existsSync(join(file, 'toc.dat'))) return file;
    if (path === '-' || statSync(file).isFIFO()) {
      const input = path === '-' ? stdin : createReadStream(file);
      file = join(temporaryFolder, 'incoming');
      await pipeline(input, createWriteStream(file), { signal });
    }
    const head = await headOf(file);
    const decompress = DECOMPRESSORS.find(([magic]) => head.startsWith(magic))?.[1];
    if (decompress !== undefined) {
      const input = createReadStream(file);
      file = join(temporaryFolder, 'decompressed');
      await pipeline(input, decompress(), createWriteStream(file), { signal });
    }
  } catch (error) {
    throw new OperationError(`cannot read ${path}: ${errorMessage(error)}`, OTHER_FILE);
  }
  checkFormat(path === '-' ? 'the standard input' : path, await headOf(file));
  return file;
}

async function headOf(file: string): Promise<string> {
  return (await buffer(createReadStream(file, { end: 99 }))).toString('latin1');
}

function checkFormat(name: string, head: string): void {
  // The custom format and the tar format.
  if (head.startsWith('PGDMP') || head.startsWith('toc.dat\0')) return;
  if (head === '') throw new OperationError(`${name} is empty`, 'use another backup');
  if (head.includes('-- PostgreSQL database')) {
    throw new OperationError(
      `${name} is an SQL script, which cannot be checked before it runs`,
      'load it into an empty database with psql, run `seatlog backup` with that DATABASE_URL, and restore the result',
    );
  }
  if (head.startsWith('\xff\xfeP\0G\0')) {
    throw new OperationError(
      `${name} was converted to UTF-16, as by the > of PowerShell, which damages a dump`,
      'use another backup, and let `seatlog backup` write the file itself',
    );
  }
  throw new OperationError(
    `${name} is not a dump in the custom format`,
    `unpack or decrypt it first, or ${OTHER_FILE}`,
  );
}
