/** Where `seatlog backup` puts a dump. A destination gets no byte before the whole dump has been written and verified. */
import * as fs from 'node:fs';
import { open } from 'node:fs/promises';
import { Socket } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { errorMessage, OperationError, systemSleep } from '@seatlog/runtime';
import type { Caller } from './caller.ts';

const READER_POLL_MS = 200;

export interface Destination {
  readonly name: string;
  /** The file that pg_dump writes. */
  readonly partial: string;
  readonly isStdout?: true;
  /** Moves or copies that file to the destination. */
  deliver(): Promise<void>;
}

/** In a folder, the file is named `<prefix>-<date>-<time>.dump`, with a number if that name is taken. */
export function fileIn(path: string, prefix: string): string {
  if (!path.endsWith('/') && fs.statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return path;
  const time = new Date().toISOString().slice(0, 19).replace('T', '-').replaceAll(':', '');
  for (let number = 1; ; number += 1) {
    const file = join(path, `${prefix}-${time}${number === 1 ? '' : `-${number}`}.dump`);
    if (!fs.existsSync(file)) return file;
  }
}

export function destinationOf(caller: Caller, path: string, temporaryFolder: string): Destination {
  const partial = join(temporaryFolder, 'outgoing.dump');
  const { stdout } = caller.terminal;
  const fd = 'fd' in stdout ? Number(stdout.fd) : null;
  const output = fd === null ? undefined : fs.fstatSync(fd);
  const found = path === '-' ? output : fs.statSync(path, { throwIfNoEntry: false });
  if (found?.isCharacterDevice() || found?.isBlockDevice()) {
    throw new OperationError(
      `${path === '-' ? 'the standard output' : path} is a terminal or a device, which keeps no backup`,
      'name a file, or use a pipe; `docker compose run` needs -T for a pipe',
    );
  }
  // The standard output also has names such as /dev/stdout.
  if (path === '-' || (found !== undefined && found.dev === output?.dev && found.ino === output.ino)) {
    const deliver = (): Promise<void> => copyToStdout(caller, partial, output?.isFile() ? fd : null);
    return { name: 'the standard output', partial, isStdout: true, deliver };
  }
  if (found?.isFIFO()) return { name: path, partial, deliver: () => copyToPipe(caller, partial, path) };
  return fileDestination(path);
}

/** An earlier backup with this name stays until the new one is complete. A link stays a link. */
export function fileDestination(path: string): Destination {
  const file = followLinks(path);
  const partial = `${file}.${process.pid}.partial`;
  const deliver = async (): Promise<void> => {
    // pg_dump has synced the contents. The new name needs a sync of the folder, which some file systems do not offer.
    fs.renameSync(partial, file);
    await using folder = await open(dirname(file)).catch(() => null);
    await folder?.sync().catch(() => {});
  };
  return { name: path, partial, deliver };
}

/** Calls `write` with an empty file, and delivers that file. Returns its size. */
export async function writeTo(destination: Destination, write: (file: string) => Promise<void>): Promise<number> {
  const { name, partial } = destination;
  const explain = (error: unknown): never => {
    throw new OperationError(
      `cannot write to ${name}: ${errorMessage(error)}`,
      'name a file in a folder that you can write to, or a pipe that is read to its end',
    );
  };
  // Only its owner may read it, because it has the names and addresses of the buyers.
  await fs.promises.writeFile(partial, '', { mode: 0o600 }).catch(explain);
  try {
    await write(partial);
    const { size } = fs.statSync(partial);
    await destination.deliver().catch(explain);
    return size;
  } finally {
    fs.rmSync(partial, { force: true });
  }
}

/** Unlike `realpath`, it also follows a link to a file that does not exist yet. */
function followLinks(path: string): string {
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  return followLinks(resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path)));
}

/** `fd` is set if the output is a file. `process.stdout` would neither sync it nor notice a short write to a full disk. */
async function copyToStdout(caller: Caller, file: string, fd: number | null): Promise<void> {
  for await (const chunk of fs.createReadStream(file)) {
    if (fd === null) await caller.write(chunk);
    else fs.writeFileSync(fd, chunk);
  }
  if (fd !== null) fs.fsyncSync(fd);
}

/** It makes no blocking call, so that Ctrl-C ends the wait for a reader. */
async function copyToPipe(caller: Caller, file: string, pipe: string): Promise<void> {
  const { signal } = caller.terminal;
  for (let attempt = 0; ; attempt += 1) {
    try {
      const fd = fs.openSync(pipe, fs.constants.O_WRONLY | fs.constants.O_NONBLOCK);
      return await pipeline(fs.createReadStream(file), new Socket({ fd, readable: false }), { signal });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENXIO') throw error;
    }
    if (attempt === 0) caller.note(`Waiting for a reader of ${pipe}`);
    await systemSleep(READER_POLL_MS, signal);
  }
}
