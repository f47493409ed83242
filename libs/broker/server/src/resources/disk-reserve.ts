/**
 * Disk space that a node holds back, so that it can start and delete a topic although its disk is full (F7). Both need
 * a write to the metadata log.
 *
 * The reserve consists of files in the log directory. If an *essential* write finds the disk full, one of them is
 * removed and the write is repeated. All other writes fail as on a full disk until the reserve is whole again, because
 * producers would take the freed space at once.
 */
import { METADATA_TOPIC, SNAPSHOT_SUFFIX } from '@seatlog/metadata-quorum';
import { type FileHandle, type FileSystem, FileSystemError, isOutOfSpace } from '@seatlog/runtime';
import type { BrokerPorts } from '../broker-ports.ts';

/** Several files, because another program may take the space of the first, and because each also frees an inode. */
const FILE_COUNT = 8;
const FILE_BYTES = 128 * 1024;
/** Minimum time between two attempts to refill the reserve. */
const REFILL_INTERVAL_MS = 100;

type Outcome = (error: FileSystemError | null, written: number) => void;

export class DiskReserve {
  /** The file system that the node must use. */
  readonly fileSystem: FileSystem;
  readonly #ports: Pick<BrokerPorts, 'fileSystem' | 'clock' | 'random'>;
  readonly #directory: string;
  #onUsed: () => void = () => {};
  /** Number of files on the disk; null before `open`. */
  #count: number | null = null;
  #refilledAt = Number.NEGATIVE_INFINITY;

  constructor(directory: string, ports: Pick<BrokerPorts, 'fileSystem' | 'clock' | 'random'>) {
    this.#directory = directory;
    this.#ports = ports;
    this.fileSystem = this.#wrapFileSystem(ports.fileSystem);
  }

  /** Finds or creates the reserve. The directory must be locked. `onUsed` is called whenever a file is given up. */
  open(onUsed: () => void): void {
    this.#onUsed = onUsed;
    let count = 0;
    while (count < FILE_COUNT && this.#ports.fileSystem.stat(this.#pathOf(count))?.size === FILE_BYTES) count += 1;
    this.#count = count;
    this.#refill();
  }

  #wrapFileSystem(files: FileSystem): FileSystem {
    return {
      open: (path, mode) =>
        this.#isEssential(path)
          ? this.#wrapHandle(this.#insist(() => files.open(path, mode)))
          : this.#wrapHandle(files.open(path, mode)),
      replaceFile: (path, bytes) => this.#write(path, () => files.replaceFile(path, bytes)),
      replaceFileInBackground: (path, bytes, done) =>
        this.#writeInBackground(
          path,
          (outcome) => files.replaceFileInBackground(path, bytes, (error) => outcome(error, 0)),
          done,
        ),
      // A deletion begins with a longer name, for which the directory may have to grow.
      rename: (from, to) => this.#insist(() => files.rename(from, to)),
      readFile: (path) => files.readFile(path),
      stat: (path) => files.stat(path),
      diskSpace: (path) => files.diskSpace(path),
      readDirectory: (path) => files.readDirectory(path),
      makeDirectory: (path) => files.makeDirectory(path),
      syncDirectory: (path) => files.syncDirectory(path),
      syncDirectoryInBackground: (path, done) => files.syncDirectoryInBackground(path, done),
      unlink: (path) => files.unlink(path),
      unlinkInBackground: (path, done) => files.unlinkInBackground(path, done),
      removeDirectory: (path) => files.removeDirectory(path),
      lock: (path) => files.lock(path),
    };
  }

  #wrapHandle(file: FileHandle): FileHandle {
    const { path, descriptor } = file;
    const isEssential = this.#isEssential(path);
    return {
      path,
      ...(descriptor === undefined ? {} : { descriptor }),
      write: (chunks, position, done) => {
        if (!isEssential && this.#count === FILE_COUNT) file.write(chunks, position, done);
        else this.#writeInBackground(path, (outcome) => file.write(chunks, position, outcome), done);
      },
      writeNow: (chunks, position) => {
        const end = chunks.reduce((sum, { length }) => sum + length, position);
        if (!isEssential && (this.#count === FILE_COUNT || end <= file.size())) file.writeNow(chunks, position);
        else this.#write(path, () => file.writeNow(chunks, position));
      },
      size: () => file.size(),
      read: (buffer, position, bufferOffset, length) => file.read(buffer, position, bufferOffset, length),
      truncate: (size) => file.truncate(size),
      sync: (done) => file.sync(done),
      syncNow: () => file.syncNow(),
      close: () => file.close(),
    };
  }

  /** True for the metadata log without its snapshots, and for the checkpoints, which its truncation needs. */
  #isEssential(path: string): boolean {
    const name = path.slice(this.#directory.length + 1);
    if (name.startsWith(`${METADATA_TOPIC}-0/`)) return !name.includes(SNAPSHOT_SUFFIX);
    return !name.includes('/') && !name.endsWith('.tmp');
  }

  #write(path: string, write: () => void): void {
    if (this.#isEssential(path)) this.#insist(write);
    else if (this.#refill()) write();
    else throw reservedError(path);
  }

  #writeInBackground(path: string, write: (outcome: Outcome) => void, done: Outcome): void {
    if (!this.#isEssential(path)) return this.#refill() ? write(done) : done(reservedError(path), 0);
    const outcome: Outcome = (error, written) => (this.#releaseFor(error) ? write(outcome) : done(error, written));
    return write(outcome);
  }

  #insist<Result>(action: () => Result): Result {
    for (;;) {
      try {
        return action();
      } catch (error) {
        if (!this.#releaseFor(error)) throw error;
      }
    }
  }

  /** Returns whether the error is that of a full disk, and some space has been freed. */
  #releaseFor(error: unknown): boolean {
    if (!(error instanceof FileSystemError) || !isOutOfSpace(error) || !this.#count) return false;
    this.#count -= 1;
    this.#refilledAt = this.#ports.clock.monotonic();
    this.#remove(this.#count);
    this.#onUsed();
    return true;
  }

  /** Returns whether other writes are allowed, which only a full disk prevents. */
  #refill(): boolean {
    const { fileSystem, clock, random } = this.#ports;
    if (this.#count === null || this.#count === FILE_COUNT) return true;
    if (clock.monotonic() - this.#refilledAt < REFILL_INTERVAL_MS) return false;
    try {
      for (; this.#count < FILE_COUNT; this.#count += 1) {
        const file = fileSystem.open(this.#pathOf(this.#count), 'create');
        try {
          // Random, because a file system that compresses would store no zeros.
          file.writeNow([random.bytes(FILE_BYTES)], 0);
        } finally {
          file.close();
        }
      }
      return true;
    } catch (error) {
      if (!(error instanceof FileSystemError)) throw error;
      this.#remove(this.#count);
      if (isOutOfSpace(error)) this.#refilledAt = clock.monotonic();
      return !isOutOfSpace(error);
    }
  }

  #remove(index: number): void {
    try {
      this.#ports.fileSystem.unlink(this.#pathOf(index));
    } catch (error) {
      // The write that needs the space fails again, and reports the problem.
      if (!(error instanceof FileSystemError)) throw error;
    }
  }

  #pathOf(index: number): string {
    return `${this.#directory}/.reserved-space-${index}`;
  }
}

function reservedError(path: string): FileSystemError {
  return new FileSystemError('ENOSPC', 'write', path, 'the remaining space is reserved for the metadata');
}
